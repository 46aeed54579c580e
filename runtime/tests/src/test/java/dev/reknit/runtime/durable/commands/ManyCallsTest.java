package dev.reknit.runtime.durable.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.FieldEvolutionTest;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The optimizations for frequent journaled calls preserve their guarantees. */
class ManyCallsTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private static final int MANY = 10_000;

    private final SimulatedDisk disk = new SimulatedDisk();

    static final class Cell {
        private long value;

        void add(long more) {
            value += more;
        }
    }

    @Checkpointed(name = "sheet", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    static final class Sheet {
        private final Map<Integer, Cell> cells = new HashMap<>(Map.of(0, new Cell()));
        private long sum;

        @Journaled(durability = Durability.ASYNC)
        void enter(int at) {
            cells.computeIfAbsent(at, none -> new Cell()).add(1);
        }

        @Journaled(durability = Durability.ASYNC)
        void count(long more) {
            sum += more;
        }

        @Journaled
        void addToEach(List<Cell> some) {
            some.forEach(each -> each.add(1));
        }

        @Journaled
        long total(boolean fails) {
            sum += cells.values().stream().mapToLong(each -> each.value).sum();
            if (fails) {
                throw new IllegalStateException("as it was meant");
            }
            return sum;
        }

        Cell cell(int at) {
            return cells.get(at);
        }
    }

    private World world() {
        return new World(FolderStore.open(
                disk.open(), FolderStoreSettings.DEFAULTS.withLog(World.LOG.withSegmentBytes(1 << 20))));
    }

    private void assertTotalAfterACrash(World world, long before, long cells) {
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World ignored = world()) {
            assertThat(new Sheet().total(false)).isEqualTo(before + cells);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void changeOutsideOfCallsAfterManyCalls_isDurableAfterTheNextCall(int at) {
        World world = world();
        Sheet sheet = new Sheet();
        IntStream.range(0, MANY).forEach(each -> sheet.enter(each % 100));
        for (int i = 0; i < 2; i++) {
            sheet.cell(at).add(5);
            sheet.enter(at);
        }
        assertTotalAfterACrash(world, sheet.total(false), MANY + 12);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 100})
    void pendingCommandWithPartsAsArguments_isReplayedOnThoseParts(int count) {
        World world = world();
        Sheet sheet = new Sheet();
        IntStream.range(0, count).forEach(sheet::enter);
        sheet.addToEach(
                new ArrayList<>(IntStream.range(0, count).mapToObj(sheet::cell).toList()));
        assertTotalAfterACrash(world, 0, 2L * count);
    }

    @Test
    void concurrentCallsWithSomeFailures_doNotAffectEachOther() {
        World world = world();
        Sheet sheet = new Sheet();
        Runnable calls = () -> {
            for (int i = 0; i < 200; i++) {
                sheet.enter(i);
                try {
                    long unused = sheet.total(i % 3 == 0);
                } catch (IllegalStateException meant) {
                    // The call was rolled back.
                }
            }
        };
        CompletableFuture<Void> other = CompletableFuture.runAsync(calls, task -> new Thread(task).start());
        calls.run();
        other.join();
        assertTotalAfterACrash(world, sheet.total(false), 400);
    }

    @Test
    void call_allocatesNothing() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (World ignored = world()) {
            Sheet sheet = new Sheet();
            IntStream.range(0, MANY).forEach(sheet::count);
            long before = threads.getCurrentThreadAllocatedBytes();
            IntStream.range(0, MANY).forEach(sheet::count);
            assertThat((threads.getCurrentThreadAllocatedBytes() - before) / MANY)
                    .as("bytes; buffers of the log grow now and then")
                    .isLessThan(Long.BYTES);
        }
    }

    @Checkpointed
    static final class Tally {
        private final Map<String, Boolean> flags = new HashMap<>();
        private long sum;

        @Journaled(durability = Durability.ASYNC)
        void count(long more) {
            sum += more;
            flags.put("odd", more % 2 == 1);
        }
    }

    @Test
    void commitOfAFieldAndAKey_allocatesNothing() {
        // The removed field of another class must cost this one nothing.
        new FieldEvolutionTest().fieldThatComesBack_hasWhatItHad();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (World ignored = world()) {
            Tally tally = new Tally();
            long least = Long.MAX_VALUE; // The journal's buffers grow occasionally.
            for (int round = 0; round < 20; round++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < 100; i++) {
                    tally.count(i);
                }
                least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            }
            assertThat(least).isZero();
        }
    }
}
