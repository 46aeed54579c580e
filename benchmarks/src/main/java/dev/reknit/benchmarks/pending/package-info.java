/**
 * Measures calls whose results are still pending when the method returns. Start reading at
 * {@link dev.reknit.benchmarks.pending.PendingCalls}.
 */
@NullMarked
package dev.reknit.benchmarks.pending;

import org.jspecify.annotations.NullMarked;
