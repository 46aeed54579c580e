package dev.reknit.runtime.timeout;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.scenario.Mode;
import dev.reknit.runtime.scenario.Script;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Slow attempts. */
final class Slow {
    private Slow() {}

    /** Takes the given time, unless it is interrupted. */
    static void sleep(long millis) throws InterruptedException {
        Environment.current().clock().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Returns an attempt that sleeps, and then returns a value. */
    static Script.Attempt returning(long millis, Object value) {
        return () -> {
            sleep(millis);
            return value;
        };
    }

    /** Returns an attempt that keeps sleeping when it is interrupted. */
    static Script.Attempt stubborn(long millis, @Nullable Object value) {
        return () -> {
            long end = Environment.current().clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            while (true) {
                try {
                    Environment.current()
                            .clock()
                            .sleep(end - Environment.current().clock().nanoTime());
                    return value;
                } catch (InterruptedException ignored) {
                    // Ignoring the interrupt is the purpose of this attempt.
                }
            }
        };
    }

    /** The first attempt is slow in the manner of the mode; the others return a value immediately. */
    static Script once(Mode mode, long millis, Object value) {
        return mode.blocks()
                ? Script.of(returning(millis, "late"), () -> value)
                : Script.of(later(millis, "late"), () -> CompletableFuture.completedFuture(value));
    }

    /** An attempt whose stage is completed by a task. */
    static Script.Attempt later(long millis, Object value) {
        return () -> {
            CompletableFuture<Object> stage = new CompletableFuture<>();
            Environment.current()
                    .scheduler()
                    .schedule(TimeUnit.MILLISECONDS.toNanos(millis), () -> stage.complete(value));
            return stage;
        };
    }
}
