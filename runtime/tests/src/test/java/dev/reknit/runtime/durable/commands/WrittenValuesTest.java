package dev.reknit.runtime.durable.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The last call before a crash writes an external price, which it does not return and no later call overwrites.
 *
 * <p>So only the hash of the written values can show that a replay with another price has diverged. The original price
 * is 100.
 */
class WrittenValuesTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private static final ThreadLocal<Integer> PRICE = new ThreadLocal<>();

    private final SimulatedDisk disk = new SimulatedDisk();

    enum Place {
        FIELD,
        DOUBLE,
        TEXT,
        FIELD_OF_A_PART,
        NEW_OBJECT,
        RECORD_IN_A_NEW_OBJECT,
        OPTIONAL,
        LIST_OF,
        MAP_OF,
        NEW_LIST,
        NEW_LIST_OF_A_STREAM,
        NEW_MAP_OF_A_STREAM,
        NEW_ATOMIC,
        ELEMENT_AFTER_IT_WAS_ADDED,
        NESTED_RECORDS,
        BYTES,
        DATE,
        ELEMENT,
        FILLED_ARRAY,
        ARRAY_OF_OBJECTS
    }

    enum Change {
        PUT,
        PUT_IF_ABSENT,
        PUT_ALL,
        COMPUTE,
        COMPUTE_IF_ABSENT,
        MERGE,
        REPLACE,
        REPLACE_ALL,
        SET_VALUE
    }

    record Cents(int amount) {}

    static final class Line {
        int price;

        @Nullable
        Cents cents;

        Line(int price, @Nullable Cents cents) {
            this.price = price;
            this.cents = cents;
        }
    }

    @Checkpointed(name = "bill", journal = JournalMode.CALLS, onDivergence = OnDivergence.LOG)
    static final class Bill {
        private int price;
        private double rate;
        private @Nullable Object any;
        private final Line line = new Line(0, null);
        private final int[] prices = new int[8];
        private final Line[] lines = new Line[2];
        private List<String> collected = new ArrayList<>();
        private final List<Collection<Integer>> collections = List.of(
                new ArrayList<>(),
                new LinkedList<>(),
                new ArrayDeque<>(),
                new PriorityQueue<>(),
                new ConcurrentLinkedQueue<>(),
                new CopyOnWriteArrayList<>(),
                new CopyOnWriteArraySet<>(),
                new HashSet<>(),
                new LinkedHashSet<>(),
                new TreeSet<>());
        private final List<Map<DayOfWeek, Integer>> maps = List.of(
                new HashMap<>(),
                new LinkedHashMap<>(),
                new TreeMap<>(),
                new EnumMap<>(DayOfWeek.class),
                new ConcurrentHashMap<>());

        Bill() {
            maps.forEach(each -> each.put(DayOfWeek.MONDAY, 1));
        }

        @Journaled
        void write(Place place) {
            int now = PRICE.get();
            switch (place) {
                case FIELD -> price = now;
                case DOUBLE -> rate = now / 100.0;
                case TEXT -> any = now + " cents";
                case FIELD_OF_A_PART -> line.price = now;
                case NEW_OBJECT -> any = new Line(now, null);
                case RECORD_IN_A_NEW_OBJECT -> any = new Line(0, new Cents(now));
                case OPTIONAL -> any = Optional.of(now);
                case LIST_OF -> any = List.of(1, now);
                case MAP_OF -> any = Map.of("price", now);
                case NEW_LIST -> any = new ArrayList<>(List.of(new Line(now, null)));
                case NEW_LIST_OF_A_STREAM ->
                    any = Stream.of(new Line(now, null)).collect(Collectors.toList());
                case NEW_MAP_OF_A_STREAM ->
                    any = Stream.of(now).collect(Collectors.toMap(each -> "price", each -> each));
                case NEW_ATOMIC -> any = new AtomicLong(now);
                case ELEMENT_AFTER_IT_WAS_ADDED -> {
                    List<Line> all = new ArrayList<>(List.of(new Line(0, null)));
                    all.get(0).price = now;
                    any = all;
                }
                case NESTED_RECORDS -> any = List.of(Optional.of(List.of(new Line(0, new Cents(now)))));
                case BYTES -> any = new byte[] {(byte) now};
                case DATE -> any = Date.from(Instant.ofEpochSecond(now));
                case ELEMENT -> prices[3] = now;
                case FILLED_ARRAY -> Arrays.fill(prices, now);
                case ARRAY_OF_OBJECTS -> lines[1] = new Line(now, null);
            }
        }

        @Journaled(durability = Durability.ASYNC)
        void add(int collection, boolean several) {
            if (several) {
                collections.get(collection).addAll(List.of(1, PRICE.get()));
            } else {
                collections.get(collection).add(PRICE.get());
            }
        }

        @Journaled
        void change(int which, Change change) {
            Map<DayOfWeek, Integer> map = maps.get(which);
            int now = PRICE.get();
            switch (change) {
                case PUT -> map.put(DayOfWeek.FRIDAY, now);
                case PUT_IF_ABSENT -> map.putIfAbsent(DayOfWeek.FRIDAY, now);
                case PUT_ALL -> map.putAll(Map.of(DayOfWeek.FRIDAY, now));
                case COMPUTE -> map.compute(DayOfWeek.MONDAY, (day, old) -> now);
                case COMPUTE_IF_ABSENT -> map.computeIfAbsent(DayOfWeek.FRIDAY, day -> now);
                case MERGE -> map.merge(DayOfWeek.MONDAY, 1, (old, one) -> now);
                case REPLACE -> map.replace(DayOfWeek.MONDAY, now);
                case REPLACE_ALL -> map.replaceAll((day, old) -> now);
                case SET_VALUE -> map.entrySet().iterator().next().setValue(now);
            }
        }

        @Journaled
        void sync() {}

        @Journaled
        void collect() {
            collected = Stream.of("a").collect(Collectors.toList());
        }

        @Journaled
        void note(String text) {
            collected.add(text);
            price++;
        }

        @Journaled
        void formatThePrice() {
            String unused = String.format("%s %s", "price", PRICE.get());
            price++;
        }

        @Journaled
        void referWhileAnotherThreadWrites() {
            if (PRICE.get() == 100) {
                CompletableFuture.runAsync(() -> line.price = 7, task -> new Thread(task).start())
                        .join();
            }
            any = line;
        }
    }

    static Stream<Object[]> additions() {
        return IntStream.range(0, 20).mapToObj(each -> new Object[] {each / 2, each % 2 == 0});
    }

    static Stream<Object[]> changes() {
        return IntStream.range(0, 5)
                .boxed()
                .flatMap(map -> Arrays.stream(Change.values()).map(each -> new Object[] {map, each}));
    }

    @ParameterizedTest
    @EnumSource
    void differentValue_isReportedAsDivergence(Place place) {
        assertIsTold("Bill.write(Place)", bill -> bill.write(place));
    }

    @ParameterizedTest
    @MethodSource("additions")
    void differentElement_isReportedAsDivergence(int collection, boolean several) {
        assertIsTold("Bill.add(int,boolean)", bill -> {
            bill.add(collection, several);
            bill.sync();
        });
    }

    @ParameterizedTest
    @MethodSource("changes")
    void differentMapValue_isReportedAsDivergence(int map, Change change) {
        assertIsTold("Bill.change(int,Change)", bill -> bill.change(map, change));
    }

    /** Its hash equals the one that stands for all objects that are not values. */
    @ParameterizedTest
    @MethodSource("changes")
    void numberOne_isComparedLikeAnyOtherValue(int map, Change change) {
        crashAfter(bill -> bill.change(map, change));
        assertThat(divergedAt(1)).containsExactly("Bill.change(int,Change)");
    }

    @Test
    void messageArguments_areNotCompared() {
        crashAfter(Bill::formatThePrice);
        assertThat(divergedAt(101)).isEmpty();
    }

    @Test
    void concurrentWriteOfAnotherThread_isNotCompared() {
        crashAfter(Bill::referWhileAnotherThreadWrites);
        assertThat(divergedAt(101)).isEmpty();
    }

    @Test
    void listThatIsTrackedOnlyAfterRecovery_doesNotDiverge() {
        crashAfter(bill -> {
            bill.collect();
            Checkpoints.checkpoint(bill);
            bill.note("b");
        });
        assertThat(divergedAt(100)).isEmpty();
    }

    /**
     * A checkpoint in the journal before each call would cost many times the call, and would supersede the earlier
     * calls.
     */
    @Test
    void objectsConstructedByCalls_needNoCheckpoint() {
        crashAfter(bill -> IntStream.range(0, 10).forEach(any -> bill.write(Place.NEW_OBJECT)));
        try (World world = new World(disk)) {
            assertThat(new Bill().any).hasFieldOrPropertyWithValue("price", 100);
            assertThat(world.events(RecoveryEvent.Done.class))
                    .extracting(RecoveryEvent.Done::entries)
                    .containsExactly(10L);
        }
    }

    /** Checks that a replay with the original price matches, and one with another price is reported as diverged. */
    private void assertIsTold(String method, Consumer<Bill> calls) {
        crashAfter(calls);
        assertThat(divergedAt(100)).isEmpty();
        assertThat(divergedAt(101)).containsExactly(method);
    }

    private void crashAfter(Consumer<Bill> calls) {
        World world = new World(disk);
        PRICE.set(100);
        calls.accept(new Bill());
        world.crash(disk, NOTHING_UNSAFE_KEPT);
    }

    private List<String> divergedAt(int price) {
        PRICE.set(price);
        return World.diverging(disk, Bill::new);
    }
}
