/** A program that moves parcels between depots. Start reading at {@link com.acme.shipping.Carrier}. */
@NullMarked
package com.acme.shipping;

import org.jspecify.annotations.NullMarked;
