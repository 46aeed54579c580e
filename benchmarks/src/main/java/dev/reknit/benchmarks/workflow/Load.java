package dev.reknit.benchmarks.workflow;

import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Calls a contender with new keys, and checks each result. */
final class Load {
    final String name;
    final Contender contender;
    private final ExecutorService callers;
    private final AtomicInteger runs = new AtomicInteger();

    Load(String name, Contender contender, ExecutorService callers) {
        this.name = name;
        this.contender = contender;
        this.callers = callers;
    }

    /**
     * Executes runs on the given number of threads for a duration, at least one run per thread, and returns the runs
     * per second.
     */
    double turn(int threads, Duration duration) throws InterruptedException, ExecutionException {
        int before = runs();
        long start = System.nanoTime();
        Callable<Boolean> caller = () -> {
            do {
                run(runs.getAndIncrement());
            } while (System.nanoTime() - start < duration.toNanos());
            return true;
        };
        for (Future<Boolean> each : callers.invokeAll(Collections.nCopies(threads, caller))) {
            each.get();
        }
        return (runs() - before) * 1e9 / (System.nanoTime() - start);
    }

    int runs() {
        return runs.get();
    }

    /** Checks that every run is stored, and that no step has executed twice, even for a repeated key. */
    void verify() {
        run(0);
        expect("stored runs", runs(), contender.storedRuns());
        expect("executed steps", (long) Contender.STEPS * runs(), contender.executedSteps());
    }

    private void run(int number) {
        expect("result", number + Contender.STEPS, contender.run("order-" + number, number));
    }

    private void expect(String quantity, long expected, long found) {
        if (found != expected) {
            throw new IllegalStateException(name + ", " + quantity + ": expected " + expected + ", found " + found);
        }
    }
}
