/** A Quarkus application that guards a REST client. Start reading at {@code Prices}. */
@NullMarked
package com.acme.quarkus;

import org.jspecify.annotations.NullMarked;
