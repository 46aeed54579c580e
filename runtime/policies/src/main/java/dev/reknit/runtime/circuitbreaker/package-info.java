/**
 * The implementation of {@link dev.reknit.CircuitBreaker}. Start reading at
 * {@link dev.reknit.runtime.circuitbreaker.Breaker}, which decides whether to admit a call, based on the outcomes in a
 * {@link dev.reknit.runtime.circuitbreaker.Window}.
 */
@NullMarked
package dev.reknit.runtime.circuitbreaker;

import org.jspecify.annotations.NullMarked;
