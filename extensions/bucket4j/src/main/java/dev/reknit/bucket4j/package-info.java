/** Shares rate limits among processes. Start reading at {@link dev.reknit.bucket4j.Bucket4jRateLimits}. */
@NullMarked
package dev.reknit.bucket4j;

import org.jspecify.annotations.NullMarked;
