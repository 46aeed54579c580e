package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.internal.UnfinishedWork;
import dev.reknit.runtime.metrics.BulkheadMeters;
import dev.reknit.runtime.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and releases a permit for each attempt of one call. An attempt within an attempt that has a permit of the
 * same bulkhead uses that permit, as unfinished work of the enclosing attempt. Attempts that are asynchronous or can
 * be abandoned borrow it one at a time; the others take a free permit, or wait for whichever permit comes first.
 *
 * <p>An attempt is in one of four states, which {@link #endAttempt} resets:
 *
 * <ul>
 *   <li>It has its own permit: {@link #ticket} is set.
 *   <li>It is in the queue: {@link #queued} is set, until {@link #settleTicket} collects what it was granted.
 *   <li>It has borrowed the enclosing permit: {@link #endNested} is set.
 *   <li>It uses the enclosing permit without borrowing it: {@link #endNested} and {@link #sharesWithoutLoan} are set.
 * </ul>
 *
 * <p>The attempt ends in {@link #after} or {@link #abandoned}. Its permit then <i>lingers</i> until its
 * {@link UnfinishedWork} has ended, at most for the <i>grace period</i>. For a stream, that period begins when the
 * stream ends.
 */
final class BulkheadLayer implements Layer, AdmittedAttempt.Source, IntSupplier {
    private static final long NO_TICKET = Admission.QUIET;

    private final BulkheadPolicy policy;
    private final Permits permits;
    private final Run run;

    /** The deadline of the enclosing calls. The deadlines of this call are not bound while a layer is created. */
    private final Deadline enclosingDeadline;

    /** Runs after each permit is released, and after each nested attempt. */
    private final Runnable released;

    /** The ticket of the attempt's permit; {@link #NO_TICKET} if it has none. */
    private long ticket = NO_TICKET;

    /** The attempt's entry in the queue, which also holds the permit once it is granted; null if it was not queued. */
    private @Nullable QueuedCall queued;

    /** Tells the enclosing attempt that the work of this attempt has ended; null unless this attempt is nested. */
    private @Nullable Runnable endNested;

    /** Whether the attempt uses the enclosing permit without having borrowed it, and so cannot lend it. */
    private boolean sharesWithoutLoan;

    /** The release of the attempt's permit after an enclosing deadline; null if none is scheduled. */
    private @Nullable OverduePermit overdue;

    /** When the attempt got its permit. */
    private long sinceNanos;

    /** When the attempt began to wait for a permit. */
    private long waitsSinceNanos;

    /** The attempt that has the permit, waits for it, or is nested; null between attempts. */
    private @Nullable AdmittedAttempt attempt;

    BulkheadLayer(BulkheadPolicy policy, Permits permits, Run run, long ticket, Runnable released) {
        this.released = released;
        this.permits = permits;
        this.policy = policy;
        this.run = run;
        this.enclosingDeadline = run.method().asynchronous() ? Deadline.current() : Deadline.NONE;
        // The ticket is that of the first attempt. A nested attempt has taken no permit, so its ticket is QUIET.
        if (ticket == Admission.QUIET) {
            AdmittedAttempt enclosing = policy.enclosing(permits);
            if (enclosing != null) {
                join(enclosing, /* borrowed= */ false);
            }
        } else if (ticket != Admission.NOT_ENTERED && ticket != Admission.LEFT) {
            this.ticket = ticket;
            begin(AdmissionStack.take(permits.id, 0));
            recordAccepted(0);
        }
    }

    // ---- acquiring a permit

    @Override
    public @Nullable CompletionStage<?> before() {
        AdmittedAttempt enclosing = policy.enclosing(permits);
        if (enclosing != null) {
            // A nested attempt uses the enclosing permit, unless it must borrow it and it is already lent.
            boolean borrows = policy.borrows(AdmissionStack.ofThread(), permits);
            if (!borrows || enclosing.borrow()) {
                join(enclosing, borrows);
                return null;
            }
        }
        waitsSinceNanos = now();
        int cell = permits.take();
        if (cell != StripedPermits.NONE) {
            accept(cell, enclosing);
        } else if (policy.queues()) {
            enqueue(enclosing);
        } else {
            accept(policy.park(permits, enclosing), enclosing);
        }
        begin(new AdmittedAttempt(permits.id, 0, 0));
        return queued;
    }

    /** Records the permit that an attempt has got: its own from a cell, or else {@link ParkedCall#BORROWED}. */
    private void accept(int cell, @Nullable AdmittedAttempt enclosing) {
        if (enclosing != null && cell == ParkedCall.BORROWED) {
            endNested = share(enclosing, /* borrowed= */ true);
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
            enclosing.offerTo(
                    () -> !enclosing.work().hasEnded() && call.borrow(() -> share(enclosing, /* borrowed= */ true)));
        }
    }

    /** Makes the attempt a part of an enclosing attempt that has a permit. */
    private void join(AdmittedAttempt enclosing, boolean borrowed) {
        endNested = share(enclosing, borrowed);
        sharesWithoutLoan = !borrowed;
        begin(new AdmittedAttempt(permits.id, 0, 0));
        recordAccepted(0);
    }

    /** Keeps the permit of an enclosing attempt in use, until the returned action is run. */
    private static Runnable share(AdmittedAttempt enclosing, boolean borrowed) {
        CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
        enclosing.work().add(ended);
        return () -> {
            if (borrowed) {
                enclosing.giveBack();
            }
            ended.complete(null);
        };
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
        return sharesWithoutLoan ? null : attempt;
    }

    /** Returns the number of attempts whose outcome is still open, for {@link Run#runningAttempts}. */
    @Override
    public int getAsInt() {
        return Math.max(0, permits.running() - permits.lingering());
    }

    // ---- releasing the permit

    /**
     * Schedules the release of the permit for the case that the stage outlives an enclosing deadline and the grace
     * period.
     */
    @Override
    public CompletionStage<?> started(CompletionStage<?> stage) {
        long left = endNested == null ? enclosingDeadline.leftNanos() : Long.MAX_VALUE;
        // False without a deadline, with an unlimited grace period, and if their sum overflows.
        boolean canBecomeOverdue = left < Long.MAX_VALUE - policy.graceNanos();
        if (canBecomeOverdue && settleTicket() != NO_TICKET) {
            Release release = newRelease(ticket, /* failed= */ true);
            overdue = OverduePermit.after(
                    left + policy.graceNanos(), run.environment().scheduler(), () -> {
                        permits.linger(1);
                        release.run();
                    });
        }
        return stage;
    }

    @Override
    public long after() {
        release();
        return PASS;
    }

    /** Releases the permit of the attempt as soon as its work has ended; returns false if the attempt has no permit. */
    boolean release() {
        AdmittedAttempt ended = attempt;
        reportToAdaptiveLimit(/* abandoned= */ false);
        Runnable release = endAttempt(run.failure() != null);
        if (ended == null || release == null) {
            return false;
        }
        CompletableFuture<?> rest = run.rest(run.value());
        if (rest == null) {
            releaseWhenEnded(ended.work(), release);
        } else {
            // The caller is still receiving a stream, so the grace period has not begun.
            var unused = rest.whenComplete((ignored, also) -> releaseWhenEnded(ended.work(), release));
        }
        return true;
    }

    @Override
    public @Nullable Runnable abandoned() {
        AdmittedAttempt ended = attempt;
        reportToAdaptiveLimit(/* abandoned= */ true);
        Runnable release = endAttempt(/* failed= */ false);
        if (ended == null || release == null) {
            return null;
        }
        CompletableFuture<@Nullable Void> finished = new CompletableFuture<>();
        ended.work().add(finished);
        releaseWhenEnded(ended.work(), release);
        return () -> finished.complete(null);
    }

    /** Reports the outcome of an attempt with its own permit to an adaptive limit. */
    private void reportToAdaptiveLimit(boolean abandoned) {
        AdaptiveLimit adaptive = permits.adaptingToTimeouts();
        if (adaptive != null && settleTicket() != NO_TICKET) {
            adaptive.decided(ticket, run, abandoned);
        }
    }

    /** Releases the permit when the work has ended, or at the latest when the grace period is over. */
    private void releaseWhenEnded(UnfinishedWork work, Runnable release) {
        // Only the attempt's own permit lingers; Release.run undoes the count.
        if (release instanceof Release) {
            permits.linger(1);
        }
        long grace = policy.graceNanos();
        work.whenEnded(
                release,
                expiry -> grace == 0 || grace == Long.MAX_VALUE
                        ? () -> {}
                        : run.environment().scheduler().schedule(grace, expiry)::cancel);
        if (grace == 0) {
            work.end();
        }
    }

    /** Ends the attempt, and returns the action that releases its permit; null if it has none. */
    private @Nullable Runnable endAttempt(boolean failed) {
        long held = settleTicket();
        boolean wasOverdue = overdue != null && !overdue.cancel();
        Runnable endOfNested = endNested;
        ticket = NO_TICKET;
        overdue = null;
        endNested = null;
        sharesWithoutLoan = false;
        attempt = null;
        run.unfinishedWork(null);
        if (endOfNested != null) {
            return () -> {
                endOfNested.run();
                released.run();
            };
        }
        // The OverduePermit has already released the permit.
        if (wasOverdue) {
            return () -> {};
        }
        return held == NO_TICKET ? null : newRelease(held, failed);
    }

    /** Returns the ticket of the attempt, and ends its wait in the queue. */
    private long settleTicket() {
        if (queued != null) {
            ticket = granted(queued);
            queued = null;
        }
        return ticket;
    }

    /**
     * Returns the ticket of a queued attempt. If the attempt is still waiting, removes it from the queue and returns
     * {@link #NO_TICKET}.
     */
    private long granted(QueuedCall call) {
        if (call.leave()) {
            return NO_TICKET;
        }
        // Count the attempt as accepted now. This is later than the grant of the permit, but still before the call
        // ends.
        recordAccepted(call.grantedNanos() - waitsSinceNanos);
        sinceNanos = call.grantedNanos();
        endNested = call.loan();
        return endNested == null ? call.ticket() : NO_TICKET;
    }

    private Release newRelease(long held, boolean failed) {
        Clock clock = run.environment().clock();
        return new Release(permits, held, failed, policy.meters(), clock, sinceNanos, run.timedFor(), released);
    }

    /**
     * Releases an attempt's own permit, which must have been counted as lingering, and records how long it was held.
     */
    private record Release(
            Permits permits,
            long ticket,
            boolean failed,
            BulkheadMeters meters,
            Clock clock,
            long sinceNanos,
            int timedFor,
            Runnable released)
            implements Runnable {
        @Override
        public void run() {
            permits.release(ticket, failed);
            permits.linger(-1);
            meters.ended(clock.nanoTime() - sinceNanos, timedFor);
            released.run();
        }
    }

    private long now() {
        return run.environment().clock().nanoTime();
    }
}
