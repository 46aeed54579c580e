package dev.reknit.testkit;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.event.Site;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The combined effect of the faults on one attempt: a delay, and then a hang, a failure or the body.
 *
 * @param failure the exception to throw; null for none
 */
record FaultEffect(long delayNanos, boolean hangs, @Nullable Throwable failure) {
    static final FaultEffect NONE = new FaultEffect(0, false, null);

    FaultEffect later(long nanos) {
        return new FaultEffect(delayNanos + nanos, hangs, failure);
    }

    FaultEffect hanging() {
        return new FaultEffect(delayNanos, true, failure);
    }

    FaultEffect failing(Throwable with) {
        return new FaultEffect(delayNanos, hangs, failure == null ? with : failure);
    }

    /** Returns the invoker of a blocking attempt that suffers this effect. */
    Invoker now(Invoker attempt, Environment environment, Hanging hanging, Site site) {
        return (self, arguments) -> {
            if (delayNanos > 0) {
                environment.clock().sleep(delayNanos);
            }
            if (hangs) {
                hanging.hang(environment.clock(), site);
            }
            if (failure != null) {
                throw failure;
            }
            return attempt.invoke(self, arguments);
        };
    }

    /** Returns the invoker of an asynchronous attempt that suffers this effect. */
    Invoker later(Invoker attempt, Environment environment) {
        return (self, arguments) -> {
            if (delayNanos == 0) {
                return struck(attempt, self, arguments);
            }
            DelayedStage stage = new DelayedStage();
            stage.wait(environment.scheduler().schedule(delayNanos, () -> {
                try (Environment.Binding _ = environment.bind()) {
                    stage.follow(struck(attempt, self, arguments));
                } catch (Throwable failure) {
                    stage.completeExceptionally(failure);
                }
            }));
            return stage;
        };
    }

    private @Nullable Object struck(Invoker attempt, @Nullable Object self, @Nullable Object[] arguments)
            throws Throwable {
        if (hangs) {
            return new CompletableFuture<>();
        }
        if (failure != null) {
            throw failure;
        }
        return attempt.invoke(self, arguments);
    }
}
