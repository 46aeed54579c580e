/** The database servers of samples, tests and benchmarks. Start reading at {@link dev.reknit.samples.postgres.PostgresServer}. */
@NullMarked
package dev.reknit.samples.postgres;

import org.jspecify.annotations.NullMarked;
