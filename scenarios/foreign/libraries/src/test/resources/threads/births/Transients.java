package com.acme;

import static com.acme.Carried.thrownBy;
import static org.library.Plain.expect;

import com.acme.Carried.Invalid;
import com.google.common.collect.*;
import com.google.common.util.concurrent.RateLimiter;
import dev.reknit.*;
import java.io.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.*;
import java.util.logging.Logger;
import org.library.Plain;

/** Checks that a failed call restores transient fields, but not the services in them, and empties no new object. */
public class Transients {
    static class Cart {
        private final List<Integer> prices = new ArrayList<>(List.of(5));
        private final transient Set<Integer> index = new HashSet<>(prices);
        private final transient Multimap<Boolean, Integer> byParity = ArrayListMultimap.create();
        @OwnsState private final transient Multiset<Integer> counts = ConcurrentHashMultiset.create();
        private final transient StringBuilder text = new StringBuilder();
        private transient Integer total;
        private transient double mean;
        private transient long sum;
        private transient boolean isChanged;
        private transient char last = '-';
        private transient List<Integer> sorted;
        transient int shown;
        public transient int printed;

        @Checkpointed
        void add(int price) {
            change(price);
        }

        void change(int price) {
            prices.add(price);
            index.add(price);
            byParity.put(price % 2 == 0, price);
            counts.add(price);
            text.append(price);
            total = null;
            sorted = null;
            sum += price;
            mean = total() / 2.0;
            isChanged = true;
            last = '+';
            CartView.show(this);
            if (sorted().get(prices.size() - 1) > 100) throw new Invalid();
        }

        int total() {
            if (total == null) total = prices.stream().mapToInt(each -> each).sum();
            return total;
        }

        List<Integer> sorted() {
            if (sorted == null) {
                sorted = new ArrayList<>(prices);
                sorted.sort(null);
            }
            return sorted;
        }

        @Override
        public String toString() {
            return List.of(total(), sorted(), index, byParity, counts, text, sum, mean, isChanged, last, shown, printed) + "";
        }
    }

    static final String UNCHANGED = "[5, [5], [5], {}, [], , 0, 0.0, false, -, 0, 0]";
    static final ThreadLocal<Map<String, Integer>> RATES = ThreadLocal.withInitial(() -> {
        Map<String, Integer> rates = new HashMap<>();
        rates.put("EUR", 1);
        return rates;
    });

    static class Services {
        private transient Writer out;
        private transient ExecutorService pool;
        private transient RateLimiter limiter;
        private final transient Map<String, RateLimiter> limiters = new HashMap<>(Map.of("ann", RateLimiter.create(1e-4)));
        private final transient List<Writer> copies = new ArrayList<>(List.of(new StringWriter()));
        private final transient Thread thread = new Thread();
        private final transient Lock lock = new ReentrantLock();
        private final transient Logger logger = Logger.getGlobal();
        @Ephemeral private transient int attempts;
        @Ephemeral int admitted;
        private int logins;

        @Checkpointed
        void login() {
            logins++;
            attempts++;
            lock.lock();
            try {
                if (out == null) out = new StringWriter();
                if (pool == null) pool = Executors.newSingleThreadExecutor();
                if (limiter == null) limiter = RateLimiter.create(1e-4);
                out.write(thread.isAlive() || logger == null ? "?" : "x");
                copies.get(0).write("x");
                admitted += (limiter.tryAcquire() ? 1 : 0) + (limiters.get("ann").tryAcquire() ? 1 : 0);
            } catch (IOException impossible) {
                throw new AssertionError(impossible);
            } finally {
                lock.unlock();
            }
            throw new Invalid();
        }
    }

    @Checkpointed(recoverFinals = true)
    static class Effects {
        private final Cart cart = new Cart();

        @Journaled
        void add(int price) {
            RATES.get();
            cart.change(price);
        }

        @Checkpointed(readOnly = true)
        String show() {
            return cart.toString();
        }
    }

    @Checkpointed(journal = JournalMode.CALLS, recoverFinals = true)
    static class Commands {
        private final Cart cart = new Cart();

        @Journaled
        void add(int price) {
            RATES.get();
            cart.change(price);
        }
    }

    static void count(Cart cart, int times) {
        for (int i = 0; i < times; i++) cart.sum++;
    }

    public static void main(String[] arguments) {
        Cart cart = new Cart();
        expect("reported parts", thrownBy(() -> cart.add(200)).getSuppressed().length, 0);
        expect("caches", cart, UNCHANGED);
        thrownBy(() -> cart.add(200));
        expect("filled caches", cart, UNCHANGED);
        cart.add(7);
        expect("call that returns", cart, "[12, [5, 7], [5, 7], {false=[7]}, [7], 7, 7, 6.0, true, +, 1, 1]");

        Services services = new Services();
        for (int i = 0; i < 3; i++) expect("reported services", thrownBy(services::login).getSuppressed().length, 0);
        services.pool.shutdown();
        expect("services", List.of(services.out, services.copies, services.admitted), "[xxx, [xxx], 2]");
        expect("counters", services.attempts + " " + services.logins, "3 0");
        if (arguments[0].equals("untracked")) return;

        Cart nested = new Cart();
        new Rows().call(() -> thrownBy(() -> nested.add(200)));
        expect("failed nested call", nested, UNCHANGED);
        thrownBy(() -> new Rows().call(() -> {
            nested.add(7);
            count(nested, 100_000);
            expect("repeated writes", Plain.logSize() < 10_000, true);
            RATES.get();
            throw new Invalid();
        }));
        expect("failed caller", nested, UNCHANGED);
        expect("new table", RATES.get(), "{EUR=1}");

        RATES.remove();
        Effects effects = new Effects();
        thrownBy(() -> effects.add(200));
        expect("effects", effects.show() + RATES.get(), UNCHANGED + "{EUR=1}");
        RATES.remove();
        Commands commands = new Commands();
        thrownBy(() -> commands.add(200));
        expect("commands", commands.cart + "" + RATES.get(), UNCHANGED + "{EUR=1}");
    }
}

/** Is not woven. */
class CartView {
    static void show(Transients.Cart cart) {
        cart.shown++;
        cart.printed++;
    }
}
