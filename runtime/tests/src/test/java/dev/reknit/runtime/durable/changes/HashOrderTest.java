package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A replayed call sees the same iteration order of a hash table as the original; otherwise a divergence is reported.
 */
class HashOrderTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private static final int HISTORIES = Boolean.getBoolean("reknit.slow") ? 50 : 20;
    private static final long FIRST_SEED = Long.getLong("reknit.seed", 1);
    private static final int KEYS = 96;

    /** The index of the concurrent map in {@code Bill.kinds}. */
    private static final int CONCURRENT = 3;

    /** Makes a replay give the same values to other keys, as another iteration order would. */
    private static final AtomicBoolean BACKWARDS = new AtomicBoolean();

    @Checkpointed(name = "club", journal = JournalMode.CALLS, onDivergence = OnDivergence.LOG)
    static final class Club {
        private final Map<Integer, Integer> fixedMap = new HashMap<>();
        private final Map<Integer, Integer> fixedCopy = new HashMap<>();
        private final Set<Integer> fixedSet = new HashSet<>();
        private Map<Integer, Integer> map = new HashMap<>();
        private Set<Integer> set = new HashSet<>();
        private final List<String> rolls = new ArrayList<>();

        @Journaled
        void change(List<Integer> leaving, List<Integer> joining, boolean fails) {
            apply(leaving, joining, fails);
        }

        @Atomic
        void changeAtomically(List<Integer> leaving, List<Integer> joining, boolean fails) {
            apply(leaving, joining, fails);
        }

        private void apply(List<Integer> leaving, List<Integer> joining, boolean fails) {
            for (Integer each : leaving) {
                fixedMap.remove(each);
                fixedCopy.remove(each);
                fixedSet.remove(each);
                map.remove(each);
                set.remove(each);
            }
            Map<Integer, Integer> all = new LinkedHashMap<>();
            for (Integer each : joining) {
                all.put(each, each);
                fixedMap.merge(each, 1, Integer::sum);
                fixedSet.add(each);
                set.add(each);
            }
            fixedCopy.putAll(all);
            map.putAll(all);
            if (fails) {
                throw new IllegalStateException("refused");
            }
        }

        /** Writes the iteration order of all tables into the state. */
        @Journaled
        void callTheRoll() {
            rolls.add(fixedMap.keySet() + " " + fixedCopy.keySet() + " " + fixedSet + " " + map.keySet() + " " + set);
        }
    }

    @Test
    void tablesThatGrewShrankAndRolledBack_recoverTheirOrder() {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
            Random random = new Random(seed);
            SimulatedDisk disk = new SimulatedDisk();
            List<String> acknowledged = List.of();
            for (int life = 0; life < 3; life++) {
                World world = new World(disk);
                Club club = new Club();
                assertThat(club.rolls).as("-Dreknit.seed=%s", seed).isEqualTo(acknowledged);
                for (int steps = random.nextInt(8); steps >= 0; steps--) {
                    step(club, random);
                }
                club.callTheRoll();
                acknowledged = List.copyOf(club.rolls);
                world.crash(disk, NOTHING_UNSAFE_KEPT);
            }
        }
    }

    private static void step(Club club, Random random) {
        List<Integer> leaving = new ArrayList<>(club.set);
        Collections.shuffle(leaving, random);
        List<Integer> leave = List.copyOf(leaving.subList(0, random.nextInt(leaving.size() + 1)));
        List<Integer> join = random.ints(random.nextBoolean() ? 2 : random.nextInt(30), 0, KEYS)
                .map(key -> key * 37)
                .boxed()
                .toList();
        switch (random.nextInt(8)) {
            case 0 -> Checkpoints.checkpoint(club);
            case 1 -> club.callTheRoll();
            case 2 -> assertThatThrownBy(() -> club.change(leave, join, true)).hasMessage("refused");
            case 3 ->
                assertThatThrownBy(() -> club.changeAtomically(leave, join, true))
                        .hasMessage("refused");
            case 4 -> club.changeAtomically(leave, join, false);
            case 5 -> club.apply(leave, join, false);
            default -> club.change(leave, join, false);
        }
    }

    @Checkpointed(name = "bill", journal = JournalMode.CALLS, onDivergence = OnDivergence.LOG)
    static final class Bill {
        private final List<Map<String, Long>> kinds = new ArrayList<>();

        Bill() {
            kinds.add(new HashMap<>());
            kinds.add(new LinkedHashMap<>());
            kinds.add(new TreeMap<>());
            kinds.add(new ConcurrentHashMap<>());
            for (Map<String, Long> each : kinds) {
                each.put("ann", 0L);
                each.put("bob", 0L);
            }
        }

        /** The first one pays the odd cent. */
        @Journaled
        void split(int kind, String way) {
            Map<String, Long> owes = kinds.get(kind);
            String first = BACKWARDS.get() ? "bob" : "ann";
            for (String name : List.of("ann", "bob")) {
                long cents = name.equals(first) ? 51 : 50;
                switch (way) {
                    case "put" -> owes.put(name, cents);
                    case "replace" -> owes.replace(name, cents);
                    case "merge" -> owes.merge(name, cents, Long::sum);
                    case "compute" -> owes.compute(name, (same, old) -> cents);
                    default ->
                        owes.entrySet().stream()
                                .filter(each -> each.getKey().equals(name))
                                .forEach(each -> each.setValue(cents));
                }
            }
        }
    }

    /** A call that iterates over a concurrent map is not replayed. */
    static Stream<Arguments> kindsAndWays() {
        return IntStream.range(0, 4)
                .boxed()
                .flatMap(kind -> Stream.of("put", "replace", "merge", "compute", "entry")
                        .filter(way -> kind != CONCURRENT || !way.equals("entry"))
                        .map(way -> Arguments.of(kind, way)));
    }

    @ParameterizedTest
    @MethodSource("kindsAndWays")
    void sameValuesForOtherKeys_areReportedAsDivergence(int kind, String way) {
        SimulatedDisk disk = new SimulatedDisk();
        BACKWARDS.set(false);
        World world = new World(disk);
        new Bill().split(kind, way);
        world.crash(disk, NOTHING_UNSAFE_KEPT);

        assertThat(World.diverging(disk, Bill::new)).isEmpty();
        BACKWARDS.set(true);
        assertThat(World.diverging(disk, Bill::new)).containsExactly("Bill.split(int,String)");
    }
}
