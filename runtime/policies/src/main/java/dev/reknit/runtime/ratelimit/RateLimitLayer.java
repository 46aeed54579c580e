package dev.reknit.runtime.ratelimit;

import dev.reknit.OnOutage;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.RateLimitStore;
import dev.reknit.runtime.RateLimitStores;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.StreamWatch;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets a permit for each attempt of one call, and waits for it on the caller's thread or as a stage.
 *
 * <p>A <i>request</i> is a future that completes with {@link Limit#TAKEN}, which is 0, or with the positive delay of a
 * rejection. A local limiter supplies it directly, and counts it. For a shared limit, the back end first answers with a
 * <i>reservation</i>, which this class counts and converts to a request.
 */
final class RateLimitLayer implements Layer {
    private final RateLimitPolicy policy;
    private final Run run;

    /** Completed when the attempt stops waiting, which cancels its request. */
    private CompletableFuture<Boolean> abandonSignal = new CompletableFuture<>();

    private long requestedAt;
    private long nanosBeforeReserve;

    /** Whether this layer has admitted an attempt, and when. One from the fast path is not measured. */
    private boolean isAdmitted;

    private long admittedAt;

    /** Whether the current attempt got its permit within the {@link AttemptReserve}. */
    private boolean isLate;

    /** The source of the current attempt's permits. */
    private volatile PermitOrigin origin = PermitOrigin.LOCAL;

    /** Null unless the limit is settled, and has admitted the current attempt. */
    private volatile @Nullable Settlement settlement;

    private enum PermitOrigin {
        LOCAL,
        BACK_END,
        /** The attempt was admitted without permits, during an outage of the back end. */
        NONE
    }

    RateLimitLayer(RateLimitPolicy policy, Run run) {
        this.policy = policy;
        this.run = run;
    }

    @Override
    public @Nullable CompletionStage<?> before() throws ExecutionException {
        long waitLimit = policy.waitLimitNanos();
        AttemptReserve reserve = policy.attemptReserve;
        if (reserve != null) {
            requestedAt = now();
            nanosBeforeReserve = reserve.nanosBefore(run);
            waitLimit = Math.min(waitLimit, reserve.waitLimitNanos(run, requestedAt));
        }
        if (run.method().asynchronous()) {
            return staged(waitLimit);
        }
        try {
            admitOrReject(await(
                    policy.isShared()
                            ? toRequest(policy.reserve(run, waitLimit).get(), waitLimit)
                            : policy.request(run, waitLimit)));
            return null;
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            policy.state().count(/* accepted= */ false);
            throw policy.rejection(
                    "the thread was interrupted while it waited for a permit",
                    policy.state().settings().permitNanos(),
                    "");
        }
    }

    private void admitOrReject(long outcome) {
        AttemptReserve reserve = policy.attemptReserve;
        if (reserve != null) {
            isAdmitted = outcome == Limit.TAKEN;
            admittedAt = now();
            isLate = isAdmitted && admittedAt - requestedAt > nanosBeforeReserve;
            if (!isAdmitted || isLate) {
                reserve.noteBacklog(run, now());
            }
        }
        policy.admitOrReject(outcome);
        settlement = origin == PermitOrigin.NONE ? null : policy.settlement(run, origin == PermitOrigin.BACK_END);
    }

    @Override
    public @Nullable Consumer<StreamWatch> watch() {
        return settlement;
    }

    private long now() {
        return run.environment().clock().nanoTime();
    }

    /** Requests a permit without blocking. Returns the stage to wait for; null if the permit was granted at once. */
    private @Nullable CompletionStage<?> staged(long waitLimit) {
        CompletableFuture<Boolean> signal = abandonSignal;
        if (policy.isShared()) {
            // Continue on the scheduler, because the method body must not run on one of the rate limit store's few
            // threads.
            Executor onScheduler = task -> run.environment().scheduler().schedule(0, task);
            return policy.reserve(run, waitLimit)
                    .thenComposeAsync(answer -> whenAdmitted(toRequest(answer, waitLimit), signal), onScheduler);
        }
        CompletableFuture<Long> request = policy.request(run, waitLimit);
        if (!request.isDone()) {
            return whenAdmitted(request, signal);
        }
        admitOrReject(request.join());
        return null;
    }

    /** Returns a stage that completes with the permit, or fails with the rejection. The signal cancels the request. */
    private CompletableFuture<Void> whenAdmitted(CompletableFuture<Long> request, CompletableFuture<Boolean> signal) {
        var _ = signal.thenRun(() -> request.cancel(false));
        return request.thenAccept(this::admitOrReject);
    }

    /**
     * Converts the answer of the back end, which is empty during an outage. A granted permit may be due only after a
     * delay.
     */
    private CompletableFuture<Long> toRequest(Optional<RateLimitStore.Reservation> answer, long waitLimit) {
        if (answer.isEmpty()) {
            origin = policy.onOutage() == OnOutage.LOCAL ? PermitOrigin.LOCAL : PermitOrigin.NONE;
            return duringOutage(waitLimit);
        }
        origin = PermitOrigin.BACK_END;
        long delay = answer.get().delay().toNanos();
        boolean granted = answer.get().granted();
        policy.state().count(granted);
        if (!granted || delay <= 0) {
            return CompletableFuture.completedFuture(granted ? Limit.TAKEN : Math.max(1, delay));
        }
        CompletableFuture<Long> due = new CompletableFuture<>();
        Cancellable timer = run.environment().scheduler().schedule(delay, () -> due.complete(Limit.TAKEN));
        var _ = due.exceptionally(cancelled -> {
            timer.cancel();
            return delay; // Nobody reads this value.
        });
        return due;
    }

    private CompletableFuture<Long> duringOutage(long waitLimit) {
        if (policy.onOutage() == OnOutage.LOCAL) {
            return policy.request(run, waitLimit);
        }
        policy.state().count(policy.onOutage() == OnOutage.ALLOW);
        if (policy.onOutage() == OnOutage.REJECT) {
            throw policy.rejection(
                    "the back end of the shared limit is down",
                    RateLimitStores.RETRY_INTERVAL.toNanos(),
                    ", or change onOutage");
        }
        return CompletableFuture.completedFuture(Limit.TAKEN);
    }

    /** Parks through the clock, so that virtual time advances. */
    private long await(CompletableFuture<Long> request) throws InterruptedException {
        if (!request.isDone()) {
            Thread thread = Thread.currentThread();
            var _ = request.thenRun(() -> LockSupport.unpark(thread));
        }
        while (!request.isDone()) {
            if (Thread.currentThread().isInterrupted() && request.cancel(false)) {
                throw new InterruptedException();
            }
            run.environment().clock().park(policy.state().settings().windowNanos());
        }
        return request.join();
    }

    @Override
    public long after() {
        AttemptReserve reserve = policy.attemptReserve;
        if (reserve != null && isLate && run.failure() instanceof TimeoutException) {
            reserve.noteTimeout(run, now() - admittedAt, now());
        } else if (reserve != null && isAdmitted && run.failure() == null) {
            reserve.noteAnswer(now() - admittedAt);
        }
        policy.ended(run);
        Settlement admitted = settlement;
        if (admitted != null) {
            settlement = null;
            admitted.attemptEnded();
        }
        return PASS;
    }

    @Override
    public @Nullable Runnable abandoned() {
        settlement = null; // The attempt may still be running, so its estimate stands.
        abandonSignal.complete(true);
        abandonSignal = new CompletableFuture<>();
        return null;
    }
}
