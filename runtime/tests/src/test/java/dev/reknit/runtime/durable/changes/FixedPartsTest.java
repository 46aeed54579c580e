package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.StateRecoveryException;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A final field of a durable object refers to an immutable container with mutable contents.
 *
 * <p>Recovery loads the saved values into the contents that the constructor has created, so it must match them with the
 * saved ones. It fails if the match is ambiguous.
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

    @Checkpointed(name = "holder", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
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

    private void assertRefused(Supplier<Object> part) {
        try (World ignored = new World(disk)) {
            assertThatThrownBy(() -> new Holder(part))
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContaining("it is ambiguous which of its elements is the")
                    .hasMessageContaining("Make the field not final");
        }
    }

    @Test
    void listOfAnotherLength_isRejected() {
        save(() -> List.of(new Counter(), new Counter()));
        assertRefused(() -> List.of(new Counter()));
        assertRefused(() -> List.of(new Counter(), new Counter(), new Counter()));
    }

    @Test
    void mapWithoutTheKey_isRejected() {
        save(() -> Map.of("a", new Counter(), "b", new Counter()));
        assertRefused(() -> Map.of("a", new Counter(), "c", new Counter()));
    }

    @Test
    void setOfIndistinguishableElements_isRejected() {
        save(() -> Set.of(new Counter(), new Counter()));
        assertRefused(() -> Set.of(new Counter(), new Counter()));
    }

    @Test
    void setWithoutTheElement_isRejected() {
        save(() -> Set.of(new Named("a"), new Named("b")));
        assertRefused(() -> Set.of(new Named("a"), new Named("c")));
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
    void deeplyImmutableValue_keepsWhatTheConstructorAssigned() {
        save(() -> List.of(new Rule(), Set.of(new Rule(), new Rule())));
        try (World world = new World(disk)) {
            assertThat(new Holder(() -> List.of("new")).part).isEqualTo(List.of("new"));
            assertThat(world.events(StoreEvent.Noticed.class)).isEmpty();
        }
    }

    record Renamed(String name, Object first, int size, Object second) {}

    @Test
    void recordOfAnotherClass_isReported_andItsChangesAreSaved() {
        assertReportedAndSaved(
                () -> new Pair("a", new Counter(), 0, ""),
                counter -> new Renamed("a", counter, 0, ""),
                Pair.class.getName());
    }

    @Test
    void immutableListForAMutableOne_isReported_andItsChangesAreSaved() {
        assertReportedAndSaved(() -> new ArrayList<>(List.of(new Counter())), List::of, "java.util.ArrayList");
    }

    @Test
    void immutableListForAnAsList_isReported_andItsChangesAreSaved() {
        assertReportedAndSaved(() -> Arrays.asList(new Counter()), List::of, "asList");
    }

    private void assertReportedAndSaved(Supplier<Object> former, Function<Counter, Object> next, String savedClass) {
        save(former);
        try (World world = new World(disk)) {
            Counter counter = new Counter();
            Holder holder = new Holder(() -> next.apply(counter));
            assertThat(world.value(StoreCode.RECOVERY_FINAL_FIELDS_DIFFER, "fields"))
                    .contains(savedClass);
            counter.count = 7;
            Checkpoints.checkpoint(holder);
        }
        try (World world = new World(disk)) {
            Counter counter = new Counter();
            assertThat(new Holder(() -> next.apply(counter)).part).isNotNull();
            assertThat(counter.count).isEqualTo(7);
            assertThat(world.events(StoreEvent.Noticed.class)).isEmpty();
        }
    }

    @Test
    void asListOfAnotherLength_keepsTheNewListAndIsReported() {
        save(() -> Arrays.asList("red"));
        try (World world = new World(disk)) {
            assertThat(new Holder(() -> Arrays.asList("red", "green")).part).isEqualTo(List.of("red", "green"));
            assertThat(world.value(StoreCode.RECOVERY_FINAL_FIELDS_DIFFER, "fields"))
                    .contains("a list of Arrays.asList");
        }
    }
}
