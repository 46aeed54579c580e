package dev.reknit.runtime.circuitbreaker;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.BreakerState;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.BreakerView;
import dev.reknit.runtime.view.ViewContributor;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A group of breakers, with one breaker for each object or for each key. An object's breaker is garbage-collected with
 * the object. A call costs one lookup in a concurrent map on entry, and another on exit.
 *
 * <p>At most 10,000 keys are kept, by frequency and recency of use (W-TinyLFU [1]). An evicted breaker restarts closed,
 * so an open or forced breaker must not be evicted. Such a breaker has the weight 0, which the cache never evicts. Each
 * transition updates the weight, and reinserts the breaker if it was evicted at that moment. An open breaker gets its
 * weight back when its delay ends, even without a call; otherwise keys that never return would pile up. Beyond the
 * 10,000 keys, the cache therefore holds only breakers that an operator has forced, or that opened during the latest
 * delay, each after {@code requestVolumeThreshold} calls.
 *
 * <ol>
 *   <li>G. Einziger, R. Friedman, B. Manes, <cite>TinyLFU: A Highly Efficient Cache Admission Policy</cite>, ACM
 *       Transactions on Storage 13(4), 2017.
 * </ol>
 */
final class BreakerGroup implements BreakerSelector, ViewContributor {
    static final int MAX_KEYS = 10_000;

    /** Stands for a key that is null. */
    private enum NoKey {
        NULL;

        @Override
        public String toString() {
            return "null";
        }
    }

    private final String name;
    private final boolean byInstance;
    private final BreakerListener listener;
    private final Clock clock;
    private final Cache<Object, Breaker> breakers;

    /**
     * The source of ticket numbers. All breakers of the group share it, so that a breaker does not mistake the tickets
     * of an evicted predecessor for its own.
     */
    private final AtomicLong numbers = new AtomicLong();

    /** The open breakers, which have no weight until their delay ends, oldest first. */
    private final Queue<Opened> opened = new ConcurrentLinkedQueue<>();

    /**
     * The breaker for the whole group. While it is in a forced state, it handles the calls of all keys or objects,
     * including new ones.
     */
    private final Breaker whole;

    private volatile BreakerSettings settings;

    private record Opened(Object key, Breaker breaker) {}

    private BreakerGroup(
            String name, boolean byInstance, BreakerSettings settings, BreakerListener listener, Clock clock) {
        this.name = name;
        this.byInstance = byInstance;
        this.settings = settings;
        this.listener = listener;
        this.clock = clock;
        this.whole = new Breaker(name, settings, listener, numbers, clock);
        Caffeine<Object, Object> builder = Caffeine.newBuilder().executor(Runnable::run);
        this.breakers = byInstance
                ? builder.weakKeys().build()
                : builder.maximumWeight(MAX_KEYS)
                        .<Object, Breaker>weigher((key, breaker) -> isPinned(breaker) ? 0 : 1)
                        .build();
    }

    static BreakerGroup byInstance(String name, BreakerSettings settings, BreakerListener listener, Clock clock) {
        return new BreakerGroup(name, /* byInstance= */ true, settings, listener, clock);
    }

    static BreakerGroup byKey(String name, BreakerSettings settings, BreakerListener listener, Clock clock) {
        return new BreakerGroup(name, /* byInstance= */ false, settings, listener, clock);
    }

    @Override
    public Breaker of(@Nullable Object self, @Nullable Object key) {
        if (isForced()) {
            return whole;
        }
        Object known = byInstance ? self : key;
        return find(known == null ? NoKey.NULL : known);
    }

    private Breaker find(Object key) {
        Breaker found = breakers.getIfPresent(key);
        if (found != null) {
            return found;
        }
        makeEvictable();
        Breaker made = breakers.get(key, this::make);
        // A concurrent change of the settings may have missed the new entry.
        made.adopt(settings, clock);
        return made;
    }

    private Breaker make(Object key) {
        // An object's breaker must not refer to the object, or it would never be collected.
        BreakerListener own = byInstance
                ? listener
                : (breaker, from, to, reason) -> {
                    weigh(key, breaker);
                    if (to == BreakerState.OPEN) {
                        makeEvictable();
                        opened.add(new Opened(key, breaker));
                    }
                    listener.changed(breaker, from, to, reason);
                };
        return new Breaker(name + "[" + KeyName.of(key) + "]", settings, own, numbers, clock);
    }

    @Override
    public void adopt(BreakerSettings next, Clock now) {
        settings = next;
        whole.adopt(next, now);
        breakers.asMap().values().forEach(each -> each.adopt(next, now));
    }

    @Override
    public List<BreakerView> views(String called, Clock now) {
        return all().stream().flatMap(each -> each.views(called, now).stream()).toList();
    }

    @Override
    public List<Breaker> all() {
        breakers.cleanUp();
        List<Breaker> all = new ArrayList<>(breakers.asMap().values());
        if (isForced()) {
            all.add(whole);
        }
        return all;
    }

    Breaker whole() {
        return whole;
    }

    private boolean isForced() {
        BreakerState state = whole.state();
        return state == BreakerState.FORCED_OPEN
                || state == BreakerState.FORCED_CLOSED
                || state == BreakerState.DISABLED;
    }

    /** Makes the open breakers whose delay has ended evictable again. */
    private void makeEvictable() {
        long now = clock.nanoTime();
        Opened oldest = opened.peek();
        while (oldest != null && oldest.breaker.untilHalfOpenNanos(now) == 0) {
            if (opened.remove(oldest)) {
                weigh(oldest.key, oldest.breaker);
            }
            oldest = opened.peek();
        }
    }

    /**
     * Updates the weight of a breaker. The cache weighs the result while it locks the entry, so the last caller weighs
     * the latest state.
     */
    private void weigh(Object key, Breaker breaker) {
        var _ = breakers.asMap().compute(key, (_, found) -> isPinned(breaker) ? breaker : found);
    }

    /** Returns whether a breaker must not be evicted. */
    private boolean isPinned(Breaker breaker) {
        return switch (breaker.state()) {
            case OPEN -> breaker.untilHalfOpenNanos(clock.nanoTime()) > 0;
            case FORCED_OPEN, FORCED_CLOSED, DISABLED -> true;
            case CLOSED, HALF_OPEN -> false;
        };
    }
}
