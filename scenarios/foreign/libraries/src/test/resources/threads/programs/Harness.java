package org.library;

import dev.reknit.StateRestoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Starts and interleaves the threads of the examples. */
public final class Harness {
    private static final Semaphore paused = new Semaphore(0);
    private static final Semaphore resumed = new Semaphore(0);

    public interface Task {
        void run() throws Exception;
    }

    public interface Worker {
        void run(int number) throws Exception;
    }

    public static void print(String name, Callable<Object> example) {
        try {
            System.out.println(name + ": " + example.call());
        } catch (Throwable failure) {
            failure.printStackTrace();
            System.out.println(name + ": " + failure);
        }
    }

    public static String outcome(Task task) {
        try {
            task.run();
            return "returned";
        } catch (Declined failure) {
            boolean isConflict = Arrays.stream(failure.getSuppressed())
                    .anyMatch(each -> each instanceof StateRestoreException && each.getMessage().contains("@Atomic"));
            return isConflict ? "conflict" : "declined";
        } catch (Exception failure) {
            return failure.getClass().getSimpleName();
        }
    }

    /** Runs the second task while the first is in {@link #pause}, and returns the outcome of the first. */
    public static String interleave(Task first, Task second) throws Exception {
        paused.drainPermits();
        resumed.drainPermits();
        FutureTask<String> outcome = new FutureTask<>(() -> outcome(first));
        new Thread(outcome).start();
        if (!paused.tryAcquire(1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("the first task did not pause");
        }
        try {
            inParallel(1, any -> second.run());
        } finally {
            resumed.release(100); // Further attempts do not pause.
        }
        return outcome.get(1, TimeUnit.MINUTES);
    }

    public static void pause() {
        paused.release();
        resumed.acquireUninterruptibly();
    }

    public static void pauseAndDecline() {
        pause();
        throw new Declined();
    }

    public static void inParallel(int threads, Worker worker) throws Exception {
        List<FutureTask<Void>> tasks = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            int number = i;
            tasks.add(new FutureTask<>(() -> {
                worker.run(number);
                return null;
            }));
            new Thread(tasks.get(i)).start();
        }
        for (FutureTask<Void> each : tasks) {
            each.get(2, TimeUnit.MINUTES);
        }
    }
}
