package dev.reknit.benchmarks;

import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/**
 * Appends records without waiting for an fsync. Reknit fsyncs them continuously in the background; the other stores do
 * not.
 */
public class StoreAsyncBenchmark extends StoreJournalBenchmark {
    @Param({"ReknitAsync", "RocksDBAsync", "MVStoreAsync"})
    public String by = "";

    @Override
    protected void open() throws IOException {
        open(by);
    }

    @Benchmark
    public void append() {
        journal.append(record);
    }
}
