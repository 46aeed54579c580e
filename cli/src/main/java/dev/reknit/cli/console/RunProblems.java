package dev.reknit.cli.console;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Activity;
import dev.reknit.workflow.internal.store.RunReader.Query;
import dev.reknit.workflow.internal.store.RunReader.Run;
import dev.reknit.workflow.internal.store.RunReader.Summary;
import dev.reknit.workflow.internal.store.RunStore.Count;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the runs that need attention, and groups them by workflow, step and exception for the overview. */
final class RunProblems {
    /** The number of runs that are read in each state. */
    private static final int SAMPLE = 200;

    private static final int MAX_EXECUTING = 2_000;

    /** The number of lines for one workflow and kind of problem. */
    private static final int MAX_GROUPS = 6;

    private static final long RECENT_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final long HANGING_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long HANDOVER_MILLIS = TimeUnit.SECONDS.toMillis(5);

    /**
     * One line of the overview.
     *
     * @param link the parameters with which the workflow page shows its runs
     */
    record Problem(boolean isError, String title, String detail, Map<String, String> link) {}

    /** Remembers which failed runs were compensated, since only their records show that. Not thread-safe. */
    static final class Compensated {
        private final Map<Run, Boolean> known = new HashMap<>();

        private boolean test(RunReader runs, Run run) {
            if (known.size() > 10 * MAX_EXECUTING) {
                known.clear();
            }
            return known.computeIfAbsent(run, _ -> {
                RunReader.History history = runs.find(run.name(), run.key());
                return history != null
                        && history.records().stream()
                                .anyMatch(each -> each.kind().equals("UNDO"));
            });
        }
    }

    private final RunReader runs;
    private final Compensated compensated;
    private final String store;
    private final long now = System.currentTimeMillis();
    private final List<Problem> found = new ArrayList<>();

    private RunProblems(RunReader runs, String store, Compensated compensated) {
        this.runs = runs;
        this.compensated = compensated;
        this.store = store;
    }

    static List<Problem> of(RunReader runs, String store, Compensated compensated) {
        RunProblems problems = new RunProblems(runs, store, compensated);
        problems.find();
        return problems.found;
    }

    static boolean hangs(Summary run) {
        return run.stepSince() > 0 && System.currentTimeMillis() - run.stepSince() > HANGING_MILLIS;
    }

    private void find() {
        List<Count> counts = runs.counts();
        for (RunState state :
                counts.stream().map(Count::state).distinct().sorted().toList()) {
            switch (state) {
                case BLOCKED -> add(true, sample(state, 0, SAMPLE), each -> true, "is blocked", "are blocked");
                case FAILED -> addFailed();
                case WAITING -> addRetrying(sample(state, 0, SAMPLE));
                case RUNNING, UNDOING -> addExecuting(sample(state, 0, MAX_EXECUTING));
                case DONE, CANCELLED -> {}
            }
        }
        if (runs.isPaused()) {
            found.add(new Problem(false, "Workflows are paused", "No run resumes.", Map.of("store", store)));
        } else {
            counts.forEach(this::addIfOverdue);
        }
    }

    /** The newest runs of a state, and whether there are more. */
    private record Sample(Query query, List<Summary> runs, boolean isPartial) {}

    private Sample sample(RunState state, long since, int limit) {
        Query query = new Query("", state, "", since, state == RunState.WAITING, true, null);
        List<Summary> newest = runs.search(query, limit);
        return new Sample(query, newest, newest.size() == limit);
    }

    /** A run that was compensated has ended in a consistent state, and needs no operator. */
    private void addFailed() {
        Predicate<Summary> isLeftOver = each -> !compensated.test(runs, each.run());
        Sample sample = sample(RunState.FAILED, now - RECENT_MILLIS, SAMPLE);
        if (sample.isPartial && !sample.runs.stream().allMatch(isLeftOver)) {
            sample = sample(RunState.FAILED, now - RECENT_MILLIS, MAX_EXECUTING);
        }
        add(true, sample, isLeftOver, "has failed in the last hour", "have failed in the last hour");
        if (sample.isPartial && sample.runs.stream().noneMatch(isLeftOver)) {
            found.add(new Problem(
                    false,
                    "Over " + MAX_EXECUTING + " runs have failed in the last hour",
                    "The newest were compensated. The others are not checked.",
                    Map.of("store", store, "state", "FAILED", "hours", "1")));
        }
    }

