package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.event.Event.FailedOver;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The attempts of one call of a method with alternates. */
final class RecoveryLayer implements Layer {
    private final RecoveryBlock block;
    private final Run run;
    private final Failures failures = new Failures();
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
        run.attempt(null);
        return null;
    }

    @Override
    public long after() throws Throwable {
        FailedAttempt attempt = block.assess(run, attempted);
        if (attempt == null) {
            block.meters().ended(true, next == 0);
            return PASS;
        }
        run.fail(attempt.failure());
        String end = null;
        if (block.leadsOn(attempt, run)) {
            failures.add(attempted, attempt.failure());
            end = obstacle();
            if (end == null) {
                goOver(block.alternates().get(next++), attempt.failure());
                return 0;
            }
        }
        block.meters().ended(false, next == 0);
        if (end == null || block.rethrows()) {
            run.succeed(attempt.deliver(failures));
        } else {
            run.fail(failures.allFailed(run.method().site() + ": " + end));
        }
        return PASS;
    }

    /** Prepares the next alternate; returns the reason if there can be none, and otherwise null. */
    private @Nullable String obstacle() {
        if (next == block.alternates().size()) {
            return "the method and every alternate failed";
        }
        String unread = run.rewind();
        return unread == null ? null : "the method failed, and no alternate can be tried: " + unread;
    }

    @Override
    public @Nullable Runnable abandoned() {
        block.meters().ended(false, next == 0);
        return null;
    }

    /** Ends the call as failed, because the thread was interrupted before the alternate could be called. */
    @Override
    public void interrupted() {
        Throwable last = run.failure();
        if (last != null) {
            failures.attachTo(last);
        }
        block.meters().ended(false, next == 0);
    }

    private void goOver(RecoveryBlock.Alternate to, Throwable failure) {
        if (run.wants(FailedOver.class)) {
            run.publish(
                    new FailedOver(run.method().site(), run.method().site().member(), attempted, to.name(), failure));
        }
        block.meters().failover();
        attempted = to.name();
        run.attempt(to.invoker());
    }
}
