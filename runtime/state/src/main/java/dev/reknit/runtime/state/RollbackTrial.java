package dev.reknit.runtime.state;

import dev.reknit.runtime.state.verify.CopyComparison;
import dev.reknit.runtime.state.verify.DeepCopy;
import java.lang.reflect.Modifier;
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
final class RollbackTrial {
    private static final Map<UndoLog, RollbackTrial> RUNNING = new ConcurrentHashMap<>();

    private final UndoLog log = UndoLog.ofThread();

    /** The check of the running outermost call; null between calls. */
    private @Nullable RollbackCheck tested;

    private final List<DeepCopy> before = new ArrayList<>();
    private boolean hasCall;

    /** The failure of the last call that has changed its state; null if there was none. */
    private @Nullable InjectedFailure injected;

    private boolean isCompared;
    private @Nullable AssertionError difference;

    /** An error, so that the default {@code @Retry} and the application's handlers let it pass. */
    private static final class InjectedFailure extends Error {
        private static final long serialVersionUID = 1;

        InjectedFailure(CheckpointPlan plan) {
            super("assertRollsBack fails " + plan.site() + " at its end");
        }
    }

    private RollbackTrial() {}

    /**
     * Begins a trial on the calling thread.
     *
     * @throws IllegalStateException if the thread has one already
     */
    static RollbackTrial begin() {
        RollbackTrial trial = new RollbackTrial();
        if (RUNNING.putIfAbsent(trial.log, trial) != null) {
            throw new IllegalStateException("assertRollsBack is nested in another; test one call at a time");
        }
        Verification.countTrial(1);
        return trial;
    }

    static @Nullable RollbackTrial of(UndoLog log) {
        return RUNNING.get(log);
    }

    /** Copies the state of a call that begins. Returns whether it is the call to test. */
    boolean opening(RollbackCheck check, LogScope scope, List<Object> roots) {
        CommitListener listener = scope.listener();
        CheckpointPlan plan = Objects.requireNonNull(scope.plan);
        boolean isCall = scope.receiver() != null
                || Modifier.isStatic(plan.method().method().getModifiers());
        if (!isCall || (listener != null && listener.isReplicated())) {
            return false;
        }
        boolean isTested = tested == null || !tested.isCallAround(scope);
        if (isTested) {
            tested = check;
            hasCall = true;
            before.clear();
        }
        for (Object each : roots) {
            // The copy of a state omits other durable objects, so these are copied when their own calls begin.
            if ((isTested || InstanceLock.isDurable(each)) && before.stream().noneMatch(copy -> copy.root() == each)) {
                before.add(copy(each));
            }
        }
        return isTested;
    }

    /** Returns the error that fails the tested call; null if the call has changed nothing. */
    @Nullable
    Error failure(CheckpointPlan plan) {
        if (findDifference() == null) {
            return null;
        }
        isCompared = false;
        injected = new InjectedFailure(plan);
        return injected;
    }

    /** Compares the state after the rollback of the tested call. */
    void rolledBack(CheckpointPlan plan, @Nullable Throwable cause) {
        isCompared = true;
        CopyComparison.Difference found = findDifference();
        if (found != null && difference == null) {
            difference = new AssertionError(
                    plan.site() + " is not rolled back: " + found.path() + " is " + found.actual()
                            + " after the rollback, but was " + found.expected() + " before the call. If no other code"
                            + " uses this state during the call, annotate the class with @OwnsState. If the agent's"
                            + " option state selects a library, use the option library instead. For a library's"
                            + " transient field, weave that library. If the field is not state,"
                            + " mark it @Ephemeral",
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

    private DeepCopy copy(Object root) {
        return log.runPaused(() -> DeepCopy.strict(root));
    }

    /**
     * Ends the trial.
     *
     * @param thrown the exception of the tested code; null if it has returned
     * @throws AssertionError unless a call has changed its state, and that state was restored
     */
    void end(@Nullable Throwable thrown) {
        RUNNING.remove(log);
        Verification.countTrial(-1);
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
        return hasCall
                ? "No checkpointed call changed its state, so there was nothing to roll back. Test a call that does"
                : "No checkpointed call ran on this thread. Call a method with @Checkpointed, @Journaled or @Atomic of"
                        + " a class that is woven, and not replicated";
    }
}