    private void addRetrying(Sample sample) {
        add(
                false,
                sample,
                each -> each.activity() == Activity.RETRYING,
                "is retrying a failed step",
                "are retrying a failed step");
    }

    private void addExecuting(Sample sample) {
        addRetrying(sample);
        add(
                false,
                sample,
                RunProblems::hangs,
                "has been in one step for over a minute",
                "have been in one step for over a minute");
        add(
                false,
                sample,
                each -> each.activity() == Activity.STRANDED && now - each.changed() > HANDOVER_MILLIS,
                "has no live owner",
                "have no live owner");
    }

    private void add(boolean isError, Sample sample, Predicate<Summary> condition, String ofOne, String ofMany) {
        for (List<Summary> group : groups(sample.runs.stream().filter(condition).toList())) {
            Summary example = group.get(0);
            Run newest = example.run();
            String detail =
                    (newest.state() == RunState.FAILED && !example.step().isEmpty()
                                    ? "in " + example.step() + ": "
                                    : "")
                            + ConsoleRuns.detail(example);
            boolean isMixed = group.stream().map(RunProblems::cause).distinct().count() > 1;
            if (group.size() == 1) {
                String title = "Run " + newest.key() + " of " + newest.name() + " " + ofOne;
                found.add(new Problem(
                        isError, title, detail, Map.of("store", store, "name", newest.name(), "key", newest.key())));
            } else {
                String title = (sample.isPartial ? "At least " : "") + group.size() + " runs of " + newest.name() + " "
                        + ofMany;
                String state =
                        sample.query.retrying() ? "RETRYING" : newest.state().name();
                String hours = sample.query.since() > 0 ? "1" : "";
                found.add(new Problem(
                        isError,
                        title,
                        (isMixed ? "For various reasons, such as " : "For example ") + newest.key() + ": " + detail,
                        Map.of("store", store, "workflow", newest.name(), "state", state, "hours", hours)));
            }
        }
    }

    /** Groups runs by their cause, the largest groups of each workflow first. Its smallest groups become one. */
    private static List<List<Summary>> groups(List<Summary> runs) {
        List<List<Summary>> all = new ArrayList<>();
        for (List<Summary> ofWorkflow : groupBy(runs, each -> each.run().name())) {
            List<List<Summary>> groups = new ArrayList<>();
            groupBy(ofWorkflow, RunProblems::cause).forEach(each -> groups.addAll(byRecurringMessage(each)));
            groups.sort(Comparator.comparingInt(each -> -each.size()));
            int separate = groups.size() <= MAX_GROUPS ? groups.size() : MAX_GROUPS - 1;
            all.addAll(groups.subList(0, separate));
            if (separate < groups.size()) {
                all.add(groups.stream().skip(separate).flatMap(List::stream).toList());
            }
        }
        return all;
    }

    private static List<List<Summary>> groupBy(List<Summary> runs, Function<Summary, Object> key) {
        return new ArrayList<>(runs.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    /** Returns the step and the class of the exception, and why a run is blocked unless a child is the cause. */
    private static List<String> cause(Summary summary) {
        Run run = summary.run();
        boolean needsReason = run.state() == RunState.BLOCKED && summary.step().isEmpty();
        return List.of(summary.step(), needsReason ? run.reason() : "", summary.error());
    }

    /**
     * Gives each message that several runs share a group of its own, because one general class, such as
     * {@code IllegalStateException}, may stand for unrelated problems. The other runs stay together.
     */
    private static List<List<Summary>> byRecurringMessage(List<Summary> runs) {
        Map<String, Long> counts =
                runs.stream().collect(Collectors.groupingBy(RunProblems::wording, Collectors.counting()));
        return groupBy(runs, each -> Optional.of(wording(each)).filter(text -> counts.getOrDefault(text, 0L) > 1));
    }

    /** Returns the message of a run without its key. */
    private static String wording(Summary summary) {
        return summary.message()
                .replaceAll("(?<![\\p{L}\\d])" + Pattern.quote(summary.run().key()) + "(?![\\p{L}\\d])", "");
    }

    private void addIfOverdue(Count count) {
        if (count.state() == RunState.WAITING && now - count.oldestDue() > HANGING_MILLIS) {
            found.add(new Problem(
                    false,
                    "Runs of " + count.name() + ", version " + count.version() + ", are overdue",
                    "The oldest became due " + ConsoleRuns.relative(count.oldestDue())
                            + ". No process serves this version, or it has a backlog.",
                    Map.of("store", store, "workflow", count.name(), "state", "WAITING")));
        }
    }
}
