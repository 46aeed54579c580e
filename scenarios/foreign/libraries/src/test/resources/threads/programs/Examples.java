package com.acme;

import static org.library.Harness.*;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.function.IntSupplier;
import org.library.Declined;
import org.library.Harness;
import org.library.Unwoven;

/** Small applications with one fixed interleaving each. The process ends in a crash. */
public class Examples {
    private static final List<Object> retained = new ArrayList<>();

    @Checkpointed(recoverFinals = true)
    static class Stock {
        @Key private final String name;
        private final Map<String, Integer> sold = new HashMap<>();

        Stock(String name) { this.name = name; }

        @Journaled void sell(String article) { sold.merge(article, 1, Integer::sum); }

        @Override public String toString() { return new TreeMap<>(sold).toString(); }
    }

    static class Cart {
        static int attempts;

        @Checkpointed
        void checkout(Stock stock, String article, Task pay) throws Exception {
            stock.sell(article);
            pay.run();
        }

        @Retry(maxRetries = 3, delay = 0, jitter = 0)
        @Checkpointed
        void retry(Stock stock) {
            stock.sell("tea");
            if (++attempts == 1) pauseAndDecline();
        }

        @Retry(maxRetries = 3, delay = 0, jitter = 0)
        static void retryOutside(Stock stock) throws Exception {
            new Cart().checkout(stock, "tea", () -> {
                if (++attempts == 1) pauseAndDecline();
            });
        }
    }

    @Checkpointed(recoverFinals = true)
    static class Visits {
        @Key private final String name;
        private final AtomicInteger count = new AtomicInteger();
        @Ephemeral final IntSupplier gauge = () -> count.get();

        Visits(String name) { this.name = name; }

        @Atomic void add() { count.incrementAndGet(); }
    }

    static class Reports {
        @Atomic
        static void report(IntSupplier gauge, Task send) throws Exception {
            gauge.getAsInt();
            send.run();
        }
    }

    static class Service {
        private final AtomicInteger counter = new AtomicInteger();
        private final Queue<Integer> queue = new LinkedBlockingQueue<>();
        private final IntSupplier next = counter::incrementAndGet;
        private int version;
        private int limit;
        private volatile boolean stopped;

        void stop() { stopped = true; }

        @Checkpointed void reload() { version++; pauseAndDecline(); }

        @Checkpointed void byHelper() { add(counter, queue); throw new Declined(); }

        @Checkpointed void byUnwovenHelper() { Unwoven.add(counter, queue); throw new Declined(); }

        @Checkpointed void byReference() { next.getAsInt(); throw new Declined(); }

        @Checkpointed(arguments = false)
        void byArgument(AtomicInteger alias, Queue<Integer> jobs) {
            jobs.add(alias.incrementAndGet());
            throw new Declined();
        }

        @Checkpointed
        void byReflection() throws Exception {
            version++;
            Unwoven.set(this, "limit", 5);
            throw new Declined();
        }

        @Checkpointed
        void byTask() {
            version++;
            // The list hides the writes from the build, as a library's method does that forks and waits.
            Service it = List.of(this).getFirst();
            CompletableFuture.runAsync(() -> { it.limit++; add(it.counter, it.queue); }, task -> new Thread(task).start())
                    .join();
            throw new Declined();
        }

        @Override public String toString() { return counter + " " + queue + " " + version + " " + limit; }
    }

    static class Roles {
        private final Cache<String, String> cache =
                Caffeine.newBuilder().maximumSize(9).executor(Runnable::run).build();

        Roles() { cache.putAll(Map.of("ann", "admin", "bob", "guest")); }

        void evict(String user) { cache.invalidate(user); }

        @Checkpointed
        void edit() {
            cache.put("bob", "admin");
            cache.put("cat", "guest");
            cache.invalidate("ann");
            throw new Declined();
        }

        @Override public String toString() { return new TreeMap<>(cache.asMap()).toString(); }
    }

    static class Settings {
        private final Cache<String, String> roles;
        private int version;

        Settings(Cache<String, String> roles) { this.roles = roles; }

        @Checkpointed void reload() { version++; pauseAndDecline(); }
    }

    interface Use {
        void of(Service service) throws Exception;
    }

    public static void main(String[] args) {
        switch (args[0]) {
            case "separable" -> separable();
            case "overlapping" -> overlapping();
            case "task" -> alone("task", Service::byTask);
            default -> {
                for (String name : args[0].split(",")) {
                    print(name, () -> name.endsWith("reader") ? new Visits(name).count : new Stock(name));
                }
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static void separable() {
        Stock keys = retain(new Stock("keys"));
        print("keys", () -> interleave(
                () -> new Cart().checkout(keys, "tea", Harness::pauseAndDecline),
                () -> new Cart().checkout(keys, "rice", () -> {})) + " " + keys);
        Stock north = retain(new Stock("north"));
        Stock south = retain(new Stock("south"));
        print("opposite", () -> interleave(
                () -> new Cart().checkout(north, "tea", () -> { pause(); south.sell("tea"); }),
                () -> new Cart().checkout(south, "tea", () -> north.sell("tea"))) + " " + north + " " + south);
        Stock awaited = retain(new Stock("awaited"));
        Task await = () -> inParallel(1, any -> awaited.sell("tea"));
        print("awaited", () -> outcome(() -> new Cart().checkout(awaited, "tea", await)) + " " + awaited);
        Stock retried = retain(new Stock("retried"));
        print("retried", () -> interleave(() -> new Cart().retry(retried), () -> retried.sell("rice")) + " " + retried);
        alone("helper", Service::byHelper);
        alone("unwoven helper", Service::byUnwovenHelper);
        alone("argument", service -> service.byArgument(service.counter, service.queue));
        alone("reference", Service::byReference);
        alone("reflection", Service::byReflection);
        Roles roles = new Roles();
        print("cache", () -> outcome(roles::edit) + " " + roles);
    }

    private static void overlapping() {
        Service service = new Service();
        print("stop", () -> interleave(service::reload, service::stop) + " " + service.version + " " + service.stopped);
        Roles roles = new Roles();
        print("eviction", () -> interleave(new Settings(roles.cache)::reload, () -> roles.evict("ann")) + " " + roles);
        reader("reader", Harness::pause);
        reader("failing-reader", Harness::pauseAndDecline);
        for (String name : List.of("retry", "outer-retry")) {
            Stock stock = retain(new Stock(name));
            Task checkout = name.equals("retry") ? () -> new Cart().retry(stock) : () -> Cart.retryOutside(stock);
            Cart.attempts = 0;
            print(name, () -> interleave(checkout, () -> stock.sell("tea")) + " " + Cart.attempts + " " + stock);
        }
    }

    private static void reader(String name, Task send) {
        Visits visits = retain(new Visits(name));
        visits.add();
        print(name, () -> {
            Thread adder = new Thread(visits::add);
            String outcome = interleave(() -> Reports.report(visits.gauge, send), () -> {
                adder.start();
                while (adder.getState() == Thread.State.RUNNABLE) Thread.yield();
            });
            adder.join();
            visits.add();
            return outcome + " " + visits.count;
        });
    }

    private static void alone(String name, Use use) {
        Service service = new Service();
        print(name, () -> outcome(() -> use.of(service)) + " " + service);
    }

    private static void add(AtomicInteger counter, Queue<Integer> queue) {
        queue.add(counter.incrementAndGet());
    }

    private static <T> T retain(T durable) {
        retained.add(durable);
        return durable;
    }
}
