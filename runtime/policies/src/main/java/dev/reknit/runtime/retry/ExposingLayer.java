package dev.reknit.runtime.retry;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.AttemptStack;
import dev.reknit.runtime.internal.CallTimeLimit;
import dev.reknit.runtime.internal.DurableAttempts;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the retry layer, and keeps the attempts of one call on the {@link AttemptStack}. A blocking call stays on its
 * thread's stack until the call ends, because the woven method runs the body. An asynchronous call is on the stack only
 * while the body runs.
 */
final class ExposingLayer implements Layer, CallTimeLimit {
    private final RetryLayer retries;
    private final Run run;
    private AttemptStack.Entry attempt = AttemptStack.FIRST;
    private boolean onStack;

    /** Exposes a first attempt. */
    record FirstAttempt(RetryAdmission retries) implements Admission {
        @Override
        public long enter(@Nullable Object self, @Nullable Object key) {
            long ticket = retries.enter(self, key);
            AttemptStack.push(AttemptStack.FIRST);
            return ticket;
        }

        @Override
        public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
            return popIf(retries.leave(ticket, self, key));
        }

        @Override
        public boolean leave(long ticket, @Nullable Object self, @Nullable Object key, @Nullable Object result) {
            return popIf(retries.leave(ticket, self, key, result));
        }

        private static boolean popIf(boolean left) {
            if (left) {
                AttemptStack.pop();
            }
            return left;
        }
    }

    ExposingLayer(RetryLayer retries, Run run, long ticket) {
        this.retries = retries;
        this.run = run;
        onStack = ticket != Admission.NOT_ENTERED && ticket != Admission.LEFT;
        if (run.method().asynchronous()) {
            leave();
        }
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        enter(1, /* lastFailure= */ null);
        return retries.before();
    }

    @Override
    public long callNanosLeft() {
        return retries.callNanosLeft();
    }

    @Override
    public Deadline deadline() {
        return retries.deadline();
    }

    @Override
    public Invoker within(Invoker body) {
        if (!run.method().asynchronous()) {
            return body;
        }
        AttemptStack.Entry current = attempt;
        return (self, arguments) -> {
            AttemptStack.push(current);
            try {
                return body.invoke(self, arguments);
            } finally {
                AttemptStack.pop();
            }
        };
    }

    @Override
    public long after() throws Throwable {
        leave();
        long wait = retries.after();
        if (wait >= 0) {
            enter(attempt.number() + 1, run.failure());
        }
        return wait;
    }

    @Override
    public void interrupted() {
        leave();
        retries.interrupted();
    }

    @Override
    public @Nullable Runnable abandoned() {
        leave();
        return retries.abandoned();
    }

    /**
     * Pushes an attempt onto the stack. For a workflow step, the attempt number includes the attempts made by earlier
     * processes.
     */
    private void enter(int number, @Nullable Throwable lastFailure) {
        leave();
        DurableAttempts step = run.durableAttempts();
        attempt = new AttemptStack.Entry(step == null ? number : step.failed() + 1, lastFailure);
        if (!run.method().asynchronous()) {
            AttemptStack.push(attempt);
            onStack = true;
        }
    }

    private void leave() {
        if (onStack) {
            onStack = false;
            AttemptStack.pop();
        }
    }
}
