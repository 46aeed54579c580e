/**
 * Implements {@link dev.reknit.RateLimit}. Start reading at {@link dev.reknit.runtime.ratelimit.RateLimiter}.
 * {@link dev.reknit.runtime.ratelimit.FixedLimit}, {@link dev.reknit.runtime.ratelimit.RollingLimit} and
 * {@link dev.reknit.runtime.ratelimit.SmoothLimit} implement the algorithms that admit or reject a call.
 */
@NullMarked
package dev.reknit.runtime.ratelimit;

import org.jspecify.annotations.NullMarked;
