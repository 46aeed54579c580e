/**
 * The cost of a first use in a new JVM, and of an agent in a program with many classes. Start reading at {@link
 * dev.reknit.benchmarks.startup.ColdStartBenchmark} and {@link dev.reknit.benchmarks.startup.StartupBenchmark}.
 */
@NullMarked
package dev.reknit.benchmarks.startup;

import org.jspecify.annotations.NullMarked;
