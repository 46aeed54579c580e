package dev.reknit.runtime.durable.commands;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A call that iterates over a hash table whose order may differ in the next process is saved as values, not replayed.
 */
@Tag("integration")
class UnsteadyOrderTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    /** Counts the calls under test. It is reset at a crash, so afterwards it counts their replays. */
    private static final ThreadLocal<Integer> RUNS = ThreadLocal.withInitial(() -> 0);

    private final SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(disk);

    /** The kinds of table. One is <i>steady</i> if another process reproduces its iteration order. */
    enum Table {
        SMALL(true),
        BY_RECORDS(true),
        LINKED(true),
        SORTED(true),
        SMALL_OF_A_STREAM(true),
        LARGE(false),
        ONCE_LARGE(false),
        COLLIDING(false),
        OTHER_LOAD(false),
        COPY_THAT_VERSIONS_SIZE_OTHERWISE(false),
        BY_CONSTANTS(false),
        BY_RECORDS_WITH_CONSTANTS(false),
        BY_IDENTITY(false),
        CONCURRENT(false),
        IMMUTABLE(false),
        WRAPPED(false),
        LARGE_OF_A_STREAM(false),
        BY_CONSTANTS_OF_A_STREAM(false);

        private final boolean isSteady;

        Table(boolean isSteady) {
            this.isSteady = isSteady;
        }
    }

    enum Way {
        KEYS,
        VALUES,
        ENTRIES,
        FOR_EACH,
        FOR_EACH_ENTRY,
        STREAM,
        REFERENCE,
        COPY
    }

    enum Given {
        IMMUTABLE_PAIR,
        IMMUTABLE,
        LARGE,
        CONCURRENT
    }

    record Day(String place, LocalDate date) {}

    record Shift(int number, DayOfWeek day) {}

    /** All guests are equal before the call, so no hash of values shows which one got which seat. */
    static final class Guest {
        private int seat;
    }

    @Checkpointed(name = "hall", onDivergence = OnDivergence.REFUSE, journal = JournalMode.CALLS)
    static final class Hall {
        private final List<Guest> arrived = new ArrayList<>();
        private final List<Object> called = new ArrayList<>();
        private Map<Object, Guest> guests = Map.of();
        private int seats;

        @Journaled
        void open(Table table) {
            guests = switch (table) {
                case SMALL -> filled(new HashMap<>(), 90, each -> "guest " + each);
                case BY_RECORDS -> filled(new HashMap<>(), 5, each -> new Day("a", LocalDate.ofEpochDay(each)));
                case LINKED -> filled(new LinkedHashMap<>(), 300, each -> new Guest());
                case SORTED -> filled(new TreeMap<>(), 300, each -> each);
                case SMALL_OF_A_STREAM -> collected(5, each -> "guest " + each);
                case LARGE -> filled(new HashMap<>(), 300, each -> "guest " + each);
                case ONCE_LARGE -> shrunk(filled(new HashMap<>(), 300, each -> each));
                case COLLIDING -> filled(new HashMap<>(), 10, each -> each * 1024);
                case OTHER_LOAD -> filled(new HashMap<>(4, 2f), 5, each -> each);
                case COPY_THAT_VERSIONS_SIZE_OTHERWISE -> new HashMap<>(filled(new TreeMap<>(), 12, each -> each));
                case BY_CONSTANTS -> filled(new HashMap<>(), 7, each -> DayOfWeek.of(each + 1));
                case BY_RECORDS_WITH_CONSTANTS -> filled(new HashMap<>(), 5, each -> new Shift(each, DayOfWeek.MONDAY));
                case BY_IDENTITY -> filled(new HashMap<>(), 20, each -> new Guest());
                case CONCURRENT -> filled(new ConcurrentHashMap<>(), 5, each -> each);
                case IMMUTABLE -> Map.of("ann", arrive(), "bob", arrive());
                case WRAPPED -> Collections.unmodifiableMap(collected(7, each -> DayOfWeek.of(each + 1)));
                case LARGE_OF_A_STREAM -> collected(300, each -> each);
                case BY_CONSTANTS_OF_A_STREAM -> collected(7, each -> DayOfWeek.of(each + 1));
            };
        }

        private Map<Object, Guest> filled(Map<Object, Guest> map, int size, IntFunction<Object> key) {
            for (int i = 0; i < size; i++) {
                map.computeIfAbsent(key.apply(i), any -> arrive());
            }
            return map;
        }

        private static Map<Object, Guest> shrunk(Map<Object, Guest> map) {
            IntStream.range(5, map.size()).forEach(map::remove);
            return map;
        }

        private Map<Object, Guest> collected(int size, IntFunction<Object> key) {
            return IntStream.range(0, size).boxed().collect(toMap(key::apply, any -> arrive()));
        }

        private Guest arrive() {
            Guest guest = new Guest();
            arrived.add(guest);
            return guest;
        }

        @Journaled
        void seatAll(Way way) {
            RUNS.set(RUNS.get() + 1);
            switch (way) {
                case KEYS -> guests.keySet().forEach(key -> seat(guests.getOrDefault(key, new Guest())));
                case VALUES -> guests.values().iterator().forEachRemaining(this::seat);
                case ENTRIES -> guests.entrySet().iterator().forEachRemaining(each -> seat(each.getValue()));
                case FOR_EACH -> guests.forEach((key, guest) -> seat(guest));
                case FOR_EACH_ENTRY -> guests.entrySet().forEach(each -> seat(each.getValue()));
                case STREAM -> guests.values().stream().forEachOrdered(this::seat);
                case REFERENCE ->
                    Stream.of(guests)
                            .map(Map::values)
                            .flatMap(Collection::stream)
                            .forEachOrdered(this::seat);
                case COPY -> new LinkedHashMap<>(guests).values().forEach(this::seat);
            }
        }

        void begin() {
            seatAll(Way.KEYS);
        }

        @Journaled
        void seatOne(Object key) {
            RUNS.set(RUNS.get() + 1);
            seat(guests.getOrDefault(key, new Guest()));
        }

        private void seat(Guest guest) {
            guest.seat = ++seats;
        }

        @Journaled
        void call(Collection<String> names) {
            RUNS.set(RUNS.get() + 1);
            called.addAll(names);
        }

        @Journaled
        void callDays(int how) {
            RUNS.set(RUNS.get() + 1);
            Set<DayOfWeek> days = how == 0
                    ? new HashSet<>(Arrays.asList(DayOfWeek.values()))
                    : Stream.of(DayOfWeek.values()).collect(toSet());
            for (DayOfWeek each : days) {
                called.add(each);
            }
        }

        List<Integer> plan() {
            return arrived.stream().map(each -> each.seat).toList();
        }
    }

    static final class Usher {
        private int rounds;

        @Checkpointed
        void round(Hall hall) {
            rounds++;
            hall.seatAll(Way.VALUES);
        }

        @Override
        public String toString() {
            return rounds + " rounds";
        }
    }

    static Stream<Arguments> tablesAndWays() {
        return Stream.of(Table.values())
                .flatMap(table -> Stream.of(Way.values())
                        .flatMap(way -> Stream.of(Arguments.of(table, way, true), Arguments.of(table, way, false))));
    }

    @ParameterizedTest
    @MethodSource("tablesAndWays")
    void eachGuest_hasTheSameSeatAfterACrash(Table table, Way way, boolean checkpointed) {
        Hall hall = new Hall();
        hall.open(table);
        if (checkpointed) {
            Checkpoints.checkpoint(hall);
        }
        hall.seatAll(way);

        assertThat(afterCrash().plan()).isEqualTo(hall.plan()).contains(1, 2);
        assertThat(RUNS.get()).isEqualTo(table.isSteady ? 1 : 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"LARGE", "CONCURRENT", "IMMUTABLE"})
    void callThatOnlyLooksUp_isReplayed(Table table) {
        Hall hall = new Hall();
        hall.open(table);
        hall.seatAll(Way.VALUES);
        hall.seatOne("ann");

        assertThat(afterCrash().plan()).isEqualTo(hall.plan());
        assertThat(RUNS.get()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void tableAsAnArgument_isTreatedLikeATableOfTheState(Given given) {
        Hall hall = new Hall();
        List<String> names =
                IntStream.range(0, 200).mapToObj(Integer::toHexString).toList();
        hall.call(
                switch (given) {
                    case IMMUTABLE_PAIR -> Set.of("ann", "bob");
                    case IMMUTABLE -> Set.copyOf(names);
                    case LARGE -> names.stream().collect(toSet());
                    case CONCURRENT -> concurrent(names);
                });

        assertThat(afterCrash().called).isEqualTo(hall.called);
        assertThat(RUNS.get()).isZero();
    }

    private static Set<String> concurrent(List<String> names) {
        Set<String> set = ConcurrentHashMap.newKeySet();
        set.addAll(names);
        return set;
    }

    @Test
    void setCreatedByTheCall_isTreatedLikeATableOfTheState() {
        for (int how = 0; how < 2; how++) {
            Hall hall = afterCrash();
            hall.callDays(how);

            assertThat(afterCrash().called).isEqualTo(hall.called);
            assertThat(RUNS.get()).isZero();
        }
    }

    @Test
    void callWithinAnotherMethodOfTheObject_isSavedAsValues() {
        Hall hall = new Hall();
        hall.open(Table.BY_IDENTITY);
        hall.begin();

        assertThat(afterCrash().plan()).isEqualTo(hall.plan());
        assertThat(RUNS.get()).isZero();
        assertThat(world.events(RecoveryEvent.Done.class)).hasSize(1);
    }

    @Test
    void callThatMustBeReplayed_isReported() {
        Hall hall = new Hall();
        hall.open(Table.LARGE);
        new Usher().round(hall);

        assertThat(afterCrash().seats).isEqualTo(300);
        assertThat(world.events(RecoveryEvent.Uncompared.class))
                .extracting(RecoveryEvent.Uncompared::method)
                .contains("Hall.seatAll(Way)");
    }

    @AfterEach
    void end() {
        world.close();
    }

    private Hall afterCrash() {
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        world = new World(disk);
        RUNS.set(0);
        return new Hall();
    }
}
