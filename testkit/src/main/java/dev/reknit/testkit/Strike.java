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
record Strike(long delayNanos, boolean hangs, @Nullable Throwable failure) {
    static final Strike NONE = new Strike(0, false, null);

    Strike later(long nanos) {
        return new Strike(delayNanos + nanos, hangs, failure);
    }

    Strike hanging() {
        return new Strike(delayNanos, true, failure);
    }

    Strike failing(Throwable with) {
        return new Strike(delayNanos, hangs, failure == null ? with : failure);
    }

    /** Returns the invoker of a blocking attempt that suffers this strike. */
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

    /** Returns the invoker of an asynchronous attempt that suffers this strike. */
    Invoker later(Invoker attempt, Environment environment) {
        return (self, arguments) -> {
            if (delayNanos == 0) {
                return struck(attempt, self, arguments);
            }
            StruckStage stage = new StruckStage();
            stage.wait(environment.scheduler().schedule(delayNanos, () -> {
                try (Environment.Binding ignored = environment.bind()) {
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
