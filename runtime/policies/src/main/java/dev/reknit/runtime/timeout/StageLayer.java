package dev.reknit.runtime.timeout;

import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.FutureInterface;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Stages;
import dev.reknit.runtime.StreamWatch;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The timeout of an asynchronous call. It wraps the stage of each attempt, and the admission stage of an inner layer,
 * in a stage that fails at the deadline.
 */
final class StageLayer implements Layer {
    /** Replaced for each attempt, because a {@code callTimeout} may shorten the limit. */
    private TimeoutPolicy policy;

    private final Run run;
    private Deadline deadline = Deadline.NONE;

    /** Whether the attempt has timed out. Written before the stage fails, and read only after the stage has failed. */
    private boolean late;

    /** Whether the attempt was pending when its method returned, however far it has come since. */
    private boolean wasPending;

    /**
     * Creates the layer. A positive ticket means that the fast path has registered the first attempt's deadline on the
     * caller's thread, in the policy's {@code Watch}. The layer takes that deadline over, because the thread returns
     * before the call completes.
     */
    StageLayer(TimeoutPolicy policy, Run run, long ticket) {
        this.policy = policy;
        this.run = run;
        if (ticket > 0) {
            deadline = Deadline.ofCall(run.environment(), ticket);
            boolean _ = policy.watch().leave(ticket);
            wasPending = run.wasPending();
        }
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        wasPending = false;
        policy = policy.forAttempt(run);
        deadline = Deadline.in(run.environment(), policy.nanos());
        return null;
    }

    @Override
    public Deadline deadline() {
        return deadline;
    }

    @Override
    public @Nullable Consumer<StreamWatch> watch() {
        return policy.gapLimit(run);
    }

    @Override
    public CompletionStage<?> waiting(CompletionStage<?> admission) {
        return new Timed(admission, /* isAttempt= */ false);
    }

    @Override
    public CompletionStage<?> started(CompletionStage<?> stage) {
        boolean isComplete = stage instanceof CompletableFuture<?> future && future.isDone();
        if (!isComplete && failsIfLate() && deadline.leftNanos() == 0) {
            // The method has blocked beyond the deadline. A timer would race with the start of its lazy work.
            late = true;
            timeUp(stage);
            return CompletableFuture.failedFuture(policy.timedOut(run));
        }
        if (!isComplete) {
            return new Timed(stage, /* isAttempt= */ true);
        }
        // No timer was set for a stage that is already complete, but its work may have blocked the starting thread
        // until after the deadline.
        if (failsIfLate() && deadline.leftNanos() == 0) {
            if (!stage.toCompletableFuture().isCompletedExceptionally() && policy.hasEffect(run)) {
                return stage;
            }
            late = true;
            stage.thenAccept(run::track);
            return CompletableFuture.failedFuture(policy.timedOut(run));
        }
        if (!wasPending && deadline.leftNanos() == 0) {
            policy.returnedLate();
        }
        return stage;
    }

    /**
     * Returns whether a stage that was complete only after the deadline fails the call. It does if the work is
     * deferred, as with a publisher. A method that returns a future and blocks instead keeps its result, and is only
     * reported.
     */
    private boolean failsIfLate() {
        return run.method().deferred() != null && !(run.method().deferred() instanceof FutureInterface);
    }

    private void timeUp(CompletionStage<?> attempt) {
        run.abandon(this, attempt);
        if (policy.endsAttempts()) {
            Stages.cancel(attempt, true);
        }
    }

    @Override
    public long after() {
        endAttempt();
        return PASS;
    }

    /** Counts a cancelled attempt as one that has not timed out, unless its deadline came first. */
    @Override
    public @Nullable Runnable abandoned() {
        endAttempt();
        return null;
    }

    private void endAttempt() {
        if (!late) {
            policy.inTime(run, deadline.leftNanos());
        }
        late = false;
    }

    /** Completes like another stage, or fails at the deadline. It is its own timer task and callback. */
    private final class Timed extends CompletableFuture<@Nullable Object>
            implements Runnable, BiConsumer<@Nullable Object, @Nullable Throwable> {
        private final CompletionStage<?> stage;
        private final Cancellable timer;

        /** False if the stage is an admission. */
        private final boolean isAttempt;

        /** Guarded by this. */
        private boolean isDecided;

        Timed(CompletionStage<?> stage, boolean isAttempt) {
            this.isAttempt = isAttempt;
            this.stage = stage;
            this.timer = run.environment().scheduler().schedule(deadline.leftNanos(), this);
            stage.whenComplete(this);
        }

        /** Returns true for whichever comes first: the deadline, the completion of the stage, or a cancellation. */
        private synchronized boolean decide() {
            boolean isFirst = !isDecided;
            isDecided = true;
            return isFirst;
        }

        /** Ends the work at the deadline, and then fails this stage. */
        @Override
        public void run() {
            if (!decide()) {
                return;
            }
            late = true;
            try {
                if (isAttempt) {
                    timeUp(stage);
                } else {
                    Stages.cancel(stage, true);
                }
                completeExceptionally(policy.timedOut(run));
            } catch (RuntimeException | Error broken) {
                completeExceptionally(broken); // Nothing else completes this stage now.
            }
        }

        @Override
        public void accept(@Nullable Object value, @Nullable Throwable failure) {
            timer.cancel();
            if (!decide()) {
                return;
            }
            if (failure == null) {
                complete(value);
            } else {
                completeExceptionally(failure);
            }
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            if (decide()) {
                timer.cancel();
                // A cancelled attempt of an intercepted (MicroProfile) method keeps its bulkhead permit until it ends.
                if (isAttempt && run.method().isIntercepted()) {
                    run.abandon(StageLayer.this, stage);
                }
                super.cancel(mayInterruptIfRunning);
                stage.thenAccept(run::track);
                Stages.cancel(stage, mayInterruptIfRunning);
            }
            return isCancelled();
        }
    }
}
