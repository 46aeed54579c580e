package dev.reknit.runtime.timeout;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.DetachedAttempt;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.Interrupts;
import dev.reknit.runtime.threads.AttemptThreads;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs each attempt of a blocking call on another thread, and abandons the attempt if it times out. The caller's thread
 * waits for the attempt, and is interrupted by the watch at the deadline.
 */
final class AbandonLayer implements Layer {
    private TimeoutPolicy policy;
    private final AttemptThreads threads;
    private final Run run;
    private long ticket = Admission.NOT_ENTERED;

    AbandonLayer(TimeoutPolicy policy, AttemptThreads threads, Run run) {
        this.threads = threads;
        this.policy = policy;
        this.run = run;
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        policy = policy.forAttempt(run);
        ticket = policy.watch().enter(policy.nanos(), /* interrupts= */ true);
        return null;
    }

    @Override
    public Invoker within(Invoker attempt) {
        return (self, arguments) -> {
            DetachedAttempt detached = new DetachedAttempt(run.carried(), () -> attempt.invoke(self, arguments));
            try {
                threads.start(detached);
            } catch (RuntimeException noThread) {
                run.notStarted();
                throw noThread;
            }
            try {
                return AttemptThreads.await(detached, run.environment());
            } catch (ExecutionException failed) {
                throw failed.getCause();
            } catch (InterruptedException stop) {
                if (!threads.abandon(detached, policy.endsAttempts())) {
                    run.notStarted();
                }
                run.abandon(this, detached);
                if (leave()) {
                    Interrupts.restoreUnlessDeclared(run.method().method(), stop);
                    throw stop;
                }
                throw policy.timedOut(run);
            }
        };
    }

    @Override
    public long after() {
        boolean held = ticket > 0;
        long left = held ? policy.watch().leftNanos(ticket) : 0;
        // The result may have arrived together with the interrupt.
        if (!leave() && !(run.failure() == null && policy.hasEffect(run))) {
            throw policy.timedOut(run);
        }
        if (held) {
            policy.inTime(run, left);
        }
        return PASS;
    }

    @Override
    public @Nullable Runnable abandoned() {
        boolean _ = leave();
        return null;
    }

    /**
     * Unregisters the attempt from the watch, unless it is already unregistered. Returns false if the attempt has timed
     * out.
     */
    private boolean leave() {
        long held = ticket;
        ticket = Admission.LEFT;
        if (held <= 0 || policy.watch().leave(held)) {
            return true;
        }
        policy.watch().leaveLate(held);
        return false;
    }
}
