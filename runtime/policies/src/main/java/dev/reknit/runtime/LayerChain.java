package dev.reknit.runtime;

import dev.reknit.ResultRejectedException;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.internal.CallTimeLimit;
import dev.reknit.runtime.internal.ContainerTransactions;
import dev.reknit.runtime.internal.UnguardedFailure;
import dev.reknit.runtime.metrics.Counter;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one call. An attempt passes the layers inward through {@link Layer#before}, and its outcome
 * passes them outward through {@link Layer#after}. The chain returns the next {@link Step} to a driver; it has no
 * threads and never waits. Used by one thread at a time.
 *
 * <p>Layers are indexed from the outermost, 0. The first attempt began on the fast path, so the driver starts with
 * {@link #firstFailed} or {@link #firstReturned}. Each {@link Step} says how it continues. Two loops do the work:
 *
 * <ul>
 *   <li>{@link #admit} moves inward. It ends with {@code ATTEMPT}, pauses with {@code ADMISSION}, or turns outward if a
 *       layer rejects the attempt or supplies the result.
 *   <li>{@link #settle} moves outward. It ends with {@code DONE}, pauses with {@code AWAIT}, or returns {@code WAIT} if
 *       a layer asks for another attempt, which then moves inward from that layer.
 * </ul>
 *
 * <p>{@link #cancelled} ends the call at any step.
 *
 * <p>On the fast path, woven code <i>enters</i> the {@link Admission}s of the policies from the outermost inward, and
 * <i>leaves</i> them in reverse after a success. Their tickets show how far it came. The first outcome is passed only
 * to the layers that were entered and not left.
 */
final class LayerChain {
    private static final int NO_LAYER = -1;

    private final Run run;
    private final Plan plan;
    private final Layer[] layers;

    /** The outermost layer that the first attempt has not passed; the number of layers if it passed all. */
    private final int firstNotEntered;

    /** The outermost layer that the first attempt has already left; the number of layers if it left none. */
    private final int firstLeft;

    /** The layer that is asked for admission or for its decision; during a {@link Step#WAIT}, the one that waits. */
    private int current;

    /**
     * The innermost layer that has admitted the attempt and has not received its outcome. Only {@link #cancelled} reads
     * it, so each step that can pause keeps it up to date.
     */
    private int innermostEntered;

    /**
     * The layer that has abandoned the running attempt, and at which the outcome starts outward; or {@link #NO_LAYER}.
     */
    private volatile int abandonedBy = NO_LAYER;

    /** The failure that a layer has replaced with a stage; null while there is no such stage. */
    private @Nullable Throwable replacedFailure;

    /** The stage that must complete before the layer at {@link #current} admits the attempt. */
    private @Nullable CompletionStage<?> pendingAdmission;

    /** The delay of the latest {@link Step#WAIT}. */
    private long waitNanos;

    /** Set by {@link #skipAttempt}, during {@link Layer#before}. */
    private boolean skipsAttempt;

    /**
     * Selects the failures that must be passed on to the owner of the caller's transaction; null outside of a
     * transaction.
     */
    private final @Nullable Predicate<Throwable> belongsToCallersTransaction;

    /** Whether the outcome is a policy's rejection, so that the attempt has changed nothing. */
    private boolean outcomeIsRejection;

    /** Set by {@link #moveBeforeFailure}. */
    private boolean movesBeforeFailure;

    /** The driver's next action. */
    enum Step {
        /** Make an attempt, then call {@link #ended}. */
        ATTEMPT,
        /** Wait for {@link #pendingAdmission()}, then call {@link #admitted} or {@link #rejected}. */
        ADMISSION,
        /** Wait {@link #waitNanos()}, then call {@link #proceed}, or {@link #interrupted} if the wait is cut short. */
        WAIT,
        /** Wait for the stage that is the run's current value, then call {@link #answered}. */
        AWAIT,
        /** Move to the caller's executor, then call {@link #settle()}. */
        MOVE,
        /** Hand the outcome to the caller. */
        DONE
    }

    /**
     * Creates the layers for a call that has begun.
     *
     * @param tickets the results of the admissions, by slot; null if the call has reached none
     */
    LayerChain(Run run, PolicyChain chain, long @Nullable [] tickets, @Nullable Attempt body) {
        this.run = run;
        this.plan = chain.plan();
        this.layers = plan.around(run, chain, tickets);
        this.firstNotEntered = outermostWith(Admission.NOT_ENTERED, chain, tickets);
        this.firstLeft = outermostWith(Admission.LEFT, chain, tickets);
        this.current = layers.length - 1;
        this.innermostEntered = innermostOfFirstAttempt();
        PendingCall pending = run.pending();
        if (pending != null) {
            this.belongsToCallersTransaction = pending.belongsToCallersTransaction;
        } else {
            this.belongsToCallersTransaction = ContainerTransactions.OPEN.isEmpty() || !plan.callsAgain()
                    ? null
                    : joinedTransactions(run.self(), run.method(), body);
        }
    }

    /** Returns the value of {@link #belongsToCallersTransaction}, combined from the transactions of all containers. */
    static @Nullable Predicate<Throwable> joinedTransactions(
            @Nullable Object self, Guarded method, @Nullable Attempt body) {
        Predicate<Throwable> any = null;
        for (ContainerTransactions each : ContainerTransactions.OPEN) {
            Predicate<Throwable> own = each.joinedBy(self, method.method(), body);
            if (own != null) {
                any = any == null ? own : any.or(own);
            }
        }
        return any;
    }

    /** Returns the outermost layer whose admission has the given ticket; the number of layers if none has. */
    private int outermostWith(long ticket, PolicyChain chain, long @Nullable [] tickets) {
        int layer = 0;
        while (layer < layers.length && chain.ticket(layer, tickets) != ticket) {
            layer++;
        }
        return layer;
    }

    /** Returns the innermost layer that the first attempt has entered and not left; {@link #NO_LAYER} for none. */
    private int innermostOfFirstAttempt() {
        return Math.min(firstNotEntered, firstLeft) - 1;
    }

    // ---- outward: passing an outcome to the layers

    /** Handles a first attempt that threw, was rejected, or took the slow path. */
    Step firstFailed(Throwable outcome) {
        if (outcome instanceof SlowPathSignal) {
            run.attempts().prepare();
            return admit(firstNotEntered);
        }
        // If an admission was not passed, it has thrown the failure, and the body has not run.
        if (firstNotEntered < layers.length) {
            run.reject(outcome);
            outcomeIsRejection = true;
        } else {
            run.fail(outcome);
        }
        current = innermostOfFirstAttempt();
        return settle();
    }

    /** Handles a first attempt that returned. */
    Step firstReturned(@Nullable Object result) {
        run.succeed(result);
        current = innermostOfFirstAttempt();
        if (hasLeftInnerLayers()) {
            // The layers that were left on the fast path do not see the result, so count their success here.
            plan.successes(firstLeft).forEach(Counter::increment);
        }
        return settle();
    }

    /**
     * Returns whether the first attempt has already left some policies, so that only the outer policies are consulted.
     */
    boolean hasLeftInnerLayers() {
        return firstLeft < layers.length;
    }

    /** Passes the outcome of an attempt to the layers, from the innermost outward. */
    Step ended() {
        if (abandonedBy == NO_LAYER) {
            current = layers.length - 1;
        } else {
            current = abandonedBy;
            abandonedBy = NO_LAYER;
        }
        outcomeIsRejection = false;
        return settle();
    }

    /** Continues outward after the stage that a layer supplied has completed. */
    Step answered() {
        Throwable failure = run.failure();
        if (failure != null && replacedFailure != null) {
            Suppressed.add(failure, replacedFailure);
        }
        replacedFailure = null;
        return settle();
    }

    /** Makes the next pass outward stop with {@link Step#MOVE} before a layer receives anything but an answer. */
    void moveBeforeFailure() {
        movesBeforeFailure = true;
    }

    /** Passes the outcome outward, starting at the current layer. */
    Step settle() {
        boolean answersOnly = movesBeforeFailure;
        movesBeforeFailure = false;
        Throwable failure = run.failure();
        // A policy has caused the failure without rejecting this attempt, for example by rejecting a nested call. A
        // breaker must learn of that, because its rejection then does not prove that this call was not executed.
        if (failure != null && !outcomeIsRejection && FailureMatcher.isCausedByPolicy(failure)) {
            notifyBreakersAndBulkheads(failure);
        }
        while (current >= 0) {
            Throwable received = run.failure();
            if (answersOnly && (received != null || !run.verdict().isAnswer())) {
                return Step.MOVE;
            }
            innermostEntered = current - 1;
            if (received instanceof UnguardedFailure || mustPassOn(received)) {
                // This layer must not act on the failure, so it only releases what it holds.
                Layer skipped = layers[current];
                current--;
                leaveWithoutOutcome(skipped);
                continue;
            }
            long decision = passOutcome(layers[current]);
            if (decision >= 0) {
                // The layer asks for another attempt after this many nanoseconds.
                innermostEntered = current;
                waitNanos = decision;
                return Step.WAIT;
            }
            current--;
            if (decision == Layer.AWAIT && run.method().asynchronous()) {
                replacedFailure = received;
                return Step.AWAIT;
            }
        }
        if (run.failure() instanceof UnguardedFailure unguarded) {
            run.fail(unguarded.failure());
        }
        run.end();
        return Step.DONE;
    }

    /** Passes a failure, and each exception reachable from it, to the layers of breakers and bulkheads. */
    private void notifyBreakersAndBulkheads(Throwable failure) {
        for (Layer each : layers) {
            if (each instanceof AdmittedAttempt.Source source) {
                Causes.reachable(failure).forEach(source::failedBy);
            }
        }
    }

    /**
     * Returns whether a failure or a failed result must skip the current layer, because that layer would call again (as a retry, failover
     * or fallback) in the caller's transaction, which contains the rows of the failed attempt. A rejection has written
     * none. The steps of a workflow are exempt.
     */
    private boolean mustPassOn(@Nullable Throwable failure) {
        return belongsToCallersTransaction != null
                && (failure != null || !run.verdict().isAnswer())
                && !outcomeIsRejection
                && run.durableAttempts() == null
                && plan.callsAgain(current)
                && belongsToCallersTransaction.test(
                        failure != null ? failure : new ResultRejectedException("The result counts as failed", null));
    }

    /** Passes the outcome to one layer, and returns its decision as {@link Layer#after} defines it. */
    private long passOutcome(Layer layer) {
        // The work that continues after the value, such as the rest of a stream. It keeps the permits, and is cancelled
        // if a layer does not pass the value on.
        CompletableFuture<?> rest = run.rest(run.value());
        if (rest == null) {
            return decide(layer);
        }
        long decision = layer.holdsPermit() ? holdPermitUntil(layer, rest) : decide(layer);
        if (decision != Layer.PASS || run.failure() != null) {
            rest.cancel(true);
        }
        return decision;
    }

    /** Returns the decision of {@link Layer#after}. An exception of the layer becomes the outcome. */
    private long decide(Layer layer) {
        Throwable received = run.failure();
        try {
            return layer.after();
        } catch (Throwable thrown) {
            if (received != null && received != thrown) {
                Suppressed.add(thrown, received);
            }
            run.fail(thrown);
            return Layer.PASS;
        }
    }

    /** Passes the outcome on, but lets the layer release its permit only when a stage has completed. */
    private static long holdPermitUntil(Layer layer, CompletableFuture<?> until) {
        Runnable release = layer.abandoned();
        if (release != null) {
            var _ = until.whenComplete((_, also) -> release.run());
        }
        return Layer.PASS;
    }

    // ---- inward: admitting an attempt

    /** Admits the next attempt after a {@link Step#WAIT}, unless there was a delay and the container is closing. */
    Step proceed() {
        if (waitNanos > 0 && run.isStopped()) {
            return interrupted();
        }
        if (plan.isRetry(current)) {
            run.beforeRetry();
        }
        return admit(current + 1);
    }

    long waitNanos() {
        return waitNanos;
    }

    /** Asks the layers for admission, from an index inward. */
    private Step admit(int from) {
        for (current = from; current < layers.length; current++) {
            innermostEntered = current - 1;
            try {
                pendingAdmission = layers[current].before();
            } catch (Throwable rejection) {
                return rejected(rejection);
            }
            if (skipsAttempt) {
                skipsAttempt = false;
                current--;
                return settle();
            }
            if (pendingAdmission != null) {
                pendingAdmission = waiting(pendingAdmission);
                return Step.ADMISSION;
            }
        }
        innermostEntered = layers.length - 1;
        return Step.ATTEMPT;
    }

    /** Passes a pending admission through {@link Layer#waiting} of the outer layers. */
    private CompletionStage<?> waiting(CompletionStage<?> admission) {
        CompletionStage<?> followed = admission;
        for (int i = current - 1; i >= 0; i--) {
            followed = layers[i].waiting(followed);
        }
        return followed;
    }

    /** Skips the attempt, because the layer that is being asked for admission has already set the outcome. */
    void skipAttempt() {
        skipsAttempt = true;
    }

    /** Returns the stage to wait for before the attempt is made. */
    CompletionStage<?> pendingAdmission() {
        if (pendingAdmission == null) {
            throw new IllegalStateException("nothing to wait for");
        }
        return pendingAdmission;
    }

    /** Continues inward after the current layer's {@link #pendingAdmission()} has completed. */
    Step admitted() {
        pendingAdmission = null;
        return admit(current + 1);
    }

    /** Passes a rejection by the current layer outward. */
    Step rejected(Throwable rejection) {
        if (pendingAdmission != null) {
            pendingAdmission = null;
            // An outer layer may have stopped waiting just as this layer admitted the attempt.
            leaveWithoutOutcome(layers[current]);
        }
        run.reject(rejection);
        outcomeIsRejection = true;
        current--;
        return settle();
    }

    // ---- the running attempt

    /** Returns the earliest deadline of the layers. */
    Deadline deadline() {
        Deadline earliest = Deadline.NONE;
        for (Layer each : layers) {
            earliest = earliest.or(each.deadline());
        }
        return earliest;
    }

    /** Returns the time that is left of the retry's {@code callTimeout}, which must be set. */
    long callNanosLeft() {
        return ((CallTimeLimit) layers[retryIndex()]).callNanosLeft();
    }

    /** Returns whether the retry, which must exist, encloses the layer that is being asked for admission. */
    boolean isWithinRetry() {
        return current > retryIndex();
    }

    private int retryIndex() {
        int retry = 0;
        while (!plan.isRetry(retry)) {
            retry++;
        }
        return retry;
    }

    /** Wraps an attempt in the {@link Layer#within} of all layers, and records that all have admitted it. */
    Invoker within(Invoker plain) {
        innermostEntered = layers.length - 1;
        Invoker attempt = plain;
        for (int i = layers.length - 1; i >= 0; i--) {
            attempt = layers[i].within(attempt);
        }
        return attempt;
    }

    /** Returns the running attempt as each breaker and bulkhead has admitted it. */
    AdmittedAttempt[] admittedAttempts() {
        AdmittedAttempt[] all = AdmittedAttempt.NONE;
        for (Layer each : layers) {
            AdmittedAttempt admitted = each instanceof AdmittedAttempt.Source source ? source.admitted() : null;
            if (admitted != null) {
                all = Arrays.copyOf(all, all.length + 1);
                all[all.length - 1] = admitted;
            }
        }
        return all;
    }

    /** Lets the layers that ask for it follow the stream of an attempt. */
    void watch(LazyStage attempt) {
        for (Layer each : layers) {
            Consumer<StreamWatch> settings = each.watch();
            StreamWatch watch = settings == null ? null : attempt.watch(run.environment());
            if (settings != null && watch != null) {
                settings.accept(watch);
            }
        }
    }

    /** Passes the stage of an attempt through {@link Layer#started}, and returns the stage to follow. */
    @Nullable
    Object started(@Nullable Object result) {
        Object followed = result;
        for (int i = layers.length - 1; i >= 0 && followed instanceof CompletionStage<?> stage; i--) {
            followed = layers[i].started(stage);
        }
        return followed;
    }

    /** Makes the layers inside the given one release what they hold when the attempt ends; see {@link Run#abandon}. */
    void abandon(Layer by, CompletionStage<?> running) {
        int inner = layers.length - 1;
        while (inner >= 0 && layers[inner] != by) {
            Runnable release = layers[inner].abandoned();
            if (release != null) {
                running.whenComplete((_, also) -> release.run());
            }
            inner--;
        }
        abandonedBy = inner;
    }

    // ---- ending early

    /** Passes the last outcome outward after the delay was interrupted. */
    Step interrupted() {
        layers[current].interrupted();
        current--;
        return settle();
    }

    /**
     * Handles a cancellation by the caller. Notifies every layer that has admitted the call, from the innermost
     * outward. The layer whose admission is pending is notified too, since it may be about to admit the call.
     */
    void cancelled() {
        run.cancelled();
        int innermostAsked = pendingAdmission == null ? innermostEntered : current;
        pendingAdmission = null;
        // The layers inside one that has abandoned the attempt have already been notified.
        int from = abandonedBy == NO_LAYER ? innermostAsked : Math.min(innermostAsked, abandonedBy);
        innermostEntered = NO_LAYER;
        for (int i = from; i >= 0; i--) {
            leaveWithoutOutcome(layers[i]);
        }
    }

    /** Makes a layer release what it holds at once, without a decision. */
    private static void leaveWithoutOutcome(Layer layer) {
        Runnable release = layer.abandoned();
        if (release != null) {
            release.run();
        }
    }
}
