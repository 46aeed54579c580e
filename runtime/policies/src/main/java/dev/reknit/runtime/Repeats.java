package dev.reknit.runtime;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.RefusedCallException;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.NestedRejections.EndedCall;
import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.Redaction;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.repeat.CallMarks;
import dev.reknit.runtime.repeat.ConflictFailures;
import dev.reknit.runtime.repeat.DoubtfulFailures;
import dev.reknit.runtime.repeat.FirstAttempts;
import dev.reknit.runtime.repeat.FirstAttempts.Effect;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one call may be executed again, by a retry, a hedge, an alternate or another member of a pool. Two
 * conditions must hold: the call was not executed or is idempotent, and no non-idempotent call within it may have been
 * executed. Thread-safe.
 *
 * <p>The parameter {@code condition} is the {@link Repeat} of the outcome's verdict. {@code ALWAYS} claims that the
 * last request was not executed. That says nothing about the earlier work of a body that has begun, so {@link
 * #objectionToNotExecuted} accepts the claim only with a declaration.
 *
 * <p>The second condition rests on <i>marks</i> ({@link CallMarks}). If a retried {@code checkout} calls a
 * non-idempotent {@code charge}:
 *
 * <ol>
 *   <li>{@code checkout} tracks its inner calls, so each of its attempts begins with a mark, a counter.
 *   <li>{@code charge} marks the enclosing calls before it runs: in {@link #beginAttempt}, or through
 *       {@link FirstAttempts} on the fast path.
 *   <li>In {@link #end}, {@code charge} unmarks them if it has turned out to be safe to repeat.
 *   <li>When {@code checkout} fails, {@link #permits} refuses the retry if it is still marked.
 * </ol>
 *
 * <p>The marks also record a <i>rollback conflict</i>, after which a failed attempt has left changes behind. That
 * forbids a repetition, unless the call {@linkplain #toleratesConflict tolerates} it.
 */
final class Repeats {
    private static final String DECLARE_IDEMPOTENT = "declare @Idempotent if executing the call twice is safe";
    private static final String CONFLICT = "a rollback has kept changes, because another thread wrote the same data";
    private static final String AVOID_CONFLICT =
            "see the field in ROLLBACK_CONFLICT; if it belongs to a shared service, mark its field or class @Ephemeral; if it is data, annotate the methods that write it with @Atomic";

    private final Run run;
    private final Classification classification;
    private final @Nullable FirstAttempts firstAttempts;
    private final CallMarks marks;

    /**
     * Whether the second condition is checked: a policy may repeat this call or time it out, and it is not declared idempotent. The
     * policies of MicroProfile's interceptor take no part in marks.
     */
    private final boolean tracksInnerCalls;

    private final boolean mayRepeat;

    /**
     * The pool member that {@link #beginAttempt} or {@link #permits} has last received, for {@link #end}; null for a
     * method.
     */
    private volatile @Nullable Object latestCallee;

    /**
     * Whether {@link #decideOnMarking} has judged this call's idempotency before it had an outcome. The outcome may
     * show the request, so {@link #end} judges again, even after a success.
     */
    private volatile boolean isMarkingProvisional;

    /**
     * Whether an attempt was rejected, because another attempt of an enclosing call had started a non-idempotent call.
     */
    private volatile boolean refused;

    /** Whether {@link #permits} has been asked about an attempt whose body had begun. */
    private volatile boolean hasBegunBody;

    /** For a pool, whether {@link #permits} has found every attempt so far safe to repeat. */
    private volatile boolean areAttemptsSafe;

    /** A reason not to repeat the call, and how the user can remove it. */
    private record Objection(String reason, String fix) {}

    /**
     * Creates the instance for a run.
     *
     * @param beganOnFastPath whether the call has begun on the fast path, where it may already have set marks
     */
    Repeats(Run run, PolicyChain chain, boolean beganOnFastPath) {
        this.run = run;
        this.classification = chain.plan().classification();
        this.firstAttempts =
                run.method().isPooled() ? ((PooledMethod) run.method()).firstAttempts() : chain.firstAttempts();
        this.tracksInnerCalls = chain.plan().encloses() && !run.method().isIntercepted();
        this.mayRepeat = chain.plan().mayRepeat();
        String name = firstAttempts == null ? chain.name() : firstAttempts.name();
        PendingCall pending = run.pending();
        if (pending != null) {
            this.marks = pending.marks();
        } else {
            this.marks = beganOnFastPath ? CallMarks.resume(name, tracksInnerCalls) : CallMarks.begin(name);
        }
        this.areAttemptsSafe = !beganOnFastPath;
    }

    static String nameOf(Guarded method) {
        return method.site().owner().getName() + '.' + method.site().member();
    }

    /** Forbids repeating the calls that this thread is in, and any other running call that the failure reaches. */
    static void forbidAfterConflict(@Nullable Throwable failure) {
        long number = FastPaths.countConflict();
        AttemptMark.current().addConflict();
        if (failure != null) {
            ConflictFailures.add(failure, number);
        }
    }

    // ---- attempts

    /** Discards the mark of a first attempt that never ran, because the call left the fast path before it. */
    void discardFirstAttempt() {
        marks.discardAttempt();
    }

    /**
     * Begins an attempt of a method on this thread. A pool begins its attempts itself, because only the pool knows the
     * member.
     */
    AttemptMark.Binding beginAttempt() {
        if (run.method().isPooled()) {
            return AttemptMark.Binding.NONE;
        }
        // An abandoned attempt may have rolled back after this one was permitted.
        if (hasConflict(/* outcome= */ null)) {
            throw new RefusedCallException(
                    run.method().site() + " is not repeated: " + CONFLICT + "; " + AVOID_CONFLICT);
        }
        return beginAttempt(/* callee= */ null);
    }

    /**
     * Begins an attempt on this thread, until the result is closed.
     *
     * @param callee the pool member; null for a method
     * @throws RefusedCallException if the attempt would repeat a non-idempotent call
     */
    AttemptMark.Binding beginAttempt(@Nullable Object callee) {
        latestCallee = callee;
        areAttemptsSafe = false;
        if (classification.isDeclaredNonIdempotent() || isNonIdempotentMember(callee)) {
            marks.announce(run.method().method());
        }
        boolean mustMark = decideOnMarking(callee);
        boolean hasCompetitor = mustMark && !marks.markEnclosing();
        if (hasCompetitor) {
            marks.unmarkEnclosing();
            refused = true;
            throw new RefusedCallException(run.method().site()
                    + " is not known to be idempotent, and another attempt of an enclosing call has already started such"
                    + " a call; " + DECLARE_IDEMPOTENT + ", or remove the enclosing hedge or retry");
        }
        if (tracksInnerCalls) {
            return marks.beginAttempt();
        }
        return mayRepeat ? marks.beginIdempotentAttempt() : AttemptMark.Binding.NONE;
    }

    /** Decides whether the next attempt marks the enclosing calls, and records whether that is provisional. */
    private boolean decideOnMarking(@Nullable Object callee) {
        if (classification.effect() == Effect.NONE) {
            return false;
        }
        if (firstAttempts != null && firstAttempts.marksWithoutExamining()) {
            return true; // The method is never idempotent, or no enclosing call would notice the mark.
        }
        isMarkingProvisional = true;
        return idempotency(callee, /* outcome= */ null) != Idempotency.IDEMPOTENT;
    }

    /**
     * Continues the latest attempt of a pool on this thread, in order to start the deferred work of the attempt's
     * result.
     */
    AttemptMark.Binding continueMemberAttempt() {
        return run.method().isPooled() ? marks.continueAttempt() : AttemptMark.Binding.NONE;
    }

    /** Returns the mark of the latest attempt; null if it has none. */
    @Nullable
    AttemptMark latestAttempt() {
        return marks.latestAttempt();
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
        latestCallee = callee;
        hasBegunBody = hasBegunBody || !run.wasNotStarted();
        if (condition == Repeat.NEVER) {
            return false;
        }
        boolean isCleared = callee != null && outcome instanceof Throwable failure && clearMember(callee, failure);
        Objection objection = hasConflict(outcome)
                ? new Objection(CONFLICT, AVOID_CONFLICT)
                : ownObjection(
                        isCleared ? Repeat.ALWAYS : condition, callee, outcome, classification.needsDeclaration());
        if (objection == null) {
            objection = innerObjection();
        }
        areAttemptsSafe = objection == null;
        if (objection != null) {
            run.publish(RuntimeCode.REPEAT_WITHHELD.with(
                    run.method().site(),
                    objection.reason,
                    run.reword(objection.fix),
                    run.method().name(),
                    instance,
                    describe(outcome)));
        }
        return objection == null;
    }

    private boolean hasConflict(@Nullable Object outcome) {
        return mayRepeat
                && AttemptMark.conflicts() > 0
                && marks.hasConflict(Causes.reachable(outcome instanceof Throwable failure ? failure : null))
                && !toleratesConflict();
    }

    /** Asked only after {@link CallMarks#hasConflict}, which passes the conflict on to the enclosing calls. */
    private boolean toleratesConflict() {
        // A method with a state annotation may be idempotent only because its failures are rolled back.
        return run.plan().retriesAfterConflict()
                || (classification.isDeclaredIdempotent() && !hasStateAnnotation(run.method()));
    }

    static boolean hasStateAnnotation(Guarded guarded) {
        return guarded instanceof GuardedMethod method
                && (method.annotation(Checkpointed.class) != null
                        || method.annotation(Journaled.class) != null
                        || method.annotation(Atomic.class) != null);
    }

    private String describe(@Nullable Object outcome) {
        if (outcome instanceof Throwable failure) {
            return Redaction.describe(failure);
        }
        return outcome == null ? "none" : "the result " + classification.describeFailed(outcome);
    }

    /**
     * Checks the first condition, which concerns this call itself; returns null if it holds.
     *
     * @param isUnknown whether the call counts as not idempotent, whatever its outcome shows
     */
    private @Nullable Objection ownObjection(
            Repeat condition, @Nullable Object callee, @Nullable Object outcome, boolean isUnknown) {
        // Without classification settings, a call may be repeated unless the condition demands a declaration.
        boolean byDefault = classification == Classification.DEFAULT && condition != Repeat.IF_DECLARED_IDEMPOTENT;
        if ((byDefault || classification.isDeclaredIdempotent()) && !isNonIdempotentMember(callee)) {
            return null;
        }
        if (condition == Repeat.ALWAYS && run.wasNotStarted()) {
            return null;
        }
        Idempotency idempotency = isUnknown ? Idempotency.NO_REQUEST : idempotency(callee, outcome);
        if (idempotency == Idempotency.IDEMPOTENT && condition != Repeat.IF_DECLARED_IDEMPOTENT) {
            return null;
        }
        if (condition == Repeat.ALWAYS) {
            return objectionToNotExecuted(callee, outcome);
        }
        String reason = switch (idempotency) {
            case NOT_IDEMPOTENT -> "the call is not idempotent";
            case IDEMPOTENT -> "the outcome shows a request that may not be idempotent";
            case NO_REQUEST -> isUnknown ? "its idempotency is not declared" : "the HTTP method is not visible";
        };
        return new Objection(reason, DECLARE_IDEMPOTENT);
    }

    /** Checks the claim that a body which has begun has had no effect; returns null if a declaration proves it. */
    private @Nullable Objection objectionToNotExecuted(@Nullable Object callee, @Nullable Object outcome) {
        Throwable failure = outcome instanceof Throwable thrown ? thrown : null;
        EndedCall ofMember = failure == null || callee == null ? null : callOfMember(callee, failure);
        if (ofMember != null && ofMember.unproven() == null) {
            return null;
        }
        if (!classification.connectsOnce()) {
            return new Objection(
                    "an earlier request or transaction of the call may have taken effect",
                    "set Classify.connectsOnce if the call makes only one, and its client neither redirects nor"
                            + " retries; or " + DECLARE_IDEMPOTENT);
        }
        if (failure != null
                && NestedRejections.isInconclusive(failure)
                && !classification.isRecognizedAsNotExecuted(run.self(), failure)) {
            return new Objection(
                    "a call within it was rejected, possibly after its own request",
                    "move that call out of the method, or declare it @Idempotent(false) if it is the only request");
        }
        return null;
    }

    /** Returns the call that a failure has ended, if that is of a pool member's own guarded method; otherwise null. */
    private @Nullable EndedCall callOfMember(Object member, Throwable failure) {
        EndedCall ended = NestedRejections.endedCall(failure);
        return ended != null && ((PooledMethod) run.method()).isImplementedBy(member.getClass(), ended.method())
                ? ended
                : null;
    }

    /**
     * Applies a pool's {@code connectsOnce} to the non-idempotent method of a member, which is the same call. If the
     * failure then proves that the method was not executed, retracts its marks and returns true.
     */
    private boolean clearMember(Object member, Throwable failure) {
        EndedCall ended = classification.connectsOnce() ? callOfMember(member, failure) : null;
        CallMarks unproven = ended == null ? null : ended.unproven();
        if (unproven == null) {
            return false;
        }
        DoubtfulFailures.remove(failure);
        if (classification.verdict(run.self(), /* result= */ null, failure).repeat() != Repeat.ALWAYS
                || objectionToNotExecuted(member, failure) != null) {
            DoubtfulFailures.add(failure);
            return false;
        }
        unproven.unmarkEnclosing();
        return true;
    }

    /** Checks the second condition, which concerns the calls within this one; returns null if it holds. */
    private @Nullable Objection innerObjection() {
        String inner = tracksInnerCalls ? marks.executedInnerCall() : null;
        return inner == null
                ? null
                : new Objection(
                        "it calls " + inner + ", which is not known to be idempotent",
                        "move that call out of the method, or " + DECLARE_IDEMPOTENT);
    }

    private Idempotency idempotency(@Nullable Object callee, @Nullable Object outcome) {
        return isNonIdempotentMember(callee)
                ? Idempotency.NOT_IDEMPOTENT
                : classification.idempotency(run.method().method(), run.arguments(), outcome);
    }

    private boolean isNonIdempotentMember(@Nullable Object callee) {
        return callee != null
                && run.method() instanceof PooledMethod pooled
                && pooled.isNonIdempotentIn(callee.getClass());
    }

    /** Returns whether the latest attempt, or a call within it, is known not to be idempotent. */
    boolean hasEffect() {
        return idempotency(/* callee= */ null, run.value()) == Idempotency.NOT_IDEMPOTENT || innerObjection() != null;
    }

    // ---- the end of the call

    /**
     * Ends the call. The enclosing calls stay marked as unsafe to repeat only if this call may have been executed and
     * is not idempotent.
     */
    void end() {
        marks.endAttempts();
        Throwable failure = run.failure();
        if (failure != null && marks.isNested()) {
            boolean hasNeverBegun = run.wasNotStarted() && !hasBegunBody;
            NestedRejections.setEndedCall(failure, hasNeverBegun ? endedCall(/* unproven= */ null) : null);
        }
        // A call without classification settings counts as idempotent, and a refused one has already unmarked.
        boolean mayBeUnsafe = classification != Classification.DEFAULT || isNonIdempotentMember(latestCallee);
        if (refused || !mayBeUnsafe) {
            return;
        }
        // After a success, the decision that was made before the attempt stands, unless it was provisional.
        if (failure == null && !isMarkingProvisional && run.verdict().isAnswer()) {
            return;
        }
        if (isSafeToRepeat(failure)) {
            marks.unmarkEnclosing();
            if (failure != null && classification.isDeclaredNonIdempotent()) {
                NestedRejections.setEndedCall(failure, endedCall(/* unproven= */ null));
                NestedRejections.addConclusive(failure);
            }
            return;
        }
        // The call is unsafe, so mark the enclosing calls unless it has done so. It is too late to refuse the call.
        boolean _ = marks.markEnclosing();
        if (failure != null) {
            // Marks do not reach an enclosing call across a thread of the application, but the exception may.
            DoubtfulFailures.add(failure);
            // The exception of a fallback, or one that an inner call has put in doubt, can never clear this call.
            boolean mayBeCleared = !run.hasUsedFallback() && run.verdict().repeat() != Repeat.IF_DECLARED_IDEMPOTENT;
            NestedRejections.setEndedCall(failure, mayBeCleared ? endedCall(marks) : null);
        }
    }

    private EndedCall endedCall(@Nullable CallMarks unproven) {
        return new EndedCall(run.method().method(), unproven);
    }

    /** Judges a call that has ended as if it were to be repeated. */
    private boolean isSafeToRepeat(@Nullable Throwable failure) {
        if (failure != null && areAttemptsSafe && run.method().isPooled() && Causes.isExhaustedPool(failure)) {
            return true;
        }
        // NEVER says nothing about safety, so idempotency decides then. Nor does the exception of a fallback.
        Repeat condition = run.verdict().repeat();
        if (condition == Repeat.NEVER
                || (condition == Repeat.ALWAYS && run.hasUsedFallback() && !run.wasNotStarted())) {
            condition = Repeat.IF_IDEMPOTENT;
        }
        return ownObjection(condition, latestCallee, failure != null ? failure : run.value(), /* isUnknown= */ false)
                == null;
    }
}
