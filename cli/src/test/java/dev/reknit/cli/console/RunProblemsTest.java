package dev.reknit.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.RunReader;
import dev.reknit.workflow.internal.RunReader.Activity;
import dev.reknit.workflow.internal.RunReader.Run;
import dev.reknit.workflow.internal.RunReader.Summary;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The problems that take minutes to arise. */
class RunProblemsTest {
    private final long now = System.currentTimeMillis();
    private final long longAgo = now - Duration.ofHours(3).toMillis();

    private record Given(List<Summary> runs) implements RunReader {
        @Override
        public List<Run> list(String name, RunState state, String afterName, String afterKey, int limit) {
            return afterName.isEmpty() ? runs.stream().map(Summary::run).toList() : List.of();
        }

        @Override
        public List<Summary> search(Query query, int limit) {
            return runs.stream().filter(query::matches).toList();
        }

        @Override
        public History find(String name, String key) {
            return null;
        }

        @Override
        public boolean isPaused() {
            return false;
        }
    }

    private static Summary run(String key, RunState state, Activity activity, long time, String step, String owner) {
        Run run = new Run("order", key, 1, state, time, time, false, "");
        return new Summary(run, activity, time, step, step.isEmpty() ? 0 : time, 0, "", "", owner);
    }

    @Test
    void hangingStrandedAndOverdueRuns_areReported_butNoOldFailureOrBriefStep() {
        long soon = now + Duration.ofHours(1).toMillis(); // However slow this test is, the step has only just begun.
        List<RunProblems.Problem> problems = RunProblems.of(
                new Given(List.of(
                        run("hangs", RunState.RUNNING, Activity.EXECUTING, longAgo, "charge", "process 7 on web-2"),
                        run("brief", RunState.RUNNING, Activity.EXECUTING, soon, "charge", "process 7 on web-2"),
                        run("orphan", RunState.RUNNING, Activity.STRANDED, longAgo, "", ""),
                        run("queued", RunState.WAITING, Activity.QUEUED, longAgo, "", ""),
                        run("old", RunState.FAILED, Activity.NONE, longAgo, "", ""))),
                "default");

        assertThat(problems)
                .map(RunProblems.Problem::title)
                .containsExactly(
                        "Run hangs of order has been in one step for over a minute",
                        "Run orphan of order has no live owner",
                        "Runs of order, version 1, are overdue");
        assertThat(problems.get(0).detail()).isEqualTo("in charge since 3 h ago; in process 7 on web-2");
    }
}
