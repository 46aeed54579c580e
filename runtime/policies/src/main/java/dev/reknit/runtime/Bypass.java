package dev.reknit.runtime;

import dev.reknit.runtime.internal.ContainerTransactions;
import dev.reknit.runtime.internal.UnguardedFailure;
import org.jspecify.annotations.Nullable;

/**
 * Lets a call enter a woven method without passing its policies, because a {@link MethodGuard} applies them further
 * out. Unlike a direct call of the body, it passes other instrumentation of the method, such as a spy.
 *
 * <p>The caller marks its thread. The gate sends a marked call on the {@linkplain SlowPathSignal slow path}, clears the
 * mark and runs the body, so recursive calls are guarded as usual. Only gates that have a bypass look for the mark.
 *
 * <p>An unmarked call that {@linkplain ContainerTransactions#lacksTransaction lacks its transaction} takes the same
 * path, and is handed to the container. Thread-safe.
 */
final class Bypass {
    private static final ThreadLocal<@Nullable Bypass> MARK = new ThreadLocal<>();

    private final PolicyChain chain;

    Bypass(Guarded method) {
        chain = PolicyChain.ofBypass(method);
    }

    /** Calls the woven method with this thread marked. Wraps a failure that occurs while the mark is still set. */
    @Nullable
    Object enter(Attempt entry) throws Throwable {
        Bypass outer = MARK.get();
        MARK.set(this);
        try {
            return entry.make();
        } catch (Throwable failure) {
            throw isMarked() ? new UnguardedFailure(failure) : failure;
        } finally {
            MARK.set(outer);
        }
    }

    boolean isMarked() {
        return MARK.get() == this;
    }

    /** Returns whether a call on an object must bypass the woven policies. */
    boolean takes(@Nullable Object self) {
        return isMarked() || lackingTransaction(self) != null;
    }

    private @Nullable ContainerTransactions lackingTransaction(@Nullable Object self) {
        for (ContainerTransactions each : ContainerTransactions.OPEN) {
            if (self != null && each.lacksTransaction(self, chain.method().method())) {
                return each;
            }
        }
        return null;
    }

    PolicyChain chain() {
        return chain;
    }

    /** Executes a call for which {@link #takes} returned true, and returns its result as a finished run. */
    Run runBody(@Nullable Object self, @Nullable Object[] arguments) {
        ContainerTransactions container = isMarked() ? null : lackingTransaction(self);
        MARK.set(null);
        Run run = new Run(chain, self, arguments, /* tickets= */ null, /* body= */ null, /* timedFor= */ 0);
        try {
            run.succeed(
                    container == null || self == null
                            ? chain.method().body().invoke(self, arguments)
                            : container.callInTransactions(self, chain.method().method(), arguments));
        } catch (Throwable failure) {
            throw Gate.undeclared(failure);
        }
        run.end();
        return run;
    }
}
