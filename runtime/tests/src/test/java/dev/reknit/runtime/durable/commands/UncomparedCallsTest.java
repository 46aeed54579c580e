package dev.reknit.runtime.durable.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.net.URI;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Recovery replays a call that was logged as a command, and compares a hash of its effects with the one in the journal.
 * That hash does not cover every write. If a call makes a write that cannot be compared, recovery must report the call
 * as <i>uncompared</i>, since it might have diverged unnoticed.
 *
 * <p>Each call writes an external value, which is 100 before the crash. A replay that reads 100 repeats the call
 * exactly, and one that reads 101 diverges.
 */
class UncomparedCallsTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    /** The external value, which the journal does not record. */
    private static final ThreadLocal<Integer> READING = new ThreadLocal<>();

    private final SimulatedDisk disk = new SimulatedDisk();

    /** The writes that the hash does not fully cover. */
    enum Hidden {
        AMONG_MANY,
        BESIDE_ANOTHER_THREAD,
        VECTOR,
        HASHTABLE,
        BIT_SET,
        REMOVED_FROM_A_CONCURRENT_MAP,
        REMOVED_BY_A_RECORD,
        SORTED,
        ARRAY_OF_AN_EARLIER_CALL,
        BUILDER_OF_AN_EARLIER_CALL,
        LONG_ARRAY,
        NEW_ARRAY_OF_TEXTS,
        NEW_BUILDER,
        NEW_URI,
        LONG_LIST_OF_A_STREAM,
        LONG_LIST_OF,
        MAP_OF_A_STREAM,
        REMOVED_BESIDE_A_COPY,
        FOUR_OBJECTS_DEEP
    }

    /** The writes that the hash covers. */
    enum Seen {
        FIELD,
        NEW_OBJECT,
        RECORD,
        THE_NUMBER_ONE,
        ELEMENT,
        ENTRY,
        ADDED,
        REMOVED,
        NEW_LIST,
        BYTES,
        BESIDE_A_MESSAGE,
        BESIDE_OLD_OBJECTS
    }

    record Sample(DayOfWeek day, int value) {}

    static final class Link {
        private int value;
        private @Nullable Link next;

        Link(int value, @Nullable Link next) {
            this.value = value;
            this.next = next;
        }

        @Override
        public String toString() {
            return value + " " + next;
        }
    }

    /** A separate object, because a call copies whatever its own object refers to directly. */
    @SuppressWarnings("JdkObsolete") // The subject of the test.
    static final class Copied {
        private final Vector<Integer> vector = new Vector<>();
        private final Hashtable<String, Integer> table = new Hashtable<>();
        // A collector whose result goes directly into a field would create a tracked map.
        private final Map<String, Integer> collected = Objects.requireNonNull(
                Stream.of("a100", "a101").collect(Collectors.toMap(each -> each, String::length)));
        private @Nullable StringBuilder text;
    }

    @Checkpointed(name = "gauge", journal = JournalMode.CALLS, onDivergence = OnDivergence.LOG)
    static final class Gauge {
        @Key
        private final String name;

        private final Copied copied = new Copied();
        private final List<Integer> values = new ArrayList<>(List.of(100, 101));
        private final Map<Integer, Object> entries = new HashMap<>();
        private final Map<Integer, String> shared = new ConcurrentHashMap<>(Map.of(100, "a", 101, "a"));
        private final Set<Sample> samples =
                new HashSet<>(List.of(new Sample(DayOfWeek.MONDAY, 100), new Sample(DayOfWeek.MONDAY, 101)));
        private final BitSet bits = new BitSet();
        private final Link chain = new Link(1, new Link(2, new Link(3, new Link(4, null))));
        private final int[] many = new int[5_000];
        private int[] few = new int[2];
        private int value;
        private @Nullable Object any;

        Gauge(String name) {
            this.name = name;
        }

        @Journaled
        void renew() {
            few = new int[2];
        }

        @Journaled
        void open() {
            copied.text = new StringBuilder();
        }

        @Journaled
        void hide(Hidden place) {
            int now = READING.get();
            switch (place) {
                case AMONG_MANY -> IntStream.range(0, 10_001).forEach(each -> values.add(now));
                case BESIDE_ANOTHER_THREAD -> {
                    CompletableFuture.runAsync(() -> chain.value = 7, task -> new Thread(task).start())
                            .join();
                    value = now;
                }
                case VECTOR -> copied.vector.add(now);
                case HASHTABLE -> copied.table.put("a", now);
                case BIT_SET -> bits.set(3, now == 100);
                case REMOVED_FROM_A_CONCURRENT_MAP -> shared.remove(now);
                case REMOVED_BY_A_RECORD -> samples.remove(new Sample(DayOfWeek.MONDAY, now));
                case SORTED -> values.sort(now == 100 ? Comparator.naturalOrder() : Comparator.reverseOrder());
                case ARRAY_OF_AN_EARLIER_CALL -> few[1] = now;
                case BUILDER_OF_AN_EARLIER_CALL ->
                    Objects.requireNonNull(copied.text).append(now);
                case LONG_ARRAY -> Arrays.fill(many, now);
                case NEW_ARRAY_OF_TEXTS -> any = (now + " mm").split(" ", -1);
                case NEW_BUILDER -> any = new StringBuilder().append(now);
                case NEW_URI -> entries.put(2, URI.create("gauge:" + now));
                case LONG_LIST_OF_A_STREAM ->
                    any = Stream.generate(() -> now).limit(257).collect(Collectors.toList());
                case LONG_LIST_OF -> any = Stream.generate(() -> now).limit(33).toList();
                case MAP_OF_A_STREAM -> copied.collected.remove("a" + now);
                case REMOVED_BESIDE_A_COPY -> values.remove(now - 100 + copied.vector.size());
                case FOUR_OBJECTS_DEEP -> any = new Link(0, new Link(0, new Link(0, new Link(now, null))));
            }
        }

        @Journaled
        void write(Seen place) {
            int now = READING.get();
            switch (place) {
                case FIELD -> value = now;
                case NEW_OBJECT -> entries.put(2, new Link(now, null));
                case RECORD -> any = new Sample(DayOfWeek.MONDAY, now);
                case THE_NUMBER_ONE -> entries.put(1, now);
                case ELEMENT -> few[1] = now;
                case ENTRY -> entries.put(now, "mm");
                case ADDED -> values.add(now);
                case REMOVED -> values.remove(now - 100);
                case NEW_LIST -> any = new ArrayList<>(List.of(now));
                case BYTES -> any = new byte[] {(byte) now};
                case BESIDE_A_MESSAGE -> any = String.format("%s has %s", name, now);
                case BESIDE_OLD_OBJECTS -> any = new Link(now, chain);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void writeThatTheHashDoesNotCover_isReportedAsUncompared(Hidden place) {
        crashAfter(gauge -> {
            gauge.renew();
            gauge.open();
            gauge.hide(place);
        });

        assertThat(divergedAt(100)).isEmpty();
        assertThat(uncomparedAt(101)).contains("Gauge.hide(Hidden)");
    }

    @ParameterizedTest
    @EnumSource
    void writeThatTheHashCovers_isReportedOnlyIfTheReplayDiverges(Seen place) {
        crashAfter(gauge -> gauge.write(place));

        assertThat(uncomparedAt(100)).isEmpty();
        assertThat(divergedAt(101)).containsExactly("Gauge.write(Seen)");
    }

    @Test
    void uncomparedMethod_isReportedOnceForAllCallsAndObjects() {
        crashAfter(gauge -> {
            gauge.hide(Hidden.VECTOR);
            gauge.hide(Hidden.BIT_SET);
            new Gauge("b").hide(Hidden.VECTOR);
        });

        assertThat(uncomparedAt(100)).containsExactly("Gauge.hide(Hidden)");
    }

    /** Recovers with the given external value, and returns the methods whose replay diverged. */
    private List<String> divergedAt(int reading) {
        READING.set(reading);
        return World.diverging(disk, () -> new Gauge("a"));
    }

    private void crashAfter(Consumer<Gauge> calls) {
        World world = new World(disk);
        READING.set(100);
        calls.accept(new Gauge("a"));
        world.crash(disk, NOTHING_UNSAFE_KEPT);
    }

    /** Recovers with the given external value, and returns the methods that were reported as uncompared. */
    private List<String> uncomparedAt(int reading) {
        READING.set(reading);
        World world = new World(disk);
        List<Gauge> unused = List.of(new Gauge("a"), new Gauge("b"));
        List<String> methods = world.events(RecoveryEvent.Uncompared.class).stream()
                .map(RecoveryEvent.Uncompared::method)
                .toList();
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        return methods;
    }
}
