package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Recovery orders strings with a comparator that reads another part of the state. */
class ComparatorsOfStateTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSYNCED_KEPT = 0;

    /** Enough players that their map is saved by key instead of whole. */
    private static final int PLAYERS = 40;

    private final SimulatedDisk disk = new SimulatedDisk();

    static final class Player {
        private final long score;

        Player(long score) {
            this.score = score;
        }
    }

    /** Its sorted collections read {@code players}; one is declared before that field, and the others after it. */
    @Checkpointed(name = "league")
    static final class League {
        private final Set<String> before = new TreeSet<>(Comparator.comparingLong(this::score));
        private final Map<String, Player> players = new HashMap<>();
        private final Map<String, Long> after = new TreeMap<>(Comparator.comparingLong(this::score));
        private final Set<String> concurrent = new ConcurrentSkipListSet<>(Comparator.comparingLong(this::score));
        private final Queue<String> queue = new PriorityQueue<>(Comparator.comparingLong(this::score));
        private final Multiset<String> library = TreeMultiset.create(Comparator.comparingLong(this::score));

        private long score(String name) {
            return Objects.requireNonNull(players.get(name)).score;
        }

        @Journaled
        void put(String name, long score) {
            if (players.containsKey(name)) {
                before.remove(name);
                after.remove(name);
                concurrent.remove(name);
                queue.remove(name);
                library.remove(name);
            }
            players.put(name, new Player(score));
            before.add(name);
            after.put(name, score);
            concurrent.add(name);
            queue.add(name);
            library.add(name);
        }

        List<List<String>> orders() {
            return List.of(
                    List.copyOf(before),
                    List.copyOf(after.keySet()),
                    List.copyOf(concurrent),
                    List.copyOf(queue),
                    List.copyOf(library));
        }
    }

    static LongStream seeds() {
        return LongStream.range(0, 12);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("integration")
    void scoresThatChangeAfterACheckpoint_decideTheRecoveredOrder(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        World world = new World(disk);
        League league = new League();
        for (int i = 0; i < PLAYERS; i++) {
            league.put("p" + i, random.nextLong());
        }
        for (int i = 0; i < 6; i++) {
            if (random.nextInt(3) == 0) {
                Checkpoints.checkpoint(league);
            }
            league.put("p" + random.nextInt(PLAYERS + 10), random.nextLong());
        }
        List<List<String>> expected = league.orders();
        world.crash(disk, NOTHING_UNSYNCED_KEPT);

        try (World ignored = new World(disk)) {
            assertThat(new League().orders()).isEqualTo(expected);
        }
    }
}
