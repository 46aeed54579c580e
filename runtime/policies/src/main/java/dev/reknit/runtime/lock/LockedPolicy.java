package dev.reknit.runtime.lock;

import dev.reknit.BreakerScope;
import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.ReactiveResult;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.internal.KeyedLockNames;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.metrics.LockMeters;
import dev.reknit.runtime.scope.CallScope;
import dev.reknit.runtime.scope.Keys;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Nanos;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes attempts wait for a named lock. Each attempt needs a request to the lock store, so there is no fast path. */
final class LockedPolicy implements Policy {
    private final Locked locked;
    private final CallScope scope;
    private final String baseName;
    private final Guarded method;
    private final Environment environment;
    private final long maxWaitNanos;
    private final long minHoldNanos;
    private final LockMeters meters;
    private final TransactionWatch spring;

    /** Recognize the event loops; empty for a method that blocks anyway. */
    private final List<ReactiveResult<?>> libraries;

    LockedPolicy(Locked locked, PlanContext context) {
        Violation.refuseAny(
                new LockNumbers(locked.value(), locked.maxWait()).violations(locked.minHold()), "Locked", "");
        this.locked = locked;
        this.scope = new CallScope("Locked", locked.scope(), locked.value(), context);
        this.baseName = locked.value()
                + (locked.scope() == BreakerScope.CLASS
                        ? "[class=" + Keys.text(context.bean().getName()) + "]"
                        : "");
        this.method = context.method();
        this.environment = context.environment();
        this.maxWaitNanos = Nanos.of(locked.maxWait(), locked.maxWaitUnit());
        this.minHoldNanos = Nanos.of(locked.minHold(), locked.minHoldUnit());
        this.meters = new LockMeters(context.meters());
        ClassLoader loader = method.site().owner().getClassLoader();
        this.spring = SpringTransactions.of(loader);
        this.libraries = method.asynchronous() ? ReactiveResult.providers(loader) : List.of();
        DeferredResult<?> adapter = method.deferred();
        for (ReactiveResult<?> each : libraries) {
            if ((adapter == null || adapter.givesOneValue()) && each.isPerishableType(method.valueType())) {
                throw perishable(method.valueType());
            }
        }
    }

    @Override
    public String name() {
        return "Locked";
    }

    @Override
    public Admission admission() {
        return Admission.DETOUR;
    }

    @Override
    public Layer around(Run run, long ticket) {
        return new LockedLayer(this, run);
    }

    /** Returns the name of the lock that a call needs. */
    String lockName(Run run) {
        return scope.isKeyed()
                ? KeyedLockNames.of(baseName, scope.keyText(run.self(), scope.argumentOf(run)))
                : baseName;
    }

    /** Returns the lease that an enclosing call already holds; null if there is none. */
    @Nullable
    Lease held(Run run, String lockName) {
        return CoroutineLease.held(run, "lock " + lockName);
    }

    /** Holds the lock of a finished attempt until all surrounding transactions have ended. */
    void keepForTransaction(Lease lease) {
        lease.keepForTransactions(spring, environment);
    }

    /** Records the minimum hold time before the body runs, so that it survives a crash. */
    void hold(String lockName) {
        if (minHoldNanos > 0) {
            try {
                lock(lockName).holdFor(minHoldNanos);
            } catch (RuntimeException e) {
                throw unusable(e);
            }
        }
    }

    boolean hasMinHold() {
        return minHoldNanos > 0;
    }

    /** Returns the library whose event loop is the current thread; null if the thread may block. */
    @Nullable
    ReactiveResult<?> eventLoop() {
        for (ReactiveResult<?> each : libraries) {
            if (each.isOnEventLoop()) {
                return each;
            }
        }
        return null;
    }

    /** Returns the exception for a result that cannot wait for the release of the lock. */
    private IllegalArgumentException perishable(Class<?> type) {
        return new IllegalArgumentException("Locked(\"" + locked.value() + "\") on " + method.site()
                + ": the result, a "
                + type.getName() + ", is or holds a ReadStream of Vert.x, which would lose its data while the lock is"
                + " released. Read the stream in the method and return its content, as with"
                + " compose(HttpClientResponse::body)");
    }

    /** Creates a request for a lock, and counts its outcome. */
    NamedLock.Request request(NamedLock lock) {
        NamedLock.Request request = lock.request(maxWaitNanos, this::unusable, () -> eventLoop() != null);
        long began = environment.clock().nanoTime();
        var _ = request.whenComplete((done, failure) -> {
            if (failure == null) {
                meters.acquired(environment.clock().nanoTime() - began);
            } else {
                meters.rejected();
            }
        });
        return request;
    }

    NamedLock lock(String lockName) {
        try {
            return LeaseRegistry.of(environment)
                    .lock(lockName, method.site().owner().getClassLoader());
        } catch (RefusedCallException noLockStore) {
            throw noLockStore;
        } catch (IllegalArgumentException misconfigured) {
            throw unusable(new SetupException("" + misconfigured.getMessage(), misconfigured));
        } catch (RuntimeException e) {
            throw unusable(e);
        }
    }

    private LockedException unusable(RuntimeException cause) {
        return new LockedException(
                name(), "Locked on " + method.site() + ": the lock store is unusable: " + cause.getMessage(), cause);
    }

    /** Blocks until the lock is acquired, for at most {@code maxWait}. */
    void await(NamedLock lock, NamedLock.Request request) {
        boolean got = false;
        try {
            got = lock.await(request);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw rejection("the thread was interrupted while it waited, and " + lock.refusal());
        } finally {
            if (!got) {
                request.end();
            }
        }
        if (!got) {
            throw tooLate(lock);
        }
    }

    /** Fails the request of an asynchronous attempt after {@code maxWait}. */
    void expire(NamedLock lock, NamedLock.Request request) {
        var expiry =
                Daemons.schedule(environment.scheduler(), request.remainingNanos(), () -> request.fail(tooLate(lock)));
        var _ = request.whenComplete((done, failure) -> expiry.cancel());
    }

    private LockedException tooLate(NamedLock lock) {
        return rejection("it was not free within " + Nanos.text(maxWaitNanos) + ": " + lock.refusal()
                + ". Raise maxWait, or let the caller try again later");
    }

    private LockedException rejection(String why) {
        return new LockedException(name(), "Locked(\"" + locked.value() + "\") on " + method.site() + ": " + why, null);
    }

    /** Returns the exception for a call that lost its lock while it ran. */
    LockedException lost(String why, @Nullable Throwable failure) {
        return new LockedException(
                name(),
                "Locked(\"" + locked.value() + "\") on " + method.site() + ": the lock was lost while the method ran: "
                        + why + ". Another holder may have run at the same time",
                failure);
    }
}
