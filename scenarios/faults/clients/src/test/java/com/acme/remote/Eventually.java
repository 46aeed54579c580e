package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for work on other threads. */
final class Eventually {
    private Eventually() {}

    static void holds(BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            assertThat(end - System.nanoTime())
                    .as("time left for the condition")
                    .isPositive();
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** Waits until no attempt or probe runs on a thread of Reknit. */
    static void idle() {
        holds(() -> Environment.current().attemptsOnOwnThreads() == 0);
    }

    /** Starts a blocking call on a thread that inherits the test's environment. */
    static <T> Future<T> call(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        return task;
    }
}
