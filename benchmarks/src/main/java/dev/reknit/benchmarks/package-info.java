/**
 * Benchmarks that compare woven calls with hand-written code and with other libraries. Start reading at
 * {@link dev.reknit.benchmarks.RetryBenchmark}; {@link dev.reknit.benchmarks.report.Report} generates the page of
 * results.
 */
@NullMarked
package dev.reknit.benchmarks;

import org.jspecify.annotations.NullMarked;
