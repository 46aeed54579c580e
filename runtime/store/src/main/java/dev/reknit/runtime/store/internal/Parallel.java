package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.store.IoThread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/** Overlaps operations that mostly wait, such as transfers and fsyncs. */
public final class Parallel {
    /** The number of concurrent requests to one site. An SSH server drops logins beyond ten at once. */
    public static final int TRANSFERS = 6;

    /** The number of concurrent fsyncs, which a journaling file system serves with one commit. */
    public static final int FSYNCS = 32;

    private Parallel() {}

    /** An operation on one item. */
    @FunctionalInterface
    public interface Operation<T, R> {
        /** Performs the operation. */
        R apply(T item) throws IOException;
    }

    /**
     * Applies an operation to all items. After a failure, no further operations are started, and the failure is thrown
     * once all running operations have ended.
     *
     * @return the results in the order of the items
     */
    public static <T, R> List<R> map(List<T> items, int threads, Operation<T, R> operation) throws IOException {
        Map<Integer, R> results = new ConcurrentSkipListMap<>();
        AtomicInteger next = new AtomicInteger();
        Callable<Boolean> work = () -> {
            try {
                for (int i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
                    results.put(i, operation.apply(items.get(i)));
                }
                return true;
            } finally {
                next.set(items.size());
            }
        };
        List<FutureTask<Boolean>> tasks = new ArrayList<>(List.of(new FutureTask<>(work)));
        while (tasks.size() < Math.min(threads, items.size())) {
            FutureTask<Boolean> task = new FutureTask<>(work);
            IoThread.executor().execute(task);
            tasks.add(task);
        }
        tasks.get(0).run();
        awaitAll(tasks);
        return List.copyOf(results.values());
    }

    /** Waits for a few tasks, even if some fail, and then throws a failure. */
    public static void awaitAll(List<FutureTask<Boolean>> tasks) throws IOException {
        if (!tasks.isEmpty()) {
            try {
                IoThread.await(tasks.get(0));
            } finally {
                awaitAll(tasks.subList(1, tasks.size()));
            }
        }
    }
}
