package dev.reknit.runtime.lock;

import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.ReactiveResult;
import dev.reknit.runtime.Run;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Acquires the lock for each attempt of one call. */
final class LockedLayer implements Layer {
    private final LockedPolicy policy;
    private final Run run;
    private String name = "";

    /** The attempt's request for the lock, once the store is open; null if an enclosing call holds the lock. */
    private @Nullable CompletableFuture<NamedLock.Request> request;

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
        ReactiveResult<?> loop = policy.eventLoop();
        if (loop != null && !LeaseRegistry.of(run.environment()).isInMemory()) {
            return admitOffLoop(loop);
        }
        if (outer != null) {
            return null;
        }
        NamedLock lock = policy.lock(name);
        NamedLock.Request newRequest = policy.request(lock);
        CompletableFuture<NamedLock.Request> queued = CompletableFuture.completedFuture(newRequest);
        if (lock.enqueue(newRequest)) {
            lock.serveNext();
        }
        if (run.method().asynchronous() && !newRequest.isDone()) {
            request = queued;
            policy.expire(lock, newRequest);
            return newRequest;
        }
        policy.await(lock, newRequest);
        request = queued;
        return null;
    }

    /** Leaves all work of the store to the scheduler, and then continues on the event loop. */
    private @Nullable CompletionStage<?> admitOffLoop(ReactiveResult<?> loop) {
        String held = name;
        CompletableFuture<?> admitted = CompletableFuture.completedFuture(null);
        if (outer == null) {
            // Requests keep their order unless they have to wait for the store to open.
            boolean isOpen = LeaseRegistry.of(run.environment()).isOpen();
            request = CompletableFuture.supplyAsync(() -> enqueue(held), isOpen ? Runnable::run : this::schedule);
            admitted = request.thenCompose(pending -> pending);
        } else if (!policy.hasMinHold()) {
            return null;
        }
        isHoldRecorded = true;
        return backOn(
                loop, policy.hasMinHold() ? admitted.thenRunAsync(() -> policy.hold(held), this::schedule) : admitted);
    }

    /** Makes the first poll on the scheduler. As on the caller's thread, {@code maxWait} does not cut it short. */
    private NamedLock.Request enqueue(String lockName) {
        NamedLock lock = policy.lock(lockName);
        NamedLock.Request pending = policy.request(lock);
        boolean mustServe = lock.enqueue(pending);
        schedule(() -> {
            if (mustServe) {
                lock.serveNext();
            }
            policy.expire(lock, pending);
        });
        return pending;
    }

    private void schedule(Runnable task) {
        var _ = run.environment().scheduler().schedule(0, task);
    }

    /** Returns a stage that completes on the current event loop, if its library accepts tasks. */
    private static CompletableFuture<?> backOn(ReactiveResult<?> loop, CompletableFuture<?> stage) {
        Executor executor = loop.callersExecutor();
        return executor == null ? stage : stage.whenCompleteAsync((value, failure) -> {}, executor);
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
        return Objects.requireNonNull(request == null ? outer : request.join().lease(), "an attempt without its lock");
    }

    @Override
    public long after() {
        Lease shared = outer;
        outer = null;
        if (shared != null) {
            shared.release();
        }
        NamedLock.Request held = request == null ? null : request.join();
        request = null;
        Lease lease = held == null ? null : held.lease();
        if (held != null && lease != null) {
            String lost = lease.whyLost();
            held.end();
            CompletableFuture<?> release = held.scheduledRelease();
            if (release != null && lost == null && run.failure() == null) {
                ReactiveResult<?> loop = policy.eventLoop();
                if (loop == null || !loop.isPerishable(run.value())) {
                    return awaitRelease(held, release, loop);
                }
                held.releaseNow(); // Blocks the loop, since the value cannot wait for a later turn.
            }
            lost = lost != null ? lost : held.lostBeforeRelease();
            if (lost != null) {
                run.fail(policy.lost(lost, run.failure()));
            }
        }
        return PASS;
    }

    /** Makes the value wait for the store, which may report that the lease was lost. */
    private long awaitRelease(NamedLock.Request held, CompletableFuture<?> release, @Nullable ReactiveResult<?> loop) {
        Object value = run.value();
        CompletableFuture<?> checked = release.thenApply(done -> unlessLost(held, value));
        run.succeed(loop == null ? checked : backOn(loop, checked));
        return AWAIT;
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
        CompletableFuture<NamedLock.Request> queued = request;
        request = null;
        if (queued == null) {
            return null;
        }
        NamedLock.Request held = queued.isDone() && !queued.isCompletedExceptionally() ? queued.join() : null;
        if (held != null && held.isDone()) {
            return held::end;
        }
        var _ = queued.thenAccept(NamedLock.Request::end);
        return null;
    }
}
