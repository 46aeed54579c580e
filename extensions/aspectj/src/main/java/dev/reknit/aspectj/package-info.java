/**
 * Applies Reknit's annotations through AspectJ, by passing join points to the runtime. Start reading at
 * {@link dev.reknit.aspectj.ReknitAspect}.
 */
@NullMarked
package dev.reknit.aspectj;

import org.jspecify.annotations.NullMarked;
