package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.AfterRecovery;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Recovery does not create the values that were removed from a map, or replaced in it. */
class RemovedValuesTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSYNCED_KEPT = 0;

    /** Enough crates that the map is saved by key instead of whole. */
    private static final int CRATES = 40;

    private static final List<Integer> RECOVERED = new CopyOnWriteArrayList<>();

    private final SimulatedDisk disk = new SimulatedDisk();

    enum Kind {
        HASH(HashMap::new),
        TREE(TreeMap::new),
        CONCURRENT(ConcurrentHashMap::new);

        @SuppressWarnings("ImmutableEnumChecker") // The suppliers are constructors.
        private final Supplier<Map<Integer, Crate>> map;

        Kind(Supplier<Map<Integer, Crate>> map) {
            this.map = map;
        }
    }

    enum Medium {
        JOURNAL,
        FILES
    }

    /** Like a library's collection, it is untracked, and cannot be read if it was saved in the middle of a change. */
    @SuppressWarnings("ArrayRecordComponent")
    record Range(int[] bounds) {
        Range {
            if (bounds[0] > bounds[1]) {
                throw new IllegalArgumentException("saved in the middle of a change");
            }
            bounds = bounds.clone();
        }
    }

    static final class Crate {
        private final int id;
        private final Range range = new Range(new int[] {1, 2});

        Crate(int id) {
            this.id = id;
        }

        @AfterRecovery
        void recovered() {
            RECOVERED.add(id);
        }
    }

    @Checkpointed(name = "yard")
    static final class Yard {
        private Map<Integer, Crate> crates = Map.of();

        @Journaled
        void fill(Kind kind) {
            crates = kind.map.get();
            for (int i = 0; i < CRATES; i++) {
                put(i, i);
            }
        }

        @Journaled
        void put(int key, int id) {
            crates.put(key, new Crate(id));
        }

        @Journaled
        Crate take(int key) {
            return Objects.requireNonNull(crates.remove(key));
        }

        @Journaled
        void sync() {}

        List<Integer> ids() {
            List<Integer> ids = new ArrayList<>();
            crates.values().forEach(each -> ids.add(each.id));
            return ids;
        }
    }

    static Stream<Arguments> cases() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Medium.values()).map(medium -> Arguments.of(kind, medium)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void removedValue_thatItsNewOwnerIsChanging_doesNotPreventRecovery(Kind kind, Medium medium) {
        assertRecovers(kind, medium, yard -> {
            Crate taken = yard.take(0);
            taken.range.bounds()[0] = 3; // The new owner has not set the upper bound yet.
            yard.put(1, 100);
            yard.sync();
        });
    }

    @ParameterizedTest
    @MethodSource("cases")
    void afterRecovery_runsOnlyForTheValuesThatAreStillThere(Kind kind, Medium medium) {
        assertRecovers(kind, medium, yard -> {
            yard.put(0, 100);
            yard.put(0, 101);
            yard.put(50, 102);
            Crate unused = yard.take(50);
            yard.put(2, 103);
            unused = yard.take(2);
            yard.put(2, 104);
            unused = yard.take(5);
        });
    }

    private void assertRecovers(Kind kind, Medium medium, Consumer<Yard> use) {
        World world = new World(disk);
        Yard yard = new Yard();
        yard.fill(kind);
        if (medium == Medium.FILES) {
            Checkpoints.checkpoint(yard);
        }
        use.accept(yard);
        if (medium == Medium.FILES) {
            Checkpoints.checkpoint(yard);
        }
        List<Integer> expected = yard.ids();
        world.crash(disk, NOTHING_UNSYNCED_KEPT);
        RECOVERED.clear();

        try (World ignored = new World(disk)) {
            assertThat(new Yard().ids()).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(RECOVERED).containsExactlyInAnyOrderElementsOf(expected);
        }
    }
}
