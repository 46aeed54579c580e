package com.acme;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import org.library.Declined;
import org.library.Harness;

/** Failing calls beside threads that run freely. The process crashes while the carts are busy. */
public class Races {
    private static final AtomicInteger progress = new AtomicInteger();
    private static final AtomicInteger workers = new AtomicInteger();
    private static final Semaphore steps = new Semaphore(0);

    @Checkpointed(recoverFinals = true)
    static class Inventory {
        private final List<Integer> orders = new ArrayList<>();
        private int sold;

        @Journaled
        void sell(int order) {
            orders.add(order);
            sold++;
        }
    }

    static class Cart {
        private final Inventory inventory;

        Cart(Inventory inventory) {
            this.inventory = inventory;
        }

        @Checkpointed
        void checkout(int order) {
            Objects.requireNonNull(inventory).sell(order); // The build does not see that this object is shared.
            Thread.yield();
            if (order % 20 == 0) throw new Declined();
        }
    }

    static class Jobs {
        private final BlockingQueue<Integer> queue = new LinkedBlockingQueue<>();
        private final AtomicLong ids = new AtomicLong();
        private int version;

        long submit(int job) {
            queue.add(job);
            return ids.incrementAndGet();
        }

        Integer next() {
            return queue.poll();
        }

        @Checkpointed
        void reload() {
            version++;
            failAfterProgress();
        }
    }

    static class Prices {
        private final Cache<Integer, Integer> cache =
                Caffeine.newBuilder().maximumSize(200).executor(Runnable::run).build();

        int price(int article) {
            return cache.get(article, key -> 2 * key);
        }

        @Checkpointed
        void refresh(int article) {
            cache.put(article, 2 * article);
            failAfterProgress();
        }
    }

    public static void main(String[] args) throws Exception {
        Inventory inventory = new Inventory();
        if (args[0].equals("recover")) {
            System.out.println("uncounted: " + (inventory.orders.size() - inventory.sold));
            inventory.orders.forEach(order -> System.out.println("order " + order));
            return;
        }
        Harness.print("jobs", Races::jobs);
        Harness.print("cache", Races::cache);
        Harness.print("carts", () -> carts(inventory, 0));
        carts(inventory, 1_000);
        throw new IllegalStateException("no crash");
    }

    private static String carts(Inventory inventory, int first) throws Exception {
        AtomicInteger next = new AtomicInteger(first);
        Map<Integer, String> outcomes = new ConcurrentHashMap<>();
        Harness.inParallel(8, any -> {
            Cart cart = new Cart(inventory);
            for (int i = 0; i < 125; i++) {
                int order = next.getAndIncrement();
                if (order == 1_205) {
                    synchronized (System.out) {
                        Runtime.getRuntime().halt(0);
                    }
                }
                outcomes.put(order, Harness.outcome(() -> cart.checkout(order)));
                if (outcomes.get(order).equals("returned")) System.out.println("order " + order);
            }
        });
        int paid = Collections.frequency(outcomes.values(), "returned");
        long unreported = inventory.orders.stream().map(outcomes::get).filter("declined"::equals).count();
        inventory.orders.forEach(outcomes::remove);
        int lost = Collections.frequency(outcomes.values(), "returned");
        return paid + " paid, " + lost + " lost, " + unreported + " kept silently";
    }

    private static String jobs() throws Exception {
        Jobs jobs = new Jobs();
        Set<Long> ids = ConcurrentHashMap.newKeySet();
        Queue<Integer> done = new ConcurrentLinkedQueue<>();
        besideFailures(jobs::reload, job -> {
            ids.add(jobs.submit(job));
            if (job % 4 != 0) Optional.ofNullable(jobs.next()).ifPresent(done::add);
        });
        done.addAll(jobs.queue);
        return done.size() + " runs, " + Set.copyOf(done).size() + " jobs, " + ids.size() + " ids, version "
                + jobs.version;
    }

    private static String cache() throws Exception {
        Prices prices = new Prices();
        AtomicInteger errors = new AtomicInteger();
        besideFailures(() -> prices.refresh(progress.get() % 700), step -> {
            for (int i = 0; i < 20; i++) {
                int article = (31 * step + 17 * i) % 700;
                try {
                    if (prices.price(article) != 2 * article) errors.incrementAndGet();
                } catch (IllegalStateException corrupt) {
                    errors.incrementAndGet();
                }
            }
        });
        for (int article = 1_000; article < 1_400; article++) prices.price(article);
        prices.cache.cleanUp();
        int evictable = prices.cache.policy().eviction().orElseThrow().coldest(1_000).size();
        return errors + " errors, " + prices.cache.estimatedSize() + " entries, " + evictable + " evictable";
    }

    /** Four threads take 4,000 steps, while a fifth repeats a failing call. */
    private static void besideFailures(Harness.Task failing, Harness.Worker step) throws Exception {
        workers.set(4);
        steps.drainPermits();
        Harness.inParallel(5, thread -> {
            if (thread == 4) {
                while (workers.get() > 0) {
                    String outcome = Harness.outcome(failing);
                    if (!outcome.matches("declined|conflict")) {
                        steps.release(4_000);
                        throw new IllegalStateException(outcome);
                    }
                }
                return;
            }
            try {
                for (int i = 0; i < 1_000; i++) {
                    steps.acquire();
                    step.run(1_000 * thread + i);
                    progress.incrementAndGet();
                }
            } finally {
                workers.decrementAndGet();
            }
        });
    }

    /** Allows twenty more steps, and fails after the first, so that the others race with the rollback. */
    private static void failAfterProgress() {
        int before = progress.get();
        steps.release(20);
        while (progress.get() == before && workers.get() > 0) Thread.yield();
        throw new Declined();
    }
}
