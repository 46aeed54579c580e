package dev.reknit.jdbc.woven;

import com.github.benmanes.caffeine.cache.Cache;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Auction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Has lots whose caches consist of several transient fields. */
@Checkpointed
public class CachingAuction implements Auction {
    @Key
    private final String key;

    private final Map<Integer, Lot> lots = new HashMap<>();
    private int requests;

    static final class Bid {
        final long amount;

        Bid(long amount) {
            this.amount = amount;
        }
    }

    abstract static class Lot {
        final List<Bid> bids = new ArrayList<>();
        transient boolean dirty;

        abstract boolean isCached();

        abstract void fill(Bid best);

        abstract long cached();
    }

    static final class WithList extends Lot {
        transient List<Long> top;

        @Override
        boolean isCached() {
            return top != null;
        }

        @Override
        void fill(Bid best) {
            top = new ArrayList<>(List.of(best.amount));
        }

        @Override
        long cached() {
            return top.get(0);
        }
    }

    static final class WithValidFlag extends Lot {
        final transient List<Long> top = new ArrayList<>();
        transient boolean valid;

        @Override
        boolean isCached() {
            return valid;
        }

        @Override
        void fill(Bid best) {
            top.add(0, best.amount);
            valid = true;
        }

        @Override
        long cached() {
            return top.get(0);
        }
    }

    static final class WithBuffer extends WithListeners {
        transient StringBuilder buffer;

        @Override
        void fill(Bid best) {
            super.fill(best);
            buffer = new StringBuilder().append(best.amount);
        }
    }

    static class WithListeners extends Lot {
        final transient ReentrantLock lock = new ReentrantLock();
        final transient List<Runnable> listeners = new ArrayList<>();
        transient Long top;

        WithListeners() {
            listeners.add(this::cached);
        }

        @Override
        boolean isCached() {
            return top != null;
        }

        @Override
        void fill(Bid best) {
            top = best.amount;
        }

        @Override
        long cached() {
            return top;
        }
    }

    public CachingAuction(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public void open(Cache cache, int count) {
        for (int i = 0; i < count; i++) {
            lots.put(
                    lots.size(),
                    switch (cache) {
                        case LIST_AND_FLAG -> new WithList();
                        case LIST_AND_VALID_FLAG -> new WithValidFlag();
                        case VALUE_AND_BUFFER -> new WithBuffer();
                        case VALUE_AND_LISTENERS -> new WithListeners();
                    });
        }
    }

    @Override
    public Runnable opener() {
        Map<Integer, Lot> live = lots;
        Lot lot = new WithListeners();
        lot.bids.add(new Bid(10));
        return () -> live.put(live.size(), lot);
    }

    @Override
    @Journaled
    public void bid(int lot, long amount) {
        lots.get(lot).bids.add(new Bid(amount));
        lots.get(lot).dirty = true;
    }

    @Override
    @Checkpointed(readOnly = true)
    public long best(int number) {
        Lot lot = lots.get(number);
        if (lot.dirty || !lot.isCached()) {
            lot.fill(Collections.max(lot.bids, Comparator.comparingLong(each -> each.amount)));
            lot.dirty = false;
        }
        return lot.cached();
    }

    @Override
    @Atomic(lockTimeout = 60)
    public void decline(Runnable task) {
        requests++;
        task.run();
        throw new ArithmeticException();
    }

    @Override
    @Atomic(lockTimeout = 60)
    public void atomically(Runnable body) {
        body.run();
    }
}
