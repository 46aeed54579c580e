package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.event.Event.FailedOver;
import dev.reknit.runtime.internal.SetupException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The attempts of one call of a method with <i>alternates</i>: other methods that are tried in turn if it fails. */
final class RecoveryLayer implements Layer {
    /** The result of {@link #after} that starts another attempt without a delay. */
    private static final long RETRY_AT_ONCE = 0;

    private final RecoveryBlock block;
    private final Run run;
    private final Failures failures = new Failures();

    /** The name of the method or alternate of the current attempt. */
    private String attempted;

    /** The index of the alternate that is tried next. */
    private int next;

    RecoveryLayer(RecoveryBlock block, Run run) {
        this.block = block;
        this.run = run;
        this.attempted = run.method().name();
    }

    /** Starts again with the method itself, since an outer policy may repeat the whole block. */
    @Override
    public @Nullable CompletionStage<?> before() {
        failures.clear();
        attempted = run.method().name();
        next = 0;
        run.attempt(/* target= */ null);
        return null;
    }

    @Override
    public long after() throws Throwable {
        FailedAttempt attempt = block.assess(run, attempted);
        if (attempt == null) {
            countEnd(/* success= */ true);
            return PASS;
        }
        run.fail(attempt.failure());
        if (!block.causesFailover(attempt, run) || FailureMatcher.isCausedBy(attempt.failure(), SetupException.class)) {
            countEnd(/* success= */ false);
            endWith(attempt);
            return PASS;
        }
        failures.add(attempted, attempt.failure());
        String whyNoAlternate = prepareAlternate();
        if (whyNoAlternate == null) {
            switchTo(block.alternates().get(next++), attempt.failure());
            return RETRY_AT_ONCE;
        }
        countEnd(/* success= */ false);
        if (block.rethrows()) {
            endWith(attempt);
        } else {
            run.fail(failures.allFailed(run.method().site() + ": " + whyNoAlternate, Duration.ZERO));
        }
        return PASS;
    }

    /**
     * Gives the caller the outcome of a failed attempt. A result that was classified as a failure, such as an HTTP 503,
     * is returned as it is. In every other case, {@code deliver} throws the failure.
     */
    private void endWith(FailedAttempt attempt) throws Throwable {
        run.succeed(attempt.deliver(failures));
    }

    /** Rewinds the stream arguments for the next alternate. Returns why none can be tried, or null if one can. */
    private @Nullable String prepareAlternate() {
        if (next == block.alternates().size()) {
            return "the method and every alternate failed";
        }
        String whyNotRewound = run.rewind();
        return whyNotRewound == null ? null : "the method failed, and no alternate can be tried: " + whyNotRewound;
    }

    @Override
    public @Nullable Runnable abandoned() {
        countEnd(/* success= */ false);
        return null;
    }

    /** Ends the call as failed, because the thread was interrupted before the alternate could be called. */
    @Override
    public void interrupted() {
        Throwable last = run.failure();
        if (last != null) {
            failures.attachTo(last);
        }
        countEnd(/* success= */ false);
    }

    private void countEnd(boolean success) {
        block.meters().ended(success, /* first= */ next == 0);
    }

    private void switchTo(RecoveryBlock.Alternate to, Throwable failure) {
        if (run.wants(FailedOver.class)) {
            run.publish(
                    new FailedOver(run.method().site(), run.method().site().member(), attempted, to.name(), failure));
        }
        block.meters().failover();
        attempted = to.name();
        run.attempt(to.invoker());
    }
}
