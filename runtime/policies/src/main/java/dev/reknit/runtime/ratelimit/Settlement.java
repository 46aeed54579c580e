package dev.reknit.runtime.ratelimit;

import dev.reknit.RateLimit;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.StreamWatch;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Finds the permits that one admitted attempt has used, for {@link RateLimit#permitsUsed}, and passes the difference
 * to its estimate on to the limit, once. Wherever the use is unknown, the estimate stands. Thread-safe.
 */
final class Settlement implements Consumer<StreamWatch>, StreamWatch.Reader {

    private static final long UNKNOWN = -1;

    private final Run run;
    private final Invoker amountOfResult;
    private final int permitsPerAmount;
    private final int estimate;
    private final LongConsumer limit;

    private volatile boolean isStream;

    // Guarded by this.
    private long used = UNKNOWN;
    private boolean isComplete;
    private boolean isSettled;

    Settlement(Run run, Invoker amountOfResult, int permitsPerAmount, int estimate, LongConsumer limit) {
        this.run = run;
        this.amountOfResult = amountOfResult;
        this.permitsPerAmount = permitsPerAmount;
        this.estimate = estimate;
        this.limit = limit;
    }

    @Override
    public void accept(StreamWatch stream) {
        isStream = true;
        stream.readBy(this);
    }

    @Override
    public void read(Object result) {
        long amount;
        try {
            amount = amountOfResult.invoke(run.self(), new Object[] {result}) instanceof Number number
                    ? number.longValue()
                    : UNKNOWN;
        } catch (Throwable broken) {
            // The result has been paid for, so the caller gets it nevertheless.
            run.environment()
                    .publish(RuntimeCode.RATE_LIMIT_UNSETTLED.with(run.method().site(), Fields.describe(broken)));
            return;
        }
        if (amount >= 0) {
            add(Math.min(amount, RateLimitNumbers.MAX_USED / permitsPerAmount) * permitsPerAmount);
        }
    }

    private synchronized void add(long permits) {
        used = Math.min(Math.max(0, used) + permits, RateLimitNumbers.MAX_USED);
    }

    @Override
    public synchronized void completed() {
        isComplete = true;
    }

    /** Settles an attempt that has its outcome, now or when its stream ends. */
    void attemptEnded() {
        Object value = run.value();
        CompletableFuture<?> rest = run.rest(value);
        if (rest != null) {
            var _ = rest.whenComplete((_, _) -> settle());
            return;
        }
        if (run.failure() != null && isNotExecuted()) {
            add(0);
            completed();
        } else if (value != null && !isStream) {
            read(value);
            completed();
        }
        settle();
    }

    private boolean isNotExecuted() {
        return run.wasNotStarted()
                || (run.verdict().repeat() == Repeat.ALWAYS
                        && run.classification().connectsOnce());
    }

    /** An attempt that has not completed may have used more than its elements show, and so gets nothing back. */
    private void settle() {
        long difference;
        synchronized (this) {
            boolean isKnown = used != UNKNOWN && (isComplete || used > estimate);
            difference = isKnown && !isSettled ? used - estimate : 0;
            isSettled = true;
        }
        if (difference != 0) {
            limit.accept(difference);
        }
    }
}
