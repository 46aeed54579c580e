package dev.reknit.runtime.lock;

import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.ReactiveResult;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.time.Scheduler;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Acquires the lock for each attempt of one call. */
final class LockedLayer implements Layer {
    private final LockedPolicy policy;
    private final Run run;
    private String name = "";

    /** The attempt's request for the lock; null if an enclosing call holds it. */
    private NamedLock.@Nullable Request request;

    /**
     * The lease of an enclosing call. This layer holds a reference to the lease, because the enclosing call may end
     * before the stage of this call completes.
     */
    private @Nullable Lease outer;

    /** Whether the admission has recorded the minimum hold time, so that the attempt need not. */
    private boolean isHoldRecorded;

    LockedLayer(LockedPolicy policy, Run run) {
        this.policy = policy;
        this.run = run;
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        name = policy.lockName(run);
        isHoldRecorded = false;
        Lease around = policy.held(run, name);
        outer = around != null && around.retain() ? around : null;
        if (outer != null) {
            return null;
        }
        NamedLock lock = policy.lock(name);
        NamedLock.Request newRequest = policy.request(lock, ReactiveResult.of(run));
        boolean mustServe = lock.enqueue(newRequest);
        if (newRequest.mustNotBlock()) {
            request = newRequest;
            return acquireOnScheduler(lock, newRequest, mustServe);
        }
        if (mustServe) {
            lock.serveNext();
        }
        if (run.method().asynchronous() && !newRequest.isDone()) {
            request = newRequest;
            policy.expire(lock, newRequest);
            return newRequest;
        }
        policy.await(lock, newRequest);
        request = newRequest;
        return null;
    }

    /** Makes the first poll on the scheduler. As on the caller's thread, {@code maxWait} does not cut it short. */
    private CompletionStage<?> acquireOnScheduler(NamedLock lock, NamedLock.Request pending, boolean mustServe) {
        Scheduler scheduler = run.environment().scheduler();
        var unused = scheduler.schedule(0, () -> {
            if (mustServe) {
                lock.serveNext();
            }
            policy.expire(lock, pending);
        });
        isHoldRecorded = true;
        String held = name;
        return policy.hasMinHold()
                ? pending.thenRunAsync(() -> policy.hold(held), task -> scheduler.schedule(0, task))
                : pending;
    }

    @Override
    public Invoker within(Invoker attempt) {
        return (self, arguments) -> {
            Lease lease = lease();
            if (!isHoldRecorded) {
                policy.hold(name);
            }
            lease.enter();
            try {
                return CoroutineLease.attach(lease, attempt.invoke(self, arguments));
            } finally {
                lease.leave();
                if (!run.method().asynchronous()) {
                    policy.keepForTransaction(lease);
                }
            }
        };
    }

    private Lease lease() {
        return Objects.requireNonNull(request == null ? outer : request.lease(), "an attempt without its lock");
    }

    @Override
    public long after() {
        Lease shared = outer;
        outer = null;
        if (shared != null) {
            shared.release();
        }
        NamedLock.Request held = request;
        request = null;
        Lease lease = held == null ? null : held.lease();
        if (held != null && lease != null) {
            String lost = lease.whyLost();
            held.end();
            CompletableFuture<?> release = held.scheduledRelease();
            if (release != null && lost == null && awaitsRelease()) {
                Object value = run.value();
                run.succeed(release.thenApply(done -> unlessLost(held, value)));
                return AWAIT;
            }
            lost = lost != null ? lost : held.lostBeforeRelease();
            if (lost != null) {
                run.fail(policy.lost(lost, run.failure()));
            }
        }
        return PASS;
    }

    /** Returns whether the outcome waits for the store, which may report that the lease was lost. */
    private boolean awaitsRelease() {
        return run.failure() == null
                && !Objects.requireNonNull(ReactiveResult.of(run)).isPerishable(run.value());
    }

    private @Nullable Object unlessLost(NamedLock.Request held, @Nullable Object value) {
        String lost = held.lostBeforeRelease();
        if (lost != null) {
            throw policy.lost(lost, /* failure= */ null);
        }
        return value;
    }

    @Override
    public boolean holdsPermit() {
        return true;
    }

    @Override
    public @Nullable Runnable abandoned() {
        Lease shared = outer;
        outer = null;
        if (shared != null) {
            return shared::release;
        }
        NamedLock.Request held = request;
        request = null;
        if (held != null && !held.isDone()) {
            held.end();
            return null;
        }
        return held == null ? null : held::end;
    }
}
