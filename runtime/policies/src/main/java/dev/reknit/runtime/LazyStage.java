package dev.reknit.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.repeat.AttemptMark;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The stage of an attempt whose work {@linkplain #start starts} only once the policies follow the stage. A source may
 * emit or block while it is being subscribed to, and its values and its cancellation cannot wait for that to return.
 *
 * <p>A cancellation reaches the work at once. If the work is still starting, the stage completes only when the start
 * returns, so that the attempt keeps its permits and locks while it occupies a thread. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public abstract class LazyStage extends CompletableFuture<@Nullable Object> {
    // The attempt, in which the start runs. Set before any other thread has this stage.
    private Deadline deadline = Deadline.NONE;
    private @Nullable AttemptMark mark;
    private AdmittedAttempt[] admitted = AdmittedAttempt.NONE;

    /** The call that receives the outcome, at less cost than a dependent stage; null if there is none. */
    private @Nullable PendingCall pending;

    /** Cancels the work in the caller's context; null for the cancelling thread. */
    private @Nullable Executor executor;

    @GuardedBy("this")
    private boolean hasBegun;

    @GuardedBy("this")
    private boolean isStarting;

    @GuardedBy("this")
    private @Nullable Runnable canceller;

    /** Written under the lock. */
    private volatile boolean stopped;

    /** Starts the work, which completes this stage. An exception is passed to {@link #workFailed}. */
    protected abstract void begin();

    /** Receives the failure of the work. */
    protected void workFailed(Throwable failure) {
        completeExceptionally(failure);
    }

    /** Makes the start a part of an attempt. */
    final void belongTo(Deadline limit, @Nullable AttemptMark attempt, AdmittedAttempt[] admissions) {
        deadline = limit;
        mark = attempt;
        admitted = admissions;
    }

    /** Returns the watch of the work's elements; null if the work has a single value. Call it before the start. */
    @Nullable
    StreamWatch watch(Environment environment) {
        return null;
    }

    /** Passes the outcome of the work to a call. Call it before the start. */
    final void reportTo(PendingCall call) {
        pending = call;
    }

    @Override
    public boolean complete(@Nullable Object value) {
        boolean completed = super.complete(value);
        if (completed && pending != null) {
            pending.apply(value, /* failure= */ null);
        }
        return completed;
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        boolean completed = super.completeExceptionally(failure);
        if (completed && pending != null) {
            pending.apply(/* result= */ null, failure);
        }
        return completed;
    }

    final void cancelOn(@Nullable Executor callers) {
        executor = callers;
    }

    /** Starts the work of a lazy stage, unless it has started or was cancelled. Ignores any other object. */
    public static void start(@Nullable Object stage) {
        if (stage instanceof LazyStage lazy && lazy.claimStart()) {
            lazy.run();
        }
    }

    private synchronized boolean claimStart() {
        if (hasBegun || stopped || isDone()) {
            return false;
        }
        hasBegun = true;
        isStarting = true;
        return true;
    }

    private void run() {
        long before = AdmissionStack.bind(admitted, /* hides= */ false);
        try (Environment.Binding limited = deadline.bindWhileAwaiting(this);
                AttemptMark.Binding marked = mark == null ? AttemptMark.Binding.NONE : mark.bind()) {
            begin();
        } catch (Throwable failure) {
            workFailed(failure);
        } finally {
            AdmissionStack.unbind(before);
            synchronized (this) {
                isStarting = false;
            }
        }
        if (stopped) {
            super.cancel(true);
        }
    }

    /** Sets the action that cancels the work, or runs it if the work has been stopped. */
    protected final void onCancel(Runnable action) {
        synchronized (this) {
            if (!stopped) {
                canceller = action;
                return;
            }
        }
        action.run();
    }

    /** Returns whether the work was cancelled, so that nobody receives its further signals. */
    protected final boolean isStopped() {
        return stopped;
    }

    /**
     * Cancels the work once, even if this stage has its value.
     *
     * @param here whether to bypass the caller's executor, which the work may be occupying
     * @return whether the work is still starting
     */
    protected final boolean stop(boolean here) {
        Runnable action;
        boolean starting;
        synchronized (this) {
            stopped = true;
            action = canceller;
            canceller = null;
            starting = isStarting;
        }
        if (action != null && (here || starting || executor == null)) {
            action.run();
        } else if (action != null && executor != null) {
            executor.execute(action);
        }
        return starting;
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return isDone() || stop(/* here= */ false) ? isCancelled() : super.cancel(mayInterruptIfRunning);
    }
}
