package dev.reknit.runtime;

import dev.reknit.RefusedCallException;
import dev.reknit.TimeoutException;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.Redaction;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.repeat.CallMarks;
import dev.reknit.runtime.repeat.DoubtfulFailures;
import dev.reknit.runtime.repeat.FirstAttempts;
import dev.reknit.runtime.repeat.FirstAttempts.Effect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one call may be executed again, by a retry, a hedge, an alternate or another member of a pool. Two
 * conditions must hold: the call was not executed or is idempotent, and no non-idempotent call within it may have been
 * executed. Thread-safe.
 *
 * <p>For the second condition, a non-idempotent call <i>marks</i> the attempts that enclose it ({@link CallMarks}). It
 * does so before it runs, and retracts the mark if it turns out to be safe to repeat.
 *
 * <p>If the mark is needed, {@code beginAttempt} sets it, or {@link FirstAttempts} does on the fast path. Before
 * another attempt, a policy asks {@link #permits}. Finally, {@link #end} keeps or retracts the mark. The parameter
 * {@code condition} is the {@link Repeat} of the outcome's verdict; {@code ALWAYS} claims that the call was not
 * executed, which is checked here against redirects and the client's retries. Where no declaration decides,
 * {@link UndeclaredCall} searches the code and the clients of the call.
 */
final class Repeats {
    private static final String DECLARE_IDEMPOTENT = "declare @Idempotent if executing the call twice is safe";

    private final Run run;
    private final Classification classification;
    private final @Nullable FirstAttempts firstAttempts;
    private final CallMarks marks;

    /** Whether each attempt needs its own mark, which tracks the non-idempotent calls made within the attempt. */
    private final boolean encloses;

    /** The pool member of the latest attempt; null for a method. */
    private volatile @Nullable Object member;

    /**
     * Whether this call's idempotency was examined before an attempt, to decide whether to mark the enclosing calls.
     * The call's result may later correct that decision.
     */
    private volatile boolean idempotencyExamined;

    /**
     * Whether an attempt was rejected, because another attempt of an enclosing call had started a non-idempotent call.
     */
    private volatile boolean refused;

    /** A reason not to repeat the call, and how the user can remove it. */
    private record Objection(String reason, String fix) {}

    /**
     * Creates the instance for a run.
     *
     * @param entered whether the call comes from the fast path
     */
    Repeats(Run run, Way way, boolean entered) {
        this.run = run;
        this.classification = way.plan().classification();
        this.firstAttempts =
                run.method().isPooled() ? ((PooledMethod) run.method()).firstAttempts() : way.firstAttempts();
        this.encloses = way.plan().encloses() && !run.method().isIntercepted();
        String name = firstAttempts == null ? way.name() : firstAttempts.name();
        this.marks = entered ? CallMarks.resume(name, encloses) : CallMarks.begin(name);
    }

    static String nameOf(Guarded method) {
        return method.site().owner().getName() + '.' + method.site().member();
    }

    // ---- attempts

    /** Records that the fast path has made no attempt. */
    void detoured() {
        marks.forgetAttempt();
    }

    /**
     * Begins an attempt of a method on this thread. A pool begins its attempts itself, because only the pool knows the
     * member.
     */
    AttemptMark.Binding beginAttempt() {
        return run.method().isPooled() ? AttemptMark.Binding.NONE : beginAttempt(null);
    }

    /**
     * Begins an attempt on this thread, until the result is closed.
     *
     * @param callee the pool member; null for a method
     * @throws RefusedCallException if the attempt would repeat a non-idempotent call
     */
    AttemptMark.Binding beginAttempt(@Nullable Object callee) {
        member = callee;
        if (marksEnclosing(callee) && !marks.start()) {
            marks.retract();
            refused = true;
            throw new RefusedCallException(run.method().site()
                    + " is not known to be idempotent, and another attempt of an enclosing call has already started such"
                    + " a call; " + DECLARE_IDEMPOTENT + ", or remove the enclosing hedge or retry");
        }
        return encloses ? marks.beginAttempt() : AttemptMark.Binding.NONE;
    }

    /** Returns whether the next attempt must mark the enclosing calls, because it may not be idempotent. */
    private boolean marksEnclosing(@Nullable Object callee) {
        if (classification.effect() == Effect.NONE) {
            return false;
        }
        if (firstAttempts != null && firstAttempts.marksUnseen()) {
            return true;
        }
        idempotencyExamined = true;
        return idempotency(callee, null) != Idempotency.IDEMPOTENT;
    }

    /**
     * Continues the latest attempt of a pool on this thread, in order to start the deferred work of the attempt's
     * result.
     */
    AttemptMark.Binding continueMemberAttempt() {
        return run.method().isPooled() ? marks.continueAttempt() : AttemptMark.Binding.NONE;
    }

    // ---- deciding on another attempt

    /**
     * Returns whether the call may be repeated, and logs the reason and the fix if it is not safe.
     *
     * @param callee the pool member that was called; null for a method
     * @param instance the id of that member; empty for a method
     * @param outcome the exception or result of the last attempt; null if there is none
     */
    boolean permits(Repeat condition, @Nullable Object callee, String instance, @Nullable Object outcome) {
        member = callee;
        if (condition == Repeat.NEVER) {
            return false;
        }
        Objection objection = ownObjection(condition, callee, outcome);
        if (objection == null) {
            objection = innerObjection(condition, outcome);
        }
        if (objection != null) {
            run.publish(RuntimeCode.REPEAT_WITHHELD.with(
                    run.method().site(),
                    objection.reason,
                    objection.fix,
                    run.method().name(),
                    instance,
                    describe(outcome)));
        }
        return objection == null;
    }

    private String describe(@Nullable Object outcome) {
        if (outcome instanceof Throwable failure) {
            return Redaction.describe(failure);
        }
        return outcome == null ? "none" : "the result " + classification.describeFailed(outcome);
    }

    /** Checks the first condition, which concerns this call itself; returns null if it holds. */
    private @Nullable Objection ownObjection(Repeat condition, @Nullable Object callee, @Nullable Object outcome) {
        // Without classification settings, a call may be repeated unless the condition demands a declaration.
        boolean byDefault = classification == Classification.DEFAULT && condition != Repeat.IF_DECLARED_IDEMPOTENT;
        if ((byDefault || classification.isDeclaredIdempotent()) && !isNonIdempotentMember(callee)) {
            return null;
        }
        if (condition == Repeat.ALWAYS) {
            return objectionToNotExecuted(callee, outcome);
        }
        Idempotency idempotency = idempotency(callee, outcome);
        if (idempotency == Idempotency.IDEMPOTENT && condition == Repeat.IF_IDEMPOTENT) {
            return null;
        }
        String reason = switch (idempotency) {
            case NOT_IDEMPOTENT -> "the call is not idempotent";
            case IDEMPOTENT -> "the outcome shows a request that may not be idempotent";
            case UNKNOWN, NO_REQUEST -> "the HTTP method is not visible";
        };
        return new Objection(reason, DECLARE_IDEMPOTENT);
    }

    /** Checks the claim that the call was not executed; returns null if it holds, or the call is idempotent anyway. */
    private @Nullable Objection objectionToNotExecuted(@Nullable Object callee, @Nullable Object outcome) {
        if (mayFollowRedirect(outcome, callee)) {
            return new Objection(
                    "the status may be that of a redirect's target, after the request was executed",
                    "turn off the client's redirects, and set Classify.connectsOnce; or " + DECLARE_IDEMPOTENT);
        }
        if (outcome instanceof Throwable failure && !provesNotSent(failure, callee)) {
            return new Objection(
                    "the client may have sent the request before it failed to connect",
                    "turn off the client's redirects and retries, and set Classify.connectsOnce");
        }
        return null;
    }

    private boolean mayFollowRedirect(@Nullable Object outcome, @Nullable Object callee) {
        return classification.mayHideRedirect(outcome)
                && idempotency(callee, outcome) != Idempotency.IDEMPOTENT
                && !new UndeclaredCall(run, callee).followsNoRedirects();
    }

    /**
     * Returns whether a failure to connect is safe to repeat: no request can have been sent, or the call is idempotent.
     */
    private boolean provesNotSent(Throwable failure, @Nullable Object callee) {
        List<List<Throwable>> chains = classification.unconfirmedConnections(run.self(), failure);
        return chains.isEmpty()
                || idempotency(callee, failure) == Idempotency.IDEMPOTENT
                || new UndeclaredCall(run, callee).provesNotSent(chains);
    }

    /** Checks the second condition, which concerns the calls within this one; returns null if it holds. */
    private @Nullable Objection innerObjection(Repeat condition, @Nullable Object outcome) {
        if (!encloses) {
            return null;
        }
        // A call on another thread may not have set its mark yet, so without a mark the class files are searched for
        // one.
        String inner = marks.executed();
        if (inner == null
                && condition != Repeat.ALWAYS
                && run.method() instanceof GuardedMethod method
                && mayHaveWorkElsewhere(method, outcome)) {
            inner = UndeclaredCall.nonIdempotentElsewhere(method);
        }
        return inner == null || inner.isEmpty()
                ? null
                : new Objection(
                        "it calls " + inner + ", which is not known to be idempotent",
                        "move that call out of the method, or " + DECLARE_IDEMPOTENT);
    }

    /**
     * Returns whether a non-idempotent call may be running or pending on another thread. If not, the caller need not
     * read class files. A process that has made no non-idempotent call thus reads them only if its first such call may
     * be about to start.
     */
    private static boolean mayHaveWorkElsewhere(GuardedMethod method, @Nullable Object outcome) {
        return AttemptMark.isUsed()
                || method.returnsLater()
                || !(outcome instanceof Throwable failure)
                || isTimeout(failure)
                || method.hasLambdas();
    }

    /** Returns whether a failure is caused by Reknit's timeout exception or by the JDK's. */
    private static boolean isTimeout(Throwable failure) {
        return (FailureMatcher.isCausedByPolicy(failure) && FailureMatcher.isCausedBy(failure, TimeoutException.class))
                || FailureMatcher.isCausedBy(failure, java.util.concurrent.TimeoutException.class);
    }

    private Idempotency idempotency(@Nullable Object callee, @Nullable Object outcome) {
        return isNonIdempotentMember(callee)
                ? Idempotency.NOT_IDEMPOTENT
                : classification.idempotency(
                        run.method().method(),
                        run.arguments(),
                        () -> new UndeclaredCall(run, callee).idempotency(),
                        outcome);
    }

    private boolean isNonIdempotentMember(@Nullable Object callee) {
        return callee != null
                && run.method() instanceof PooledMethod pooled
                && pooled.isNonIdempotentIn(callee.getClass());
    }

    // ---- the end of the call

    /**
     * Ends the call. The enclosing calls stay marked as unsafe to repeat only if this call may have been executed and
     * is not idempotent.
     */
    void end() {
        marks.end();
        Throwable failure = run.failure();
        boolean mayBeUnsafe = classification != Classification.DEFAULT || isNonIdempotentMember(member);
        if (refused || !mayBeUnsafe) {
            return;
        }
        // After an answer, the marks stay as they are unless a decision about idempotency is left to correct.
        if (failure == null && !idempotencyExamined && run.verdict().isAnswer()) {
            return;
        }
        // Judge the call as if it were to be repeated. NEVER says nothing about safety, so idempotency decides then.
        Repeat condition = run.verdict().repeat() == Repeat.NEVER
                ? Repeat.IF_IDEMPOTENT
                : run.verdict().repeat();
        if (ownObjection(condition, member, failure != null ? failure : run.value()) == null) {
            marks.retract();
            return;
        }
        boolean unused = marks.start();
        if (failure != null) {
            DoubtfulFailures.add(failure, classification.recognizes(run.self(), failure), marks);
        }
    }
}
