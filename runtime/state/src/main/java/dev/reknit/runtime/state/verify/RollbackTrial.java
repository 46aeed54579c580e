package dev.reknit.runtime.state.verify;

import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tests the rollback of the calls that one thread makes: it fails each outermost call that has changed its state, when
 * the body returns, and compares the restored state with a {@linkplain DeepCopy#strict strict copy}. A call that has
 * changed nothing returns normally, since it may be a getter that computes an argument of the tested call.
 *
 * <p>A trial belongs to an undo log. Recovery uses a temporary log, so the calls that it replays are left alone.
 */
public final class RollbackTrial {
    private static final Map<UndoLog, RollbackTrial> RUNNING = new ConcurrentHashMap<>();

    private final UndoLog log;

    /** Identifies the latest outermost call; null before the first. */
    private @Nullable Object tested;

    private final List<DeepCopy> before = new ArrayList<>();

    /** The failure of the last call that has changed its state; null if there was none. */
    private @Nullable InjectedFailure injected;

    private boolean isCompared;
    private @Nullable AssertionError difference;

    /** An error, so that the default {@code @Retry} and the application's handlers let it pass. */
    private static final class InjectedFailure extends Error {
        private static final long serialVersionUID = 1;

        InjectedFailure(Site site) {
            super("assertRollsBack fails " + site + " at its end");
        }
    }

    private RollbackTrial(UndoLog log) {
        this.log = log;
    }

    /**
     * Begins a trial on the thread of a log.
     *
     * @throws IllegalStateException if the thread has one already
     */
    public static RollbackTrial begin(UndoLog log) {
        RollbackTrial trial = new RollbackTrial(log);
        if (RUNNING.putIfAbsent(trial.log, trial) != null) {
            throw new IllegalStateException("assertRollsBack is nested in another; test one call at a time");
        }
        return trial;
    }

    public static @Nullable RollbackTrial of(UndoLog log) {
        return RUNNING.get(log);
    }

    public @Nullable Object tested() {
        return tested;
    }

    /** Copies the state of a call that begins. {@code isTested} says whether it is an outermost call. */
    public void opening(Object call, boolean isTested, List<Object> roots) {
        if (isTested) {
            tested = call;
            before.clear();
        }
        for (Object each : roots) {
            // The copy of a state omits other durable objects, so these are copied when their own calls begin.
            if ((isTested || InstanceLock.isDurable(each)) && before.stream().noneMatch(copy -> copy.root() == each)) {
                before.add(copy(each));
            }
        }
    }

    /** Returns the error that fails the tested call; null if the call has changed nothing. */
    public @Nullable Error failure(Site site) {
        if (findDifference() == null) {
            return null;
        }
        isCompared = false;
        injected = new InjectedFailure(site);
        return injected;
    }

    /** Compares the state after the rollback of the tested call. */
    public void rolledBack(Site site, @Nullable Throwable cause) {
        isCompared = true;
        CopyComparison.Difference found = findDifference();
        if (found != null && difference == null) {
            difference = new AssertionError(
                    site + " is not rolled back: " + found.path() + " is " + found.actual()
                            + " after the rollback, but was " + found.expected() + " before the call. If no other code"
                            + " uses this state during the call, annotate its field with @OwnsState. If the field is"
                            + " not state, mark it @Ephemeral",
                    cause);
        }
    }

    private CopyComparison.@Nullable Difference findDifference() {
        return before.stream()
                .map(each -> CopyComparison.of(copy(each.root()), each, /* inPlace= */ true))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static DeepCopy copy(Object root) {
        return UndoLog.readPaused(() -> DeepCopy.strict(root));
    }

    /**
     * Ends the trial.
     *
     * @param thrown the exception of the tested code; null if it has returned
     * @throws AssertionError unless a call has changed its state, and that state was restored
     */
    public void end(@Nullable Throwable thrown) {
        RUNNING.remove(log);
        if (difference != null) {
            throw difference;
        }
        if (injected == null) {
            throw new AssertionError(whyUntested(thrown), thrown);
        }
        if (!isCompared || injected.getSuppressed().length > 0) {
            Throwable[] reports = injected.getSuppressed();
            throw new AssertionError(
                    "The call is not rolled back completely" + (reports.length > 0 ? ": " + reports[0] : ""), injected);
        }
    }

    private String whyUntested(@Nullable Throwable thrown) {
        if (thrown != null) {
            return "The call threw " + thrown + " before its end. Test a call that succeeds";
        }
        return tested != null
                ? "No checkpointed call changed its state, so there was nothing to roll back. Test a call that does"
                : "No checkpointed call ran on this thread. Call a method with @Checkpointed, @Journaled or @Atomic of"
                        + " a class that is woven, and not replicated";
    }
}
