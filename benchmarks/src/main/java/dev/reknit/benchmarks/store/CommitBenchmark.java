package dev.reknit.benchmarks.store;

import com.sun.management.ThreadMXBean;
import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjIntConsumer;

/**
 * Compares redo records with command logging: the caller's CPU time for a call that changes one of 100,000 elements,
 * the size of its record, and the CPU time to recover it. The two modes take turns. Prints the medians.
 */
public final class CommitBenchmark {
    private static final int SIZE = 100_000;
    private static final int CALLS = 200_000;
    private static final int ROUNDS = 5;
    private static final int FRAME_BYTES = 24;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final String[] KEYS = new String[SIZE];

    private CommitBenchmark() {}

    static final class Item {
        private long count;
    }

    @Checkpointed(journal = JournalMode.EFFECTS)
    static class Effects {
        private final Map<String, String> map = new HashMap<>();
        private final List<Item> items = new ArrayList<>();
        private final List<String> list = new ArrayList<>();
        private final long[] array = new long[SIZE];

        void fill() {
            for (String each : KEYS) {
                map.put(each, each);
                items.add(new Item());
                list.add(each);
            }
        }

        @Journaled(durability = Durability.ASYNC)
        void put(String key, String value) {
            map.put(key, value);
        }

        @Journaled(durability = Durability.ASYNC)
        void count(int index) {
            items.get(index).count++;
        }

        @Journaled(durability = Durability.ASYNC)
        void append(String value) {
            list.add(value);
        }

        @Journaled(durability = Durability.ASYNC)
        void raise(int index) {
            array[index]++;
        }

        @Journaled
        void sync() {}
    }

    @Checkpointed(journal = JournalMode.CALLS)
    static final class Commands extends Effects {}

    /** Runs all cases. */
    public static void main(String[] arguments) throws IOException {
        Arrays.setAll(KEYS, index -> "key " + index);
        compare("HashMap.put", (state, call) -> state.put(KEYS[call % SIZE], KEYS[call / SIZE]));
        compare("nested field", (state, call) -> state.count(call % SIZE));
        compare("ArrayList.add", (state, call) -> state.append(KEYS[call % SIZE]));
        compare("array element", (state, call) -> state.raise(call % SIZE));
    }

    private static void compare(String name, ObjIntConsumer<Effects> call) throws IOException {
        List<long[]> effects = new ArrayList<>();
        List<long[]> commands = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            effects.add(round(true, call));
            commands.add(round(false, call));
        }
        print(name + ", effects", effects);
        print(name + ", commands", commands);
    }

    private static void print(String name, List<long[]> rounds) {
        Object[] medians = new Object[rounds.get(0).length];
        Arrays.setAll(
                medians,
                column -> rounds.stream()
                        .mapToLong(each -> each[column] / CALLS)
                        .sorted()
                        .toArray()[ROUNDS / 2]);
        System.out.printf(Locale.ROOT, name + ": %d ns, %d B allocated, record %d B, recovery %d ns%n", medians);
    }

    private static long[] round(boolean effects, ObjIntConsumer<Effects> call) throws IOException {
        Path folder = Scratch.folder();
        try {
            FolderStore store = open(folder);
            Effects state = effects ? new Effects() : new Commands();
            state.fill();
            state.sync();
            state.sync(); // Verifies the first record, which has the whole state.
            long from = store.durable() + 1;
            long allocated = -THREADS.getCurrentThreadAllocatedBytes();
            long nanos = -THREADS.getCurrentThreadCpuTime();
            for (int i = 0; i < CALLS; i++) {
                call.accept(state, i);
            }
            nanos += THREADS.getCurrentThreadCpuTime();
            allocated += THREADS.getCurrentThreadAllocatedBytes();
            state.sync();
            AtomicLong bytes = new AtomicLong();
            store.read(from, (position, type, data) -> bytes.addAndGet((FRAME_BYTES + data.remaining() + 7) & -8));
            return new long[] {nanos, allocated, bytes.get(), recover(folder, effects)};
        } finally {
            Scratch.delete(folder);
        }
    }

    /** Recovers from the log alone; the time includes opening the store and building the state. */
    private static long recover(Path live, boolean effects) throws IOException {
        Path copy = Scratch.folder();
        try (var segments = Files.newDirectoryStream(live, "*.log")) {
            for (Path each : segments) {
                Files.copy(each, copy.resolve(each.getFileName()));
            }
            Stores.of(Environment.system()).close();
            long start = THREADS.getCurrentThreadCpuTime();
            open(copy);
            Effects unused = effects ? new Effects() : new Commands();
            return THREADS.getCurrentThreadCpuTime() - start;
        } finally {
            Stores.of(Environment.system()).close();
            Scratch.delete(copy);
        }
    }

    private static FolderStore open(Path folder) {
        FolderStore store = FolderStore.open(folder, FolderStoreSettings.DEFAULTS);
        Stores.of(Environment.system()).bind(Stores.DEFAULT, store);
        return store;
    }
}
