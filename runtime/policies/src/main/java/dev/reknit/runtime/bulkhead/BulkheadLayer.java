package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.internal.TicketTransfer;
import dev.reknit.runtime.internal.UnfinishedWork;
import dev.reknit.runtime.metrics.BulkheadMeters;
import dev.reknit.runtime.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and releases a permit for each attempt of one call. An attempt begins in the constructor, if the fast path
 * has admitted it, or else in {@link #before}. It ends in {@link #after} or {@link #abandoned}.
 *
 * <p>A <i>nested</i> attempt, one within an attempt that has a permit of the same bulkhead, uses that permit. If it may
 * run beside other nested attempts, because it is asynchronous or can be abandoned, it must <i>borrow</i> the permit,
 * which one attempt can do at a time. While the permit is lent, the others take a free permit, or wait for whichever
 * permit comes first.
 *
 * <p>When an attempt has ended, its permit <i>lingers</i> until the attempt's {@link UnfinishedWork}, such as a nested
 * attempt, has ended too, but at most for the <i>grace period</i>. For a stream, that period begins when the stream
 * ends.
 */
final class BulkheadLayer implements Layer, AdmittedAttempt.Source, IntSupplier {
    /** A value that {@link Permits#ticket} never returns. */
    private static final long NO_TICKET = 0;

    private final BulkheadPolicy policy;
    private final Permits permits;
    private final Run run;

    /**
     * The deadline of the enclosing calls; that of this call is not bound while a layer is created. It serves only to
     * schedule an {@link OverduePermit} for a stage, so a blocking method has {@code NONE}.
     */
    private final Deadline enclosingDeadline;

    /** Runs after each permit is released, and after each nested attempt. */
    private final Runnable afterRelease;

    /** When the latest attempt got its permit. */
    private long sinceNanos;

    /** When the latest attempt began to wait for a permit. */
    private long waitsSinceNanos;

    // The current attempt; endAttempt resets these fields. It is in one of these states:
    //   own      ticket is set; overdue is set too if started has scheduled a release
    //   queued   queued is set; leaveQueue changes this to own or nested, or to no permit if none was granted
    //   nested   leaveEnclosing is set; the enclosing permit is borrowed, unless usesWithoutBorrowing is set

    /** The ticket of the attempt's own permit; {@link #NO_TICKET} if it has none. */
    private long ticket = NO_TICKET;

    /** The attempt's entry in the queue, which keeps a granted permit until {@link #collectGrant}. */
    private @Nullable QueuedCall queued;

    /** Ends the attempt's use of the enclosing attempt's permit; null unless it uses that permit. */
    private @Nullable Runnable leaveEnclosing;

    /** Whether the attempt uses the enclosing permit without having borrowed it, and so cannot lend it. */
    private boolean usesWithoutBorrowing;

    /** The release of the attempt's permit after an enclosing deadline; null if none is scheduled. */
    private @Nullable OverduePermit overdue;

    /** The attempt that has the permit, waits for it, or is nested; null between attempts. */
    private @Nullable AdmittedAttempt attempt;

    /**
     * Creates the layer, and takes over the first attempt if the fast path has admitted it.
     *
     * @param firstTicket that attempt's ticket from the fast path; {@link Admission#QUIET} if it is nested
     */
    BulkheadLayer(BulkheadPolicy policy, Permits permits, Run run, long firstTicket, Runnable afterRelease) {
        this.afterRelease = afterRelease;
        this.permits = permits;
        this.policy = policy;
        this.run = run;
        this.enclosingDeadline = run.method().asynchronous() ? run.callersDeadline() : Deadline.NONE;
        boolean isNested = firstTicket == Admission.QUIET;
        boolean isAdmitted = firstTicket != Admission.NOT_ENTERED && firstTicket != Admission.LEFT;
        if (isNested) {
            AdmittedAttempt enclosing = policy.enclosing(permits);
            if (enclosing != null) {
                beginNested(enclosing, /* borrowed= */ false);
            }
        } else if (isAdmitted) {
            ticket = firstTicket;
            begin(AdmissionStack.take(permits.id, /* ticket= */ 0));
            recordAccepted(/* waitedNanos= */ 0);
        }
    }

    // ---- acquiring a permit

    @Override
    public @Nullable CompletionStage<?> before() {
        AdmittedAttempt enclosing = policy.enclosing(permits);
        if (enclosing != null) {
            // A nested attempt uses the enclosing permit, unless it must borrow it and it is already lent.
            boolean mustBorrow = policy.mustBorrow(AdmissionStack.ofThread(), permits);
            boolean borrowed = mustBorrow && enclosing.borrow();
            if (borrowed || !mustBorrow) {
                beginNested(enclosing, borrowed);
                return null;
            }
        }
        waitsSinceNanos = now();
        int cell = permits.take();
        if (cell != StripedPermits.NONE) {
            recordPermit(cell, enclosing);
        } else if (policy.queues()) {
            enqueue(enclosing);
        } else {
            recordPermit(policy.park(permits, enclosing), enclosing);
        }
        begin(newAttempt());
        return queued;
    }

    /**
     * Records the permit that an attempt has got: its own from a cell of the {@link Permits}, or else the enclosing
     * one, for which the cell is {@link ParkedCall#BORROWED}.
     */
    private void recordPermit(int cell, @Nullable AdmittedAttempt enclosing) {
        if (enclosing != null && cell == ParkedCall.BORROWED) {
            leaveEnclosing = holdEnclosingPermit(enclosing, /* borrowed= */ true);
        } else {
            ticket = permits.ticket(cell);
        }
        recordAccepted(now() - waitsSinceNanos);
    }

    /** Queues an asynchronous attempt, which waits for a free permit or for the enclosing one. */
    private void enqueue(@Nullable AdmittedAttempt enclosing) {
        QueuedCall call = policy.queue(permits);
        queued = call;
        if (enclosing != null) {
            // The enclosing attempts may hold all permits, and wait for this call.
            enclosing.offerTo(() -> !enclosing.work().hasEnded()
                    && call.borrow(() -> holdEnclosingPermit(enclosing, /* borrowed= */ true)));
        }
    }

    /** Makes the attempt a part of an enclosing attempt that has a permit. */
    private void beginNested(AdmittedAttempt enclosing, boolean borrowed) {
        leaveEnclosing = holdEnclosingPermit(enclosing, borrowed);
        usesWithoutBorrowing = !borrowed;
        begin(newAttempt());
        recordAccepted(/* waitedNanos= */ 0);
    }

    /** Keeps the permit of an enclosing attempt in use, until the returned action is run. */
    private static Runnable holdEnclosingPermit(AdmittedAttempt enclosing, boolean borrowed) {
        CompletableFuture<@Nullable Void> finished = new CompletableFuture<>();
        enclosing.work().add(finished);
        return () -> {
            if (borrowed) {
                enclosing.giveBack();
            }
            finished.complete(null);
        };
    }

    /** Creates an attempt without the ticket and the tally, which only circuit breakers use. */
    private AdmittedAttempt newAttempt() {
        return new AdmittedAttempt(permits.id, /* ticket= */ 0, /* tally= */ 0);
    }

    private void begin(AdmittedAttempt next) {
        attempt = next;
        run.unfinishedWork(next.work());
        run.runningAttempts(this);
    }

    private void recordAccepted(long waitedNanos) {
        sinceNanos = now();
        policy.meters().accepted(waitedNanos, run.timedFor());
    }

    @Override
    public @Nullable AdmittedAttempt admitted() {
        return usesWithoutBorrowing ? null : attempt;
    }

    /** Returns the number of attempts whose outcome is still open, for {@link Run#runningAttempts}. */
    @Override
    public int getAsInt() {
        return permits.undecided();
    }

    // ---- releasing the permit

    /**
     * Schedules the release of the permit for the case that the stage outlives an enclosing deadline and the grace
     * period.
     */
    @Override
    public CompletionStage<?> started(CompletionStage<?> stage) {
        long left = leaveEnclosing == null ? enclosingDeadline.leftNanos() : Long.MAX_VALUE;
        // False without a deadline, with an unlimited grace period, and if their sum overflows.
        boolean canBecomeOverdue = left < Long.MAX_VALUE - policy.graceNanos();
        if (!canBecomeOverdue) {
            return stage;
        }
        leaveQueue();
        if (ticket != NO_TICKET) {
            OwnPermitRelease release = newRelease(ticket, /* failed= */ true);
            overdue = OverduePermit.after(
                    left + policy.graceNanos(), run.environment().scheduler(), () -> {
                        release.beginLingering();
                        release.run();
                    });
        }
        return stage;
    }

    @Override
    public long after() {
        endAndRelease();
        return PASS;
    }

    /** Releases the permit of the attempt as soon as its work has ended; returns false if the attempt has no permit. */
    boolean endAndRelease() {
        AdmittedAttempt ending = attempt;
        reportToAdaptiveLimit(/* abandoned= */ false);
        Runnable release = endAttempt(run.failure() != null);
        if (ending == null || release == null) {
            return false;
        }
        CompletableFuture<?> rest = run.rest(run.value());
        if (rest == null) {
            releaseWhenEnded(policy, ending.work(), release);
        } else {
            // The caller is still receiving a stream, so the grace period has not begun.
            var _ = rest.whenComplete((_, also) -> releaseWhenEnded(policy, ending.work(), release));
        }
        return true;
    }

    /**
     * Ends an attempt that may still be running. It keeps its permit until the returned action is run, within the grace
     * period.
     */
    @Override
    public @Nullable Runnable abandoned() {
        AdmittedAttempt ending = attempt;
        reportToAdaptiveLimit(/* abandoned= */ true);
        Runnable release = endAttempt(/* failed= */ false);
        if (ending == null || release == null) {
            return null;
        }
        CompletableFuture<@Nullable Void> finished = new CompletableFuture<>();
        ending.work().add(finished);
        releaseWhenEnded(policy, ending.work(), release);
        return () -> finished.complete(null);
    }

    /** Reports the outcome of an attempt with its own permit to an adaptive limit. */
    private void reportToAdaptiveLimit(boolean abandoned) {
        AdaptiveLimit adaptive = permits.adaptingToTimeouts();
        if (adaptive == null) {
            return;
        }
        leaveQueue();
        if (ticket != NO_TICKET) {
            adaptive.decided(ticket, run, abandoned);
        }
    }

    /** Implements {@link TicketTransfer.Keeper} for a stream that has no layers. */
    static boolean keepUntil(
            CompletableFuture<?> rest, BulkheadPolicy policy, Permits permits, long ticket, AdmittedAttempt attempt) {
        if (!permits.answered(ticket)) {
            return false;
        }
        Runnable release = new OwnPermitRelease(
                permits,
                ticket,
                /* failed= */ false,
                policy.meters(),
                policy.environment().clock(),
                /* sinceNanos= */ 0,
                /* timedFor= */ 0,
                /* afterRelease= */ () -> {});
        var _ = rest.whenComplete((_, _) -> releaseWhenEnded(policy, attempt.work(), release));
        return true;
    }

    /** Releases the permit when the work has ended, or at the latest when the grace period is over. */
    private static void releaseWhenEnded(BulkheadPolicy policy, UnfinishedWork work, Runnable release) {
        // Only an attempt's own permit lingers; the enclosing attempt accounts for a nested one.
        if (release instanceof OwnPermitRelease own) {
            own.beginLingering();
        }
        if (work.endIfIdle()) {
            release.run();
            return;
        }
        long grace = policy.graceNanos();
        boolean needsTimer = grace != 0 && grace != Long.MAX_VALUE;
        work.whenEnded(
                release,
                expiry -> needsTimer ? policy.environment().scheduler().schedule(grace, expiry)::cancel : () -> {});
        if (grace == 0) {
            work.end();
        }
    }

    /**
     * Ends the attempt, and returns the action that gives up its permit; null if it never got one. For its own permit,
     * that is an {@link OwnPermitRelease}. For a nested attempt, the action ends the use of the enclosing permit.
     */
    private @Nullable Runnable endAttempt(boolean failed) {
        leaveQueue();
        long held = ticket;
        boolean wasOverdue = overdue != null && !overdue.cancel();
        Runnable leave = leaveEnclosing;
        ticket = NO_TICKET;
        overdue = null;
        leaveEnclosing = null;
        usesWithoutBorrowing = false;
        attempt = null;
        run.unfinishedWork(null);
        if (leave != null) {
            return () -> {
                leave.run();
                afterRelease.run();
            };
        }
        // The OverduePermit has already released the permit. The result is not null, since the attempt had one.
        if (wasOverdue) {
            return () -> {};
        }
        return held == NO_TICKET ? null : newRelease(held, failed);
    }

    /** Ends the wait of a queued attempt, and takes over the permit that it was granted, if any. */
    private void leaveQueue() {
        if (queued != null) {
            collectGrant(queued);
            queued = null;
        }
    }

    /**
     * Sets {@link #ticket} if a queued attempt was granted its own permit, or {@link #leaveEnclosing} if it has
     * borrowed one.
     */
    private void collectGrant(QueuedCall call) {
        boolean leftWithoutPermit = call.leave();
        if (leftWithoutPermit) {
            ticket = NO_TICKET;
            return;
        }
        // Count the attempt as accepted now. This is later than the grant of the permit, but still before the call
        // ends.
        recordAccepted(call.grantedNanos() - waitsSinceNanos);
        sinceNanos = call.grantedNanos();
        leaveEnclosing = call.loan();
        ticket = leaveEnclosing == null ? call.ticket() : NO_TICKET;
    }

    private OwnPermitRelease newRelease(long held, boolean failed) {
        Clock clock = run.environment().clock();
        return new OwnPermitRelease(
                permits, held, failed, policy.meters(), clock, sinceNanos, run.timedFor(), afterRelease);
    }

    /**
     * Releases an attempt's own permit, and records how long it was held. {@link #beginLingering} must precede
     * {@link #run}; between the two, the permit counts as lingering.
     *
     * @param failed whether the attempt has failed or is overdue; false if it was abandoned, and so has no outcome. An
     *     adaptive limit ignores the latency of a quick failure
     */
    private record OwnPermitRelease(
            Permits permits,
            long ticket,
            boolean failed,
            BulkheadMeters meters,
            Clock clock,
            long sinceNanos,
            int timedFor,
            Runnable afterRelease)
            implements Runnable {
        void beginLingering() {
            permits.linger(1);
        }

        @Override
        public void run() {
            permits.release(ticket, failed);
            permits.linger(-1);
            if (timedFor > 0) {
                meters.ended(clock.nanoTime() - sinceNanos, timedFor);
            }
            afterRelease.run();
        }
    }

    /** Returns the time for the meters; 0 if the call is not timed, since they then ignore its durations. */
    private long now() {
        return run.timedFor() == 0 ? 0 : run.environment().clock().nanoTime();
    }
}
