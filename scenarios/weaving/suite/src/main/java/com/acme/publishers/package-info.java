/** Policies on methods that return a Mono or a Flux. Start reading at {@link com.acme.publishers.Offers}. */
@NullMarked
package com.acme.publishers;

import org.jspecify.annotations.NullMarked;
