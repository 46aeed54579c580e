package dev.reknit.runtime.lock;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.SuspendFunction;
import dev.reknit.runtime.SuspendedCall;
import org.jspecify.annotations.Nullable;

/** A lease that follows a suspend function from thread to thread, for fencing and reentrancy. */
record CoroutineLease(Lease lease) implements SuspendedCall.Resource {

    /** Attaches a lease to the result of an attempt if that is a suspended call, and returns the result. */
    static @Nullable Object attach(Lease lease, @Nullable Object result) {
        if (result instanceof SuspendedCall call) {
            call.hold(new CoroutineLease(lease));
        }
        return result;
    }

    /** Returns the lease of a name that the calling coroutine holds, or else the current thread; null if none. */
    static @Nullable Lease held(Run run, String name) {
        SuspendedCall caller = run.method().deferred() instanceof SuspendFunction function
                ? function.enclosing(run.arguments())
                : null;
        if (caller == null) {
            return Lease.held(name);
        }
        try (Environment.Binding _ = caller.enter()) {
            return Lease.held(name);
        }
    }

    @Override
    public Environment.Binding enter() {
        lease.enter();
        return lease::leave;
    }

    @Override
    public Environment.Binding use(Runnable cancel) {
        lease.addCoroutine(cancel);
        return () -> lease.removeCoroutine(cancel);
    }
}
