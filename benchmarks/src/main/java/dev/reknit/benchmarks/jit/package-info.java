/** The warm-up of benchmarks that run without JMH. Start reading at {@link dev.reknit.benchmarks.jit.WarmUp}. */
@NullMarked
package dev.reknit.benchmarks.jit;

import org.jspecify.annotations.NullMarked;
