package dev.reknit.runtime.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.quorum.QuorumSchedule.Defect;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the quorum protocol in a simulation. A schedule is one simulated run, which its seed determines. No schedule may
 * give a lease two holders or lose a value, unless a defect is seeded to show that the checks detect it.
 */
@Tag("integration")
class QuorumSimulationTest {
    private static final int SCHEDULES = Boolean.getBoolean("reknit.slow") ? 25_000 : 300;
    private static final long FIRST_SEED = Long.getLong("reknit.seed", 1);

    @Test
    void anySchedule_hasOneHolderAndLosesNoValue() {
        Map<String, Long> counts = new TreeMap<>();
        List<String> wrong = new ArrayList<>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SCHEDULES; seed++) {
            QuorumSchedule schedule = new QuorumSchedule(seed, Defect.NONE).run();
            if (!schedule.violations.isEmpty()) {
                wrong.add("seed " + seed + ": " + schedule.violations);
            }
            schedule.counts.forEach((what, count) -> counts.merge(what, count, Long::sum));
            counts.merge("messages", schedule.world.messages, Long::sum);
        }
        System.out.println(SCHEDULES + " schedules, " + wrong.size() + " wrong: " + counts);
        assertThat(wrong).isEmpty();
        for (String each : List.of("values", "leases", "wipes", "changes of members")) {
            assertThat(counts.get(each)).as(each).isGreaterThan(SCHEDULES / 2);
        }
    }

    @Test
    void changeWhoseCompletionIsMissedAtFirst_needsNoFormerMemberAfterwards() {
        SimulatedWorld world = new SimulatedWorld(1);
        Set<String> missed = new HashSet<>();
        Network lossy = (place, request, replies) -> {
            if (request.membership().epoch() < 3 || !missed.add(place)) {
                world.send(place, request, replies);
            }
        };
        Rounds rounds = new Rounds(lossy, world, world, world.random, 400 * SimulatedWorld.MS);
        List<String> first = List.of("a", "b", "c");
        Reconfiguration operator = new Reconfiguration(rounds, new Proposer(rounds, first, Membership::isMajority));
        var changed = operator.found(first).thenCompose(founded -> operator.change(List.of("d"), List.of("a")));
        world.run();
        assertThat(changed).isCompleted();
        world.store("a").cells.clear();
        world.store("c").cells.clear();
        var read = new Proposer(rounds, first, Membership::isMajority).change("x", Proposer.Change.NONE);
        world.run();
        assertThat(read).isCompleted();
    }

    @Test
    void sameSeed_givesTheSameSchedule() {
        QuorumSchedule one = new QuorumSchedule(7, Defect.NONE).run();
        QuorumSchedule other = new QuorumSchedule(7, Defect.NONE).run();
        assertThat(one.world.random.nextLong()).isEqualTo(other.world.random.nextLong());
    }

    @ParameterizedTest
    @CsvSource({
        "QUORUMS_DO_NOT_MEET, two holders",
        "QUORUMS_DO_NOT_MEET, lost value",
        "NO_JOINT_MAJORITY, lost value",
        "WIPED_MEMBER_COUNTS, lost value"
    })
    void seededDefect_isDetected(Defect defect, String violation) {
        var seed = IntStream.range(0, 3_000)
                .filter(each ->
                        new QuorumSchedule(each, defect).run().violations.contains(violation))
                .findFirst();
        assertThat(seed).isPresent();
        System.out.println(defect + ": " + violation + " with seed " + seed.getAsInt());
    }
}
