package dev.reknit.workflow.testing;

import dev.reknit.workflow.internal.store.Hooks;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Simulates crashes of a run within one JVM. Other runs are not affected, and fields keep their values. */
public final class WorkflowCrashes {
    private WorkflowCrashes() {}

    /**
     * Calls a workflow, crashes its run before and after each record, and resumes it each time. Every step therefore
     * executes twice, and the body is replayed from every point. The items of a map that run together may execute once.
     *
     * @param call calls one served workflow that has a key, with the same arguments each time
     * @return the result of the workflow
     * @throws Exception the exception of the workflow, or a {@code WorkflowException} if a replay blocks the run
     * @throws AssertionError if the call starts no run, or a different one each time
     */
    public static <T extends @Nullable Object> T atEachRecord(Callable<T> call) throws Exception {
        Schedule schedule = new Schedule();
        Hooks.LISTENERS.add(schedule);
        try {
            while (true) {
                try {
                    T result = call.call();
                    schedule.verify();
                    return result;
                } catch (Crash expected) {
                    // The next call resumes the run.
                }
            }
        } finally {
            Hooks.LISTENERS.remove(schedule);
        }
    }

    /** Crashes once at each point of the first run that the test's thread records. */
    private static final class Schedule implements Hooks.RecordListener {
        private final Thread test = Thread.currentThread();
        private final Set<Point> crashedAt = new HashSet<>();
        private List<String> run = List.of();

        private record Point(int index, boolean durable) {}

        @Override
        public synchronized void onRecord(String name, String key, int index, boolean durable) {
            if (run.isEmpty() && Thread.currentThread() == test) {
                run = List.of(name, key);
            }
            if (run.equals(List.of(name, key)) && crashedAt.add(new Point(index, durable))) {
                throw new Crash();
            }
        }

        synchronized void verify() {
            if (crashedAt.stream().noneMatch(each -> each.index() > 0 && each.durable())) {
                throw new AssertionError("No run was crashed and resumed. Call a woven @Workflow method directly,"
                        + " with a @Key that is unused and the same in each call");
            }
        }
    }

    private static final class Crash extends Error {
        private static final long serialVersionUID = 1;

        Crash() {
            super(
                    "simulated crash",
                    /* cause= */ null,
                    /* enableSuppression= */ false,
                    /* writableStackTrace= */ false);
        }
    }
}
