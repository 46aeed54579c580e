package dev.reknit.benchmarks;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Measures a successful call that changes entries of a large map, including its checkpoint and its commit. */
public class StateCommitBenchmark extends StateMapBenchmark {
    @Param({"Plain", "ByHand", "Reknit", "Kryo", "Fory", "JavaSerialization", "Narayana", "Vavr"})
    public String by = "";

    @Param("100000")
    public int entries;

    @Param({"10", "1000", "10000"})
    public int changes;

    @Setup
    public void fill() {
        fill(by, entries, changes);
    }

    @Benchmark
    public void puts() {
        book.keep(changed, value++);
    }
}
