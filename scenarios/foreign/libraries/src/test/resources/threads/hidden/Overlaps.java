package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.concurrent.locks.*;
import java.util.function.*;

/** Failed calls beside a plain thread. Each line has the number of reports, and the state. */
public class Overlaps {
    private final Tally tally = new Tally();
    private final Map<Integer, AtomicLong> counters = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> window = new ConcurrentSkipListMap<>();

    /** Makes the calls log the objects that they create. */
    private transient List<String> cache;

    static class Tally {
        private final int[] slots = new int[2];
        private final Map<String, Integer> keys = new HashMap<>();
        private final Lock lock = new ReentrantLock();
        private int count;

        void add(int slot, int amount) {
            slots[slot] += amount;
            keys.merge("k" + slot, amount, Integer::sum);
        }

        void useOwnArray() {
            int[] own = new int[1];
            increment(own);
            own[0]++;
        }

        private void increment(int[] array) {
            array[0]++;
        }

        synchronized void count() {
            count++;
        }

        void underLock(Runnable task) {
            lock.lock();
            try {
                task.run();
            } finally {
                lock.unlock();
            }
        }
    }

    static class Meter {
        private final AtomicLong count = new AtomicLong();

        @Checkpointed
        void mark() {
            count.incrementAndGet();
        }
    }

    @Checkpointed
    synchronized void fail(Consumer<Overlaps> step) {
        step.accept(this);
        throw new IllegalStateException();
    }

    synchronized void notified() {}

    /** Runs a task on another thread, until that has ended or waits for a monitor of this one. */
    static void beside(Runnable task, Thread.State until) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        while (thread.getState() != until) {
            Thread.yield();
        }
    }

    static void beside(Runnable task) {
        beside(task, Thread.State.TERMINATED);
    }

    static void print(String name, Consumer<Overlaps> step) {
        Overlaps it = new Overlaps();
        try {
            it.fail(step);
        } catch (IllegalStateException failure) {
            System.out.println(name + ": " + failure.getSuppressed().length + " " + Arrays.toString(it.tally.slots)
                    + it.tally.keys + it.tally.count + (it.window.isEmpty() ? "" : it.window));
        }
    }

    public static void main(String[] args) {
        print("between two writes", it -> {
            it.tally.add(0, 1);
            beside(() -> it.tally.add(0, 10));
            it.tally.add(0, 1);
        });
        print("before a second element", it -> {
            it.tally.add(0, 1);
            beside(() -> it.tally.add(1, 10));
            it.tally.add(1, 1);
        });
        print("opposite amounts", it -> {
            it.tally.add(0, 1);
            beside(() -> it.tally.add(0, -1));
        });
        print("later removal", it -> {
            it.tally.add(0, 1);
            beside(() -> it.tally.keys.remove("k0"));
        });
        print("refilled memo", it -> {
            it.counters.computeIfAbsent(1, any -> new AtomicLong());
            beside(() -> it.counters.put(1, new AtomicLong()));
        });
        print("own array", it -> {
            it.tally.useOwnArray();
            beside(() -> it.tally.add(0, 10));
        });
        print("own object", it -> {
            Tally own = new Tally();
            own.count();
            beside(own::count);
        });
        print("own adder", it -> {
            Map<String, LongAdder> own = new ConcurrentHashMap<>();
            Runnable counting = () -> own.computeIfAbsent("a", any -> new LongAdder()).increment();
            counting.run();
            counting.run();
            beside(counting);
        });
        print("monitor of a waiting thread", it -> {
            it.tally.count();
            beside(() -> {
                synchronized (it.tally) {
                    it.notified();
                }
            }, Thread.State.BLOCKED);
        });
        print("lock of a waiting thread", it -> {
            it.tally.underLock(() -> it.tally.add(0, 1));
            beside(() -> it.tally.underLock(it::notified), Thread.State.BLOCKED);
        });
        print("composed function in a loop", it -> {
            Predicate<Integer> isEven = each -> each % 2 == 0;
            Predicate<Integer> isOdd = isEven.negate();
            for (int i = 0; i < 20_000; i++) {
                it.counters.computeIfAbsent(i, any -> new AtomicLong()).addAndGet(isOdd.test(i) ? 1 : 0);
            }
        });
        print("many keys", it -> {
            for (int i = 0; i < 150_000; i++) {
                it.window.put(i, i);
                it.window.remove(i - 5);
            }
            beside(() -> it.window.put(-10, 1));
        });
        Meter[] meters = new Meter[100];
        Arrays.setAll(meters, any -> new Meter());
        print("many nested calls", it -> {
            for (int i = 0; i < 500_000; i++) {
                meters[i % meters.length].mark();
            }
        });
    }
}
