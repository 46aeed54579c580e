package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A call on another object changes an untracked part of a durable object, such as an array. An atomic call is rejected
 * if it has got the part before it began, and has not locked the owner. Any accepted change is saved by that owner.
 */
class UnlockedPartsTest {
    /** The seed of a crash that loses everything that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    record Row(int[] cells) {}

    static final class Bin {
        private final int[] counts = {0};
        private final StringBuilder label = new StringBuilder();

        void count() {
            counts[0]++;
        }

        void mark() {
            label.append('x');
        }
    }

    @Checkpointed(name = "yard")
    static final class Yard {
        private final int[] numbers = {0};
        private final int[][] grid = {{0}};
        private final AtomicLong total = new AtomicLong();
        private final List<String> names = Stream.of("a").collect(Collectors.toList());
        private final List<int[]> rows = new ArrayList<>();
        private final Map<String, int[]> byName = new TreeMap<>(Map.of("a", new int[1]));
        private final Bin bin = new Bin();
        private Row row = new Row(new int[1]);

        /** There are too many parts to compare all before each call. */
        Yard() {
            IntStream.range(0, 100).forEach(any -> rows.add(new int[1]));
        }

        @Journaled
        void sync() {}

        @Journaled
        int[] removeLast() {
            return rows.remove(rows.size() - 1);
        }

        String state() {
            return Arrays.deepToString(new Object[] {
                numbers, grid, total, names, rows.toArray(), byName.get("a"), bin.counts, bin.label, row.cells()
            });
        }
    }

    /** The part of the yard to change. Each change adds "1", "b" or "x" to {@link Yard#state}. */
    enum Part {
        ARRAY,
        ARRAY_IN_ARRAY,
        ATOMIC,
        LIST_OF_A_STREAM,
        ELEMENT,
        VALUE,
        ARRAY_OF_A_PART,
        TEXT_OF_A_PART,
        IN_A_RECORD
    }

    static final class Service {
        private final Yard yard;
        private final int[] calls = {0};

        Service(Yard yard) {
            this.yard = yard;
        }

        @Atomic
        void unlocked(Stock stock, Part part) {
            stock.add("nut", 1);
            change(part);
        }

        @Atomic
        void locked(Yard same, Part part) {
            change(part);
        }

        @Checkpointed
        void plain(Part part) {
            change(part);
        }

        @Atomic
        void increment(int[] cells) {
            cells[0]++;
        }

        @Atomic
        int read(Stock stock) {
            stock.add("nut", 1);
            calls[0]++;
            return Arrays.hashCode(yard.numbers) + yard.names.size() + yard.rows.get(0)[0];
        }

        private void change(Part part) {
            switch (part) {
                case ARRAY -> yard.numbers[0]++;
                case ARRAY_IN_ARRAY -> yard.grid[0][0]++;
                case ATOMIC -> yard.total.incrementAndGet();
                case LIST_OF_A_STREAM -> yard.names.add("b");
                case ELEMENT -> yard.rows.get(3)[0]++;
                case VALUE -> yard.byName.values().forEach(each -> each[0]++);
                case ARRAY_OF_A_PART -> yard.bin.count();
                case TEXT_OF_A_PART -> yard.bin.mark();
                case IN_A_RECORD -> yard.row.cells()[0]++;
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void atomicCallThatObtainsThePart_locksItsOwner_andIsDurable(Part part) {
        World world = new World(disk);
        Yard yard = settled();
        new Service(yard).unlocked(new Stock("main"), part);

        assertComesBack(world, yard);
    }

    @ParameterizedTest
    @EnumSource
    void atomicCallWithTheOwnersLock_isDurable(Part part) {
        World world = new World(disk);
        Yard yard = settled();
        new Service(yard).locked(yard, part);
        assertComesBack(world, yard);
    }

    @ParameterizedTest
    @EnumSource
    void checkpointedCall_isDurableAfterTheNextJournaledCall(Part part) {
        World world = new World(disk);
        Yard yard = settled();
        new Service(yard).plain(part);
        yard.sync();
        assertComesBack(world, yard);
    }

    /** Returns a yard that has a checkpoint, and no pending changes or background work. */
    private static Yard settled() {
        Yard yard = new Yard();
        Checkpoints.checkpoint(yard);
        DurableObject.of(yard).store().submit(() -> {}).join();
        yard.sync();
        yard.sync();
        return yard;
    }

    private void assertComesBack(World world, Yard yard) {
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        String acknowledged = yard.state();
        assertThat(acknowledged).containsAnyOf("1", "b", "x");
        try (World ignored = new World(disk)) {
            assertThat(new Yard().state()).isEqualTo(acknowledged);
        }
    }

    @Test
    void partObtainedBeforeTheCall_isRejectedUnlessItWasRemoved() {
        try (World ignored = new World(disk)) {
            Yard yard = new Yard();
            Service service = new Service(yard);
            int[] removed = yard.removeLast();
            service.increment(removed);
            assertThat(removed).containsExactly(1);
            int[] held = yard.rows.get(0);
            assertThatThrownBy(() -> service.increment(held)).isInstanceOf(RefusedCallException.class);
            assertThat(held).containsExactly(0);
        }
    }

    static final class Crate {
        private int[] cells = {0};
    }

    @Checkpointed
    static final class Shed {
        @Key
        private final String name;

        private final List<Crate> crates = new ArrayList<>();

        Shed(String name) {
            this.name = name;
        }

        @Journaled
        void put(Crate crate) {
            crates.add(crate);
        }

        @Journaled
        Crate take() {
            return crates.remove(0);
        }

        @Atomic(lockTimeout = 1)
        void incrementAndCopy(boolean copiesFirst) {
            Crate crate = crates.get(0);
            crate.cells = copiesFirst ? crate.cells.clone() : crate.cells;
            crate.cells[0]++;
            crate.cells = copiesFirst ? crate.cells : crate.cells.clone();
        }

        @Atomic
        void occupy(Runnable task) {
            task.run();
        }
    }

    /** Waiting for the former owner, out of the order of locking, could deadlock with its call. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void movedElementThatReplacesAPart_needsNoLockOfItsFormerOwner(boolean copiesFirst) throws InterruptedException {
        try (World ignored = new World(disk)) {
            Shed former = new Shed("former");
            Shed shed = new Shed("shed");
            former.put(new Crate());
            Crate moved = former.take();
            moved.cells[0]++;
            shed.put(moved);
            CompletableFuture<Void> entered = new CompletableFuture<>();
            CompletableFuture<Void> finished = new CompletableFuture<>();
            Thread other = new Thread(() -> former.occupy(() -> {
                entered.complete(null);
                finished.join();
            }));
            other.start();
            entered.join();
            try {
                shed.incrementAndCopy(copiesFirst);
            } finally {
                finished.complete(null);
                other.join();
            }
            assertThat(moved.cells).containsExactly(2);
        }
    }

    @Test
    void atomicCallThatOnlyReadsThePart_commits() {
        try (World ignored = new World(disk)) {
            Stock stock = new Stock("main");
            assertThat(new Service(new Yard()).read(stock)).isPositive();
            assertThat(stock.total()).isEqualTo(1);
        }
    }
}
