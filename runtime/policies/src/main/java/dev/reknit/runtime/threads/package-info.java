/**
 * The threads of timeouts, hedges and pools. Start reading at {@link dev.reknit.runtime.threads.AttemptThreads}.
 */
@NullMarked
package dev.reknit.runtime.threads;

import org.jspecify.annotations.NullMarked;
