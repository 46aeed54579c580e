package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.Waiter;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The construction of a durable object by the runtime rather than the application: for {@code Checkpoints.get}, or
 * because a recovered object refers to it. Other threads wait for the construction to end.
 *
 * <p>{@link #run} calls the application's factory, and publishes this activation in a thread-local. The code at the end
 * of the constructor finds it there by {@link #of}. If another object already has the identity, that code calls
 * {@link #lostTo}, and the constructor throws; {@code run} then returns the other object instead of failing. Finally,
 * {@link #end} wakes the threads that {@link #await} the same object.
 */
public final class Activation {
    private static final long DEADLOCK_CHECK_MILLIS = 250;
    private static final ThreadLocal<@Nullable Activation> CURRENT = new ThreadLocal<>();

    private final Identity identity;
    private final boolean replacesProvisional;
    private final boolean movable;
    private final Thread thread = Thread.currentThread();
    private final CountDownLatch ended = new CountDownLatch(1);

    /** The object that had the identity first; null unless {@link #lostTo} was called. */
    private @Nullable Object winner;

    private @Nullable UndoLog callerLog;

    /**
     * Creates an activation owned by the calling thread. If {@code replacesProvisional}, its object may replace an
     * unused one that a container or a recovery has constructed. For {@code movable}, see {@link #isMovable}.
     */
    public Activation(Identity identity, boolean replacesProvisional, boolean movable) {
        this.movable = movable;
        this.identity = identity;
        this.replacesProvisional = replacesProvisional;
    }

    /** Returns the calling thread's activation of an object; null if the application constructs it by itself. */
    public static @Nullable Activation of(Identity identity) {
        Activation current = CURRENT.get();
        return current != null && current.identity.equals(identity) ? current : null;
    }

    /** Returns whether this thread is constructing an object for the runtime, and so may hold its lock. */
    public static boolean isActive() {
        return CURRENT.get() != null;
    }

    /**
     * Returns whether this thread is constructing the given object as a movable object, of which every process of a
     * shared store may hold a copy.
     */
    public static boolean isMovable(Identity identity) {
        Activation current = of(identity);
        return current != null && current.movable;
    }

    /** Returns the undo log of this thread's outermost call, which {@link #run} hides; null if there is none. */
    static @Nullable UndoLog outermostLog() {
        Activation current = CURRENT.get();
        return current != null && current.callerLog != null ? current.callerLog : UndoLog.current();
    }

    public boolean replacesProvisional() {
        return replacesProvisional;
    }

    /** Notes that another object already has the identity, so that the constructor is about to throw. */
    public void lostTo(Object other) {
        winner = other;
    }

    /**
     * Returns the constructed object, or the one that had its identity first. Other threads share the object, so a
     * rollback of the caller must not undo its construction.
     */
    public Object run(Supplier<?> construction) {
        Activation outer = CURRENT.get();
        callerLog = outermostLog();
        CURRENT.set(this);
        try {
            AtomicReference<@Nullable Object> constructed = new AtomicReference<>();
            if (UndoLog.current() == null) {
                constructed.set(construction.get());
            } else {
                UndoLog.apart(() -> constructed.set(construction.get()));
            }
            return Objects.requireNonNull(constructed.get(), () -> "The factory returned null for " + identity);
        } catch (RuntimeException failure) {
            if (winner == null) {
                throw failure;
            }
            return winner;
        } finally {
            CURRENT.set(outer);
        }
    }

    public boolean isOfThisThread() {
        return thread == Thread.currentThread();
    }

    public void end() {
        ended.countDown();
    }

    /** Waits for the construction to end, and preserves the interrupt status. */
    public void await() {
        // The JVM does not report the monitors of a virtual thread. So unless such a thread is in a call or a
        // construction, no deadlock of it can be found, and thousands of them need not poll.
        boolean polls = !Thread.currentThread().isVirtual() || isActive() || UndoLog.current() != null;
        boolean interrupted = false;
        try (Waiter waiter = Waiter.begin(
                () -> ended.getCount() == 0 ? null : thread, () -> "waits for " + identity + " to be loaded")) {
            while (ended.getCount() > 0) {
                try {
                    if (!polls) {
                        ended.await();
                    } else if (!ended.await(DEADLOCK_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                        waiter.check(
                                "do not use other durable objects in its constructor or in an @AfterRecovery method");
                    }
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
