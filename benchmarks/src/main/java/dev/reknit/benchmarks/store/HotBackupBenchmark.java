package dev.reknit.benchmarks.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * {@code HotBackupBenchmark ROUNDS}: measures the durable journaled calls per second of one thread, while a store of a
 * million entries is backed up into an empty folder on the same disk. It also measures equally long periods before and
 * after the backup.
 */
public final class HotBackupBenchmark {
    private static final int ENTRIES = 1_000_000;

    private final Warehouse warehouse = new Warehouse("north");
    private long calls;

    private HotBackupBenchmark() {}

    /** Runs the benchmark. */
    public static void main(String[] arguments) throws IOException {
        Path above = Scratch.folder();
        String prefix = "reknit.store." + Warehouse.STORE;
        System.setProperty(prefix + ".folder", above.resolve("store").toString());
        System.setProperty(prefix + ".backup.to", above.resolve("backups").toString());
        try {
            new HotBackupBenchmark().run(Integer.parseInt(arguments[0]), above.resolve("backups"));
        } finally {
            Stores.of(Environment.current()).close();
            Scratch.delete(above);
        }
    }

    private void run(int rounds, Path backups) throws IOException {
        warehouse.fill(ENTRIES);
        Checkpoints.checkpoint(warehouse);
        List<Double> losses = new ArrayList<>();
        double before = idle(TimeUnit.SECONDS.toNanos(2));
        for (int round = 0; round <= rounds; round++) {
            Scratch.delete(backups);
            long begun = System.nanoTime();
            CompletableFuture<Backup> backup =
                    CompletableFuture.supplyAsync(() -> Backups.now(Warehouse.STORE, BackupOptions.DEFAULTS));
            double during = rate(backup::isDone);
            long nanos = System.nanoTime() - begun;
            double after = idle(nanos);
            System.out.printf(
                    Locale.ROOT,
                    "%d MiB in %.1f s; calls a second: %.0f before, %.0f during, %.0f after%s%n",
                    backup.join().read() >> 20,
                    nanos / 1e9,
                    before,
                    during,
                    after,
                    round == 0 ? " (warming up)" : "");
            losses.add(100 * ((before + after) / 2 / during - 1));
            before = after;
        }
        System.out.printf(
                Locale.ROOT,
                "a call takes %.1f %% longer (median)%n",
                FolderBackupBenchmark.median(losses.subList(1, losses.size())));
    }

    private double idle(long nanos) {
        long begun = System.nanoTime();
        return rate(() -> System.nanoTime() - begun > nanos);
    }

    private double rate(BooleanSupplier isOver) {
        long first = calls;
        long begun = System.nanoTime();
        while (!isOver.getAsBoolean()) {
            warehouse.putLast(calls % 1_000, "receiver", calls++, 1);
        }
        return (calls - first) * 1e9 / (System.nanoTime() - begun);
    }
}
