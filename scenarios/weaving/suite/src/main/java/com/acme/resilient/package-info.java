/** Methods with {@code @Resilient}. Start reading at {@link com.acme.resilient.ResilientCalls}. */
@NullMarked
package com.acme.resilient;

import org.jspecify.annotations.NullMarked;
