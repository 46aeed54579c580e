package dev.reknit.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Activity;
import dev.reknit.workflow.internal.store.RunReader.Run;
import dev.reknit.workflow.internal.store.RunReader.Summary;
import dev.reknit.workflow.internal.store.RunStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The console reports workflow runs that hang, have no owner or are overdue, and groups failed runs by their cause. The
 * runs are made up, since these problems take minutes to arise.
 */
class RunProblemsTest {
    private final long now = System.currentTimeMillis();
    private final long longAgo = now - Duration.ofHours(3).toMillis();

    private record Given(List<Summary> runs) implements RunReader {
        @Override
        public List<RunStore.Count> counts() {
            return RunViews.count(RunViews.all(this));
        }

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
        public Report report(String name, String key) {
            return null;
        }

        @Override
        public List<Unread> unread(String name, String key) {
            return List.of();
        }

        @Override
        public List<RunStore.Address> recipients() {
            return List.of();
        }

        @Override
        public List<Pending> pending(String name, String key, boolean withPayloads) {
            return List.of();
        }

        @Override
        public List<Recorded> values(String name, String key) {
            return List.of();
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
                "default",
                new RunProblems.Compensated());

        assertThat(problems)
                .map(RunProblems.Problem::title)
                .containsExactly(
                        "Run hangs of order has been in one step for over a minute",
                        "Run orphan of order has no live owner",
                        "Runs of order, version 1, are overdue");
        assertThat(problems.get(0).detail()).isEqualTo("in charge since 3 h ago; in process 7 on web-2");
    }

    @Test
    void counts_followTheTenantFilter() {
        List<Summary> runs = Stream.of("ann", "ann", "bob")
                .map(tenant -> new Run("order", tenant, 1, RunState.DONE, now, now, false, "", tenant))
                .map(run -> new Summary(run, Activity.NONE, now, "", 0, 0, "", "", ""))
                .toList();

        assertThat(ConsoleRuns.page(new Given(runs), new dev.reknit.console.Query(Map.of("tenant", "ann")), ""))
                .containsEntry("counts", List.of(new RunStore.Count("order", 1, RunState.DONE, 2, now)));
    }

    private Summary failed(String key, String step, String message) {
        Run run = new Run("order", key, 1, RunState.FAILED, now, now, false, "java.lang.IllegalStateException");
        return new Summary(run, Activity.NONE, now, step, 0, 0, run.reason(), message, "");
    }

    @Test
    void failuresOfOneClass_areGroupedByStepAndMessage() {
        List<Summary> runs = new ArrayList<>();
        IntStream.range(0, 4).forEach(i -> runs.add(failed("b" + i, "book", "ledger database is read-only")));
        IntStream.range(0, 5).forEach(i -> runs.add(failed("c" + i, "charge", "card declined for c" + i)));
        IntStream.range(0, 2).forEach(i -> runs.add(failed("d" + i, "charge", "ledger database is read-only")));

        assertThat(RunProblems.of(new Given(runs), "default", new RunProblems.Compensated()))
                .map(each ->
                        each.title().charAt(0) + " " + each.detail().replace("java.lang.IllegalStateException: ", ""))
                .containsExactly(
                        "5 For example c0: in charge: card declined for c0",
                        "4 For example b0: in book: ledger database is read-only",
                        "2 For example d0: in charge: ledger database is read-only");
    }

    @Test
    void messagesThatDifferInAnAmountOrInEachRun_areOneProblem() {
        List<Summary> runs = new ArrayList<>();
        IntStream.range(0, 50).forEach(i -> runs.add(failed("k" + i, "charge", "declined " + i + ".50")));
        List.of("ann", "bob", "eve").forEach(name -> runs.add(failed("m" + name, "mail", name + " is unknown")));

        assertThat(RunProblems.of(new Given(runs), "default", new RunProblems.Compensated()))
                .map(each -> each.title().split(" ")[0])
                .containsExactly("50", "3");
    }

    @Test
    void recurringMessagesThatDifferInANumber_areSeparateProblems() {
        List<Summary> runs = IntStream.range(0, 50)
                .mapToObj(i -> failed("k" + i, "charge", i < 47 ? "HTTP 503" : "HTTP 401"))
                .toList();

        assertThat(RunProblems.of(new Given(runs), "default", new RunProblems.Compensated()))
                .map(each -> each.title().split(" ")[0])
                .containsExactly("47", "3");
    }

    @Test
    void manyCauses_takeAFewLines() {
        List<Summary> runs = IntStream.range(0, 50)
                .mapToObj(i -> failed("k" + i, "step" + i, "request " + i))
                .toList();

        assertThat(RunProblems.of(new Given(runs), "default", new RunProblems.Compensated()))
                .hasSize(6)
                .last()
                .satisfies(rest -> {
                    assertThat(rest.title()).startsWith("45 runs of order");
                    assertThat(rest.detail()).startsWith("For various reasons");
                });
    }
}
