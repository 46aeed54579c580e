/** A program that moves parcels between depots. Start at {@code Carrier}. */
@NullMarked
package com.acme.shipping;

import org.jspecify.annotations.NullMarked;
