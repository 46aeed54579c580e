package dev.reknit.benchmarks.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures a change of one or of two accounts, including the wait for the fsync. The duration of an fsync varies more
 * from second to second than the two cases differ, so the cases and the contenders alternate, which JMH cannot do.
 */
public final class TransferBenchmark {
    /** The number of warm-up rounds. At disk speed, the JIT takes a long time to see enough calls. */
    private static final int WARM_UP = 25;

    private static final int ROUNDS = 5;

    private TransferBenchmark() {}

    /** Runs the benchmark. The arguments are the JSON file to write and the duration of a round in milliseconds. */
    public static void main(String[] arguments) throws IOException {
        long roundNanos = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(arguments[1]));
        Figures figures = new Figures("StoreTransferBenchmark", 0);
        Path folder = Scratch.folder();
        Map<String, Ledger> ledgers = new LinkedHashMap<>();
        try {
            for (String by : List.of("Reknit", "Narayana", "SQLite", "H2")) {
                Ledger ledger = Ledger.open(by, Files.createDirectory(folder.resolve(by)));
                ledgers.put(by, ledger);
                Means unused = round(ledger, WARM_UP * roundNanos);
            }
            for (int i = 0; i < ROUNDS; i++) {
                ledgers.forEach((by, ledger) -> {
                    Means means = round(ledger, roundNanos);
                    figures.add(by, "one", means.one());
                    figures.add(by, "two", means.two());
                });
            }
        } finally {
            ledgers.values().forEach(Ledger::close);
            Scratch.delete(folder);
        }
        figures.write(Path.of(arguments[0]));
    }

    private record Means(long one, long two) {}

    private static Means round(Ledger ledger, long nanos) {
        long one = 0;
        long two = 0;
        long calls = 0;
        do {
            long begin = System.nanoTime();
            ledger.deposit(1);
            long between = System.nanoTime();
            ledger.transfer(1);
            two += System.nanoTime() - between;
            one += between - begin;
            calls++;
        } while (one + two < nanos);
        return new Means(one / calls, two / calls);
    }
}
