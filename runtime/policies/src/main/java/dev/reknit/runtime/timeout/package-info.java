/**
 * {@link dev.reknit.Timeout}. Start reading at {@link dev.reknit.runtime.timeout.TimeoutPolicy};
 * {@link dev.reknit.runtime.time.Watch} interrupts threads at their deadlines.
 */
@NullMarked
package dev.reknit.runtime.timeout;

import org.jspecify.annotations.NullMarked;
