/** Guarded classes with each asynchronous result type. Start reading at {@code GuardedClient}. */
@NullMarked
package com.acme.async;

import org.jspecify.annotations.NullMarked;
