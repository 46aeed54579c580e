/**
 * JMX beans: {@code dev.reknit:type=Method} for each guarded method, one for the runtime, and one for each policy state
 * that is {@link dev.reknit.runtime.Managed}. Start reading at {@link dev.reknit.runtime.jmx.Beans}. The package
 * depends on no policy.
 */
@NullMarked
package dev.reknit.runtime.jmx;

import org.jspecify.annotations.NullMarked;
