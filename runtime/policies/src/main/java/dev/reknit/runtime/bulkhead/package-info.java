/**
 * The implementation of {@link dev.reknit.Bulkhead}. Start reading at {@link dev.reknit.runtime.bulkhead.Permits},
 * which decides which attempts run and which wait. {@link dev.reknit.runtime.bulkhead.StripedPermits} counts the free
 * permits, and {@link dev.reknit.runtime.bulkhead.GradientLimit} finds the limit of an adaptive bulkhead.
 */
@NullMarked
package dev.reknit.runtime.bulkhead;

import org.jspecify.annotations.NullMarked;
