package dev.reknit.programs;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Runs a task for many seeds, with one thread per processor. */
final class Seeds {
    private final long end;
    private final Task task;
    private final AtomicLong next;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    /** The task for one seed. */
    @FunctionalInterface
    interface Task {
        void run(long seed) throws Throwable;
    }

    private Seeds(long first, int count, Task task) {
        this.task = task;
        next = new AtomicLong(first);
        end = first + count;
    }

    /** Starts at the seed {@code -Dreknit.seed} if it is set, and stops at the first failure, which it throws. */
    static void forEach(int count, Task task) throws InterruptedException {
        Seeds seeds = new Seeds(
                Long.getLong("reknit.seed", ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2)), count, task);
        List<Thread> threads = new ArrayList<>();
        for (int i = Runtime.getRuntime().availableProcessors(); i > 0; i--) {
            Thread thread = new Thread(seeds::run, "programs");
            threads.add(thread);
            thread.start();
        }
        for (Thread each : threads) {
            each.join();
        }
        Throwable failure = seeds.failure.get();
        if (failure != null) {
            throw new AssertionError(failure.getMessage(), failure);
        }
    }

    private void run() {
        for (long seed = next.getAndIncrement(); seed < end && failure.get() == null; seed = next.getAndIncrement()) {
            try {
                task.run(seed);
            } catch (Throwable wrong) {
                boolean unused = failure.compareAndSet(null, wrong);
            }
        }
    }
}
