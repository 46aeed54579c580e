package dev.reknit.runtime.lock;

import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import java.util.Objects;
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

    LockedLayer(LockedPolicy policy, Run run) {
        this.policy = policy;
        this.run = run;
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        name = policy.lockName(run);
        Lease around = policy.held(run, name);
        outer = around != null && around.retain() ? around : null;
        if (outer != null) {
            return null;
        }
        NamedLock lock = policy.lock(name);
        NamedLock.Request newRequest = policy.request(lock);
        if (run.method().asynchronous() && !newRequest.isDone()) {
            request = newRequest;
            policy.expire(lock, newRequest);
            return newRequest;
        }
        policy.await(lock, newRequest);
        request = newRequest;
        return null;
    }

    @Override
    public Invoker within(Invoker attempt) {
        return (self, arguments) -> {
            Lease lease = lease();
            policy.hold(name);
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
            lost = lost != null ? lost : held.lostBeforeRelease();
            if (lost != null) {
                run.fail(policy.lost(lost, run.failure()));
            }
        }
        return PASS;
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
