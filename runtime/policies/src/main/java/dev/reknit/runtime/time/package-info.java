/**
 * The runtime's {@link dev.reknit.runtime.time.Clock} and {@link dev.reknit.runtime.time.Scheduler}, which tests
 * replace with virtual ones. Start reading at {@link dev.reknit.runtime.time.SystemTime}.
 */
@NullMarked
package dev.reknit.runtime.time;

import org.jspecify.annotations.NullMarked;
