package dev.reknit.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.CheckpointStatus;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Reading is not a change, whichever parts it obtains, so it makes no checkpoint due. */
class ReadingTest {
    private static final int TIMES = 50;

    private final Program program = Version.OF_THIS_BUILD.woven().everyday();
    private final List<Integer> objects =
            IntStream.range(0, program.objects()).boxed().toList();

    private List<Step> steps(int times, Predicate<Program.Use> which) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            for (int object : objects) {
                List<Program.Use> uses = program.uses(object);
                for (int use = 0; use < uses.size(); use++) {
                    if (which.test(uses.get(use))) {
                        steps.add(new Step(0, object, use, i, i + 1));
                    }
                }
            }
        }
        return steps;
    }

    @Test
    void reading_isNotAChange() throws InterruptedException {
        Run run = new Run(program, new SimulatedDisk(), Run.SETTINGS);
        try (run) {
            run.start(objects);
            run.play(steps(2, Program.Use::isJournaled));
            objects.forEach(each -> Checkpoints.checkpoint(program.object(each)));
            List<Step> reads = steps(TIMES, use -> use.text().startsWith("var read"));
            assertThat(reads).hasSizeGreaterThan(5 * TIMES);
            run.play(reads);
            assertThat(objects)
                    .extracting(each -> Checkpoints.status(program.object(each)))
                    .extracting(CheckpointStatus::unsaved)
                    .containsOnly(0L);
            run.end();
        }
    }
}
