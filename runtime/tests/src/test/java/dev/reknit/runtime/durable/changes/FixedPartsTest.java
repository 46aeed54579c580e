package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A final field of a durable object refers to an immutable container with mutable contents.
 *
 * <p>Recovery loads the saved values into the contents that the constructor has created, so it must match them with the
 * saved ones. If the match is ambiguous, the saved contents replace them.
 */
class FixedPartsTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    record Pair(String name, Object first, int size, Object second) {}

    static final class Counter {
        private long count;
    }

    static final class Named {
        private final String name;
        private final Counter counter = new Counter();

        Named(String name) {
            this.name = name;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static final class Rule {
        private final List<String> words = List.of("never");
    }

    enum Form {
        RECORD,
        RECORDS,
        LIST,
        STREAM,
        MAP,
        SINGLE,
        OPTIONAL,
        ENTRY,
        AS_LIST;

        Object make() {
            return switch (this) {
                case RECORD -> new Pair("a", new ArrayList<Long>(), 2, new long[1]);
                case RECORDS -> new Pair("a", List.of("b"), 2, new Pair("c", new Counter(), 0, Set.of(1, 2)));
                case LIST -> List.of(new Date(0), "text", new Rule(), new Counter(), List.of(new long[1]));
                case STREAM -> Stream.generate(AtomicLong::new).limit(3).toList();
                case MAP -> Map.of("a", new Counter(), RECORD, new long[1], 3, "text", "d", new Date(0));
                case SINGLE -> List.of(Set.of(new Counter()), Collections.singletonMap("a", new Date(0)));
                case OPTIONAL -> Optional.of(new ArrayList<Long>());
                case ENTRY -> new AbstractMap.SimpleImmutableEntry<>("a", Map.entry(new Counter(), new long[1]));
                case AS_LIST -> Arrays.asList(0L, 0L);
            };
        }
    }

    @Checkpointed(
            name = "holder",
            recoverFinals = true,
            journal = JournalMode.CALLS,
            onDivergence = OnDivergence.REFUSE)
    static final class Holder {
        private final Object part;

        Holder(Supplier<Object> part) {
            this.part = part.get();
        }

        /** Adds a different amount to each of its numbers, and returns them all. */
        @Journaled
        List<Long> add(long more) {
            List<Long> all = new ArrayList<>();
            add(part, more, all);
            return all;
        }

        @SuppressWarnings({"unchecked", "JavaUtilDate"})
        private static void add(Object to, long each, List<Long> all) {
            long more = each * (1 + all.size());
            if (to instanceof Counter counter) {
                counter.count += more;
                all.add(counter.count);
            } else if (to instanceof long[] numbers) {
                numbers[0] += more;
                all.add(numbers[0]);
            } else if (to instanceof Date date) {
                date.setTime(date.getTime() + more);
                all.add(date.getTime());
            } else if (to instanceof AtomicLong number) {
                all.add(number.addAndGet(more));
            } else if (to instanceof ArrayList<?> list) {
                ((List<Long>) list).add(more);
                all.add(((List<Long>) list).stream().reduce(0L, Long::sum));
            } else if (to instanceof List<?> list && list.get(0) instanceof Long first) {
                ((List<Long>) list).set(0, first + more);
                all.add(first + more);
            } else {
                within(to).forEach(inner -> add(inner, each, all));
            }
        }

        private static List<?> within(Object holder) {
            if (holder instanceof Pair pair) {
                return List.of(pair.first(), pair.second());
            } else if (holder instanceof Map<?, ?> map) {
                return Stream.of("a", Form.RECORD, "d")
                        .filter(map::containsKey)
                        .map(map::get)
                        .toList();
            } else if (holder instanceof Map.Entry<?, ?> entry) {
                return List.of(entry.getKey(), entry.getValue());
            } else if (holder instanceof Optional<?> optional) {
                return optional.stream().toList();
            }
            return holder instanceof Collection<?> all ? List.copyOf(all) : List.of();
        }
    }

    /** Recovers from a full checkpoint, from increments, and from the journal. */
    @ParameterizedTest
    @EnumSource
    void mutableContents_areRecovered(Form form) {
        long sum = 0;
        for (int run = 1; run <= 4; run++) {
            World world = new World(disk);
            Holder holder = new Holder(form::make);
            List<Long> all = holder.add(run);
            sum += run;
            assertThat(all).isNotEmpty();
            for (int i = 0; i < all.size(); i++) {
                assertThat(all.get(i)).isEqualTo(sum * (1 + i));
            }
            if (run == 2) {
                world.crash(disk, NOTHING_UNSAFE_KEPT);
            } else {
                world.close();
            }
        }
    }

    record Sample(long[] values) {}

    @Checkpointed(name = "samples", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    static final class Samples {
        private final List<Sample> all = List.of(new Sample(new long[] {1}));
        private long sum;

        @Journaled
        long add(Sample other) {
            sum += all.get(0).values()[0] + other.values()[0];
            return sum;
        }
    }

    /** The original call invokes the record accessors to save the state and its argument; the replay does not. */
    @Test
    void accessorsCalledForSaving_doNotCountAsEffectsOfTheCall() {
        for (int run = 1; run <= 2; run++) {
            World world = new World(disk);
            assertThat(new Samples().add(new Sample(new long[] {2}))).isEqualTo(3L * run);
            world.crash(disk, NOTHING_UNSAFE_KEPT);
        }
    }

    private void save(Supplier<Object> part) {
        try (World ignored = new World(disk)) {
            Checkpoints.checkpoint(new Holder(part));
        }
    }

    /** The constructed objects are discarded, with a warning, and the field has the saved ones. */
    private void assertReplaced(Supplier<Object> saved, Supplier<Object> constructed) {
        List<Long> before;
        try (World ignored = new World(disk)) {
            before = new Holder(saved).add(1);
        }
        try (World world = new World(disk)) {
            assertThat(new Holder(constructed).add(0)).containsExactlyInAnyOrderElementsOf(before);
            assertThat(world.value(StoreCode.RECOVERY_FINAL_OBJECT_REPLACED, "field"))
                    .endsWith("Holder.part");
        }
    }

    @Test
    void listOfAnotherLength_isReplaced() {
        assertReplaced(() -> List.of(new Counter(), new Counter()), () -> List.of(new Counter()));
    }

    @Test
    void setOfIndistinguishableElements_isReplaced() {
        assertReplaced(() -> Set.of(new Counter(), new Counter()), () -> Set.of(new Counter(), new Counter()));
    }

    @Test
    void asListOfAnotherLength_isReplaced() {
        assertReplaced(() -> Arrays.asList(0L), () -> Arrays.asList(0L, 0L));
    }

    @ParameterizedTest
    @ValueSource(ints = {257, 5_000})
    void largeSet_keepsItsConstructedElements(int size) {
        for (long run = 0; run < 2; run++) {
            List<Named> seats = IntStream.range(0, size)
                    .mapToObj(each -> new Named("seat " + each))
                    .toList();
            try (World ignored = new World(disk)) {
                Holder holder = new Holder(() -> Set.copyOf(seats));
                assertThat(holder.part).isEqualTo(Set.copyOf(seats));
                for (int i = 0; i < size; i++) {
                    assertThat(seats.get(i).counter.count).isEqualTo(run * i);
                    seats.get(i).counter.count += i;
                }
                Checkpoints.checkpoint(holder);
            }
        }
    }

    @Test
    void setElements_areMatchedByClassAndFinalValues() {
        for (long run = 1; run <= 3; run++) {
            Named a = new Named("a");
            Named b = new Named("b");
            Counter alone = new Counter();
            Pair c = new Pair("c", new Counter(), 0, "");
            Pair d = new Pair("d", new Counter(), 0, "");
            try (World ignored = new World(disk)) {
                Holder holder = new Holder(() -> Set.of(a, "text", b, alone, c, d, new Rule()));
                List<Counter> all = List.of(a.counter, b.counter, alone, (Counter) c.first(), (Counter) d.first());
                for (int i = 0; i < all.size(); i++) {
                    assertThat(all.get(i).count).isEqualTo((run - 1) * (i + 1));
                    all.get(i).count += i + 1;
                }
                Checkpoints.checkpoint(holder);
            }
        }
    }

    @Test
    void deeplyImmutableValue_getsTheSavedValue() {
        save(() -> List.of("old", Set.of(1, 2)));
        try (World world = new World(disk)) {
            assertThat(new Holder(() -> List.of("new")).part).isEqualTo(List.of("old", Set.of(1, 2)));
            assertThat(world.events(StoreEvent.Noticed.class)).isEmpty();
        }
    }

    record Renamed(String name, Object first, int size, Object second) {}

    @Test
    void recordOfAnotherClass_getsTheSavedValue_andItsChangesAreSaved() {
        assertRecoveredAndSaved(
                () -> new Pair("a", new Counter(), 0, ""), () -> new Renamed("a", new Counter(), 0, ""));
    }

    @Test
    void immutableListForAMutableOne_getsTheSavedValue_andItsChangesAreSaved() {
        assertRecoveredAndSaved(() -> new LinkedList<>(List.of(new Counter())), () -> List.of(new Counter()));
    }

    @Test
    void mapWithoutTheKey_getsTheSavedValue_andItsChangesAreSaved() {
        assertRecoveredAndSaved(() -> Map.of("a", new Counter(), "b", ""), () -> Map.of("c", new Counter(), "b", ""));
    }

    private void assertRecoveredAndSaved(Supplier<Object> former, Supplier<Object> next) {
        for (long run = 1; run <= 3; run++) {
            try (World ignored = new World(disk)) {
                assertThat(new Holder(run == 1 ? former : next).add(1)).containsExactly(run);
            }
        }
    }
}
