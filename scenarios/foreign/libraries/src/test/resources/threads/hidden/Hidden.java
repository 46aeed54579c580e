package com.acme;

import com.google.common.collect.Iterables;
import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.concurrent.locks.*;
import java.util.function.Consumer;
import org.library.Library;

public class Hidden {
    private static final ThreadLocal<List<Integer>> SCRATCH = ThreadLocal.withInitial(() -> new ArrayList<>());

    private final NavigableSet<Integer> sorted = new ConcurrentSkipListSet<>(List.of(1, 2, 3));
    private final Queue<Integer> queue = new LinkedBlockingQueue<>(List.of(1, 2));
    private final AtomicInteger count = new AtomicInteger();
    private final Consumer<Integer> composed = Library.composed(count);
    private final Stock stock;

    static class Stock {
        private final Map<String, Integer> sold = new HashMap<>();
        private final Lock lock = new ReentrantLock();

        void sellTimed() throws InterruptedException {
            if (lock.tryLock(1, TimeUnit.MINUTES)) {
                try {
                    sold.merge("tea", 1, Integer::sum);
                } finally {
                    lock.unlock();
                }
            }
        }

        synchronized void sellAndThrow() {
            sold.merge("tea", 1, Integer::sum);
            throw new NoSuchElementException();
        }
    }

    /** No barrier reports the reads of a public field. */
    static class Open {
        public final AtomicInteger count = new AtomicInteger();

        @Checkpointed
        void fail() {
            for (int i = 0; i < 20; i++) {
                Library.incrementAll(List.of(new AtomicInteger()));
            }
            Library.incrementAll(List.of(count));
            throw new NoSuchElementException();
        }
    }

    interface Step {
        void run(Hidden on) throws Exception;
    }

    Hidden(Stock stock) {
        this.stock = stock;
    }

    @Checkpointed
    void call(Step step, Runnable then) throws Exception {
        try {
            step.run(this);
        } catch (NoSuchElementException tolerated) {
            // The call goes on.
        }
        then.run();
    }

    static void fail(String name, boolean overlaps, Step step) {
        Hidden it = new Hidden(new Stock());
        FutureTask<Void> other = new FutureTask<>(() -> {
            new Hidden(it.stock).call(step, () -> {});
            return null;
        });
        try {
            it.call(step, () -> {
                if (overlaps) {
                    CompletableFuture.runAsync(other, task -> new Thread(task).start()).join();
                }
                throw new IllegalStateException();
            });
        } catch (Exception failure) {
            System.out.println(name + ": " + failure.getSuppressed().length + " " + it.sorted + it.queue + it.count
                    + SCRATCH.get() + it.stock.sold);
        }
    }

    public static void main(String[] args) {
        SCRATCH.get(); // A list that the failed call had created would keep its contents.
        fail("thread-local", false, it -> SCRATCH.get().add(1));
        fail("range", false, it -> {
            it.sorted.add(9);
            it.sorted.headSet(3).clear();
        });
        fail("iterable", false, it -> {
            for (int each : Iterables.consumingIterable(it.queue)) {
                it.count.addAndGet(each);
            }
        });
        fail("composed", false, it -> it.composed.accept(1));
        fail("wrapped", false, it -> {
            for (int i = 0; i < 20; i++) {
                Library.incrementAll(List.of(new AtomicInteger()));
            }
            Library.incrementAll(List.of(it.count));
        });
        fail("beyond the search", false, it -> {
            List<AtomicInteger> wrapped = List.of(it.count);
            for (int i = 0; i < 20; i++) {
                Library.incrementAll(List.of(new AtomicInteger()));
            }
            Library.incrementAll(wrapped);
        });
        fail("timed", true, it -> it.stock.sellTimed());
        fail("thrown", true, it -> it.stock.sellAndThrow());
        Open open = new Open();
        try {
            open.fail();
        } catch (NoSuchElementException failure) {
            System.out.println("open: " + open.count);
        }
        System.out.println("large: " + new Large().fill());
    }
}
