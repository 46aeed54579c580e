package dev.reknit.benchmarks.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.CheckpointStatus;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Measures checkpoints and recovery of a durable object end to end. The pauses of calls come from the runtime's own
 * events, so this is not a JMH benchmark, but it writes its results in JMH's format.
 */
public final class WarehouseBenchmark {
    private static final int CHANGES = 1_000;
    private static final int CALL_ROUNDS = 20;
    private static final int FULL = 5;
    private static final int WARM_UP = 8;
    private static final int INCREMENTS = 20;

    /** The size of one call in the journal. */
    private static final int CALL_BYTES = 112;

    /** The number of increments that triggers exactly one merge into the full checkpoint. */
    private static final int UNTIL_MERGED = 34;

    private static final int REPLAYS = 3;

    private final Path folder;
    private final Path byHand;
    private final int entries;
    private final Figures figures;
    private Warehouse warehouse;
    private long changed;

    private WarehouseBenchmark(Path folder, Path byHand, int entries, Figures figures) {
        this.folder = folder;
        this.byHand = byHand;
        this.entries = entries;
        this.figures = figures;
        open();
        warehouse = new Warehouse("none");
    }

    /**
     * Runs the benchmark. The arguments are the JSON file to write and the number of entries, which is also the number
     * of calls to recover.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        int entries = Integer.parseInt(arguments[1]);
        Figures figures = new Figures("StoreObjectBenchmark", entries);
        Path folder = Scratch.folder();
        Path byHand = Scratch.folder();
        Path calls = Scratch.folder();
        try {
            new WarehouseBenchmark(folder, byHand, entries, figures).run();
            WarehouseProcess.run(calls, entries, REPLAYS, figures);
        } finally {
            Stores.of(Environment.system()).close();
            Scratch.delete(folder);
            Scratch.delete(byHand);
            Scratch.delete(calls);
        }
        figures.write(Path.of(arguments[0]));
    }

    /** Returns the JVM option that sets the store's folder. */
    static String folder(Path folder) {
        return "-Dreknit.store." + Warehouse.STORE + ".folder=" + folder.toAbsolutePath();
    }

    private void open() {
        Stores.of(Environment.system()).bind(Warehouse.STORE, FolderStore.open(folder, FolderStoreSettings.DEFAULTS));
    }

    private void run() throws IOException {
        warehouse = new Warehouse("calls");
        for (int i = 0; i < CALL_ROUNDS; i++) {
            long took = call();
            if (i >= CALL_ROUNDS / 2) {
                figures.add("call", took);
            }
        }
        for (int i = 0; i < FULL; i++) {
            warehouse = new Warehouse("" + i);
            warehouse.fill(entries);
            checkpoint("full");
        }
        increments();
        recover();
    }

    private void increments() throws IOException {
        long longest = 0;
        try (CheckpointByHand disk = new CheckpointByHand(byHand)) {
            for (int i = 0; i < UNTIL_MERGED; i++) {
                change();
                if (i >= WARM_UP && i < WARM_UP + INCREMENTS) {
                    checkpoint("increment");
                    long bytes = Objects.requireNonNull(
                                    Checkpoints.status(warehouse).last())
                            .bytes();
                    figures.add("ByHand", "increment", disk.write(CHANGES * CALL_BYTES, (int) bytes));
                } else {
                    longest = Math.max(longest, checkpoint());
                }
            }
        }
        figures.add("merged", longest);
    }

    /** Returns the mean time of many calls, during which the journal is fsynced continuously. */
    private long call() {
        int calls = Math.max(CHANGES, entries / 5);
        long begin = System.nanoTime();
        for (int i = 0; i < calls; i++) {
            warehouse.put(i % CHANGES, "receiver 12345", i, i % 7);
        }
        return (System.nanoTime() - begin) / calls;
    }

    private void change() {
        for (int i = 0; i < CHANGES; i++) {
            changed += entries / CHANGES + 1;
            warehouse.put(changed % entries, "receiver 12345", changed, 0);
        }
    }

    private void checkpoint(String name) {
        figures.add(name, checkpoint());
        CheckpointStatus status = Checkpoints.status(warehouse);
        figures.add(name + "Pause", Objects.requireNonNull(status.last()).pauseNanos());
    }

    private long checkpoint() {
        long begin = System.nanoTime();
        Checkpoints.checkpoint(warehouse);
        return System.nanoTime() - begin;
    }

    /** Measures recovery several times, each time from a newly opened store. */
    private void recover() {
        long hash = warehouse.hash();
        for (int i = 0; i < FULL; i++) {
            Stores.of(Environment.system()).close();
            long begin = System.nanoTime();
            open();
            Warehouse recovered = new Warehouse("" + (FULL - 1));
            figures.add("recover", System.nanoTime() - begin);
            if (recovered.hash() != hash) {
                throw new IllegalStateException(
                        "recovered " + recovered.size() + " entries, not those that there were");
            }
            warehouse = recovered;
        }
    }
}
