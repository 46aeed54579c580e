package dev.reknit.runtime.durable.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An object that gets ten calls a second, none of them journaled, loses only its latest changes in a crash. */
class ObjectsInUseTest {
    private static final long NOTHING_UNSAFE_KEPT = 0;
    private static final int CALLS = 95;

    /** The calls of two seconds. */
    private static final int BOUND = 20;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final VirtualTime time = VirtualTime.manual();

    static final class Row {
        private int hits;

        void hit() {
            hits++;
        }
    }

    @Checkpointed
    static class Counter {
        private final List<Row> rows = new ArrayList<>();
        private final int[] slots = new int[1];
        private int count;
        private int audits;

        void add() {
            count++;
        }

        @Journaled
        void audit() {
            audits++;
        }

        Row grow(int size) {
            while (rows.size() < size) {
                rows.add(new Row());
            }
            return rows.get(0);
        }

        int[] slots() {
            return slots;
        }

        int total() {
            return count + slots[0] + rows.stream().mapToInt(each -> each.hits).sum();
        }
    }

    @Checkpointed
    static final class Keyed extends Counter {
        @Key
        private final String id;

        Keyed(String id) {
            this.id = id;
        }
    }

    @Checkpointed(every = 1_000)
    static final class Counted extends Counter {}

    @Checkpointed(interval = 5)
    static final class Timed extends Counter {}

    @Checkpointed(journal = JournalMode.CALLS)
    static final class Commanded extends Counter {}

    enum Kind {
        PLAIN(Counter::new),
        CONSTRUCTED_WITH_KEY(() -> new Keyed("a")),
        OBTAINED_BY_KEY(() -> Checkpoints.get(Keyed.class, "a")),
        EVERY_THOUSAND_CALLS(Counted::new),
        COMMAND_LOGGING(Commanded::new);

        private final Supplier<Counter> source;

        Kind(Supplier<Counter> source) {
            this.source = source;
        }
    }

    @ParameterizedTest
    @EnumSource
    void plainCalls_areSavedWithinTwoSeconds(Kind kind) {
        World world = world();
        Counter counter = kind.source.get();
        use(counter, call -> counter.add());

        assertThat(afterCrash(world, kind.source)).isBetween(CALLS - BOUND, CALLS);
    }

    @ParameterizedTest
    @EnumSource
    void plainCallsAfterJournaledOnes_areSavedWithinTwoSeconds(Kind kind) {
        World world = world();
        Counter counter = kind.source.get();
        use(counter, call -> {
            counter.add();
            if (call == 0 || call == 33) {
                counter.audit();
            }
        });

        assertThat(afterCrash(world, kind.source)).isBetween(CALLS - BOUND, CALLS);
    }

    @Test
    void interval_isTheBound() {
        World world = world();
        Counter counter = new Timed();
        use(counter, call -> counter.add());

        assertThat(afterCrash(world, Timed::new)).isEqualTo(50);
    }

    @Test
    void writesToAReturnedArray_areSavedWithinTwoSeconds() {
        World world = world();
        Counter counter = new Counter();
        use(counter, call -> counter.slots()[0]++);

        assertThat(afterCrash(world, Counter::new)).isBetween(CALLS - BOUND, CALLS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 20_000})
    void largeObject_savesOnlyItsChangedParts(int size) {
        World world = world();
        Counter counter = new Counter();
        Row row = counter.grow(size);
        Checkpoints.checkpoint(counter);
        use(counter, call -> row.hit());

        assertThat(world.events(CheckpointEvent.Written.class).stream().skip(1))
                .hasSize(CALLS / BOUND)
                .allSatisfy(each -> assertThat(each.bytes()).isLessThan(1_000));
        assertThat(afterCrash(world, Counter::new)).isBetween(CALLS - BOUND, CALLS);
    }

    @Test
    void journaledCalls_causeNoCheckpoint() {
        try (World world = world()) {
            Counter counter = new Counter();
            use(counter, call -> counter.audit());

            assertThat(world.events(CheckpointEvent.Written.class)).isEmpty();
        }
    }

    /** Makes ten calls a second, and lets the store's thread finish its work after each. */
    private void use(Counter counter, IntConsumer call) {
        for (int i = 0; i < CALLS; i++) {
            call.accept(i);
            time.advance(Duration.ofMillis(100));
            for (int tasks = 0; tasks < 3; tasks++) {
                DurableObject.of(counter).store().submit(() -> {}).join();
            }
        }
        DurableObject.of(counter).calls().awaitDurable();
    }

    private int afterCrash(World world, Supplier<Counter> source) {
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World ignored = world()) {
            return source.get().total();
        }
    }

    private World world() {
        return new World(World.open(disk.open()), time);
    }
}
