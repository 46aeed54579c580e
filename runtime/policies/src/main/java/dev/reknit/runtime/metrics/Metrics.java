package dev.reknit.runtime.metrics;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All meters of an environment. An exporter {@linkplain #subscribe subscribes}; whoever wants the numbers once asks
 * for the {@linkplain #meters meters}.
 *
 * <p>What goes wrong is always counted: failures, retries, rejections, changes of state. A call that succeeds at once is
 * counted, and time is measured, while somebody reads the numbers: from the first {@linkplain #subscribe subscription},
 * or {@link #countSuccesses countSuccesses(true)}, to the last. Every call is then counted where it ends, so the numbers
 * add up. Of many calls only some are {@linkplain Sampling timed}, unless {@linkplain #timeEveryCall asked otherwise}.
 * Safe for use by several threads.
 */
public final class Metrics {
    /** What listeners are told of on this thread. */
    private static final ThreadLocal<@Nullable Meter> MEASURED = new ThreadLocal<>();

    private final Runnable switched;
    private final BiConsumer<Object, Throwable> broken;
    private final List<WeakReference<MeterSet>> sets = new ArrayList<>();
    private final Map<Meter.Id, Meter> meters = new LinkedHashMap<>();
    private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();
    private boolean asked;
    private volatile boolean counting;
    private volatile boolean timesAll = Boolean.getBoolean("reknit/metrics/exact");

    /**
     * Creates an empty registry.
     *
     * @param switched is run whenever successes are counted from now on, or no longer
     * @param broken takes listeners that throw, and what
     * @hidden Internal; not part of the API.
     */
    public Metrics(Runnable switched, BiConsumer<Object, Throwable> broken) {
        this.switched = switched;
        this.broken = broken;
    }

    /** One subscription; a listener may have several. */
    private static final class Subscriber {
        private final MeterListener listener;
        private final boolean successes;

        Subscriber(MeterListener listener) {
            this.listener = listener;
            this.successes = listener.wantsSuccesses();
        }
    }

    /** Ends a {@linkplain #subscribe subscription}. Closing it again has no effect. */
    public interface Subscription extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Tells a listener of all meters there are, of each that comes or goes, and of single values, until the subscription
     * is closed. Has successes counted as long, if the listener {@linkplain MeterListener#wantsSuccesses wants} that.
     */
    public Subscription subscribe(MeterListener listener) {
        Subscriber own = new Subscriber(listener);
        synchronized (this) {
            collect();
            meters.values().forEach(each -> tell(own, () -> listener.added(each)));
            subscribers.add(own);
            count();
        }
        return () -> unsubscribe(own);
    }

    private synchronized void unsubscribe(Subscriber subscriber) {
        subscribers.remove(subscriber);
        count();
    }

    /** Has successes counted, and time measured, or no longer if nobody subscribes either. */
    public synchronized void countSuccesses(boolean on) {
        asked = on;
        count();
    }

    private void count() {
        boolean now = asked || subscribers.stream().anyMatch(each -> each.successes);
        if (now != counting) {
            counting = now;
            switched.run();
            endOutages();
        }
    }

    /** Nobody would tell their ends. */
    private void endOutages() {
        for (WeakReference<MeterSet> each : sets) {
            MeterSet set = each.get();
            Outages outages = set == null ? null : set.outages();
            if (outages != null) {
                outages.end();
            }
        }
    }

    /** Whether calls that succeed at once are counted now, and time is measured. */
    public boolean countsSuccesses() {
        return counting;
    }

    /** Has every call timed while successes are counted, which costs 0.2 µs each, or only some if there are many. */
    public synchronized void timeEveryCall(boolean on) {
        timesAll = on;
        for (WeakReference<MeterSet> each : sets) {
            MeterSet set = each.get();
            if (set != null) {
                set.timeAnew();
            }
        }
    }

    /** Whether every call is timed while successes are counted. */
    public boolean timesEveryCall() {
        return timesAll;
    }

    /** All meters, in the order in which they were added. */
    public synchronized List<Meter> meters() {
        collect();
        return List.copyOf(meters.values());
    }

    /**
     * Lets the meters of a set be read as long as the set is in use; without effect if they can be already.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized void show(MeterSet set) {
        if (set.becomesShown()) {
            boolean someAreGone = sets.removeIf(each -> each.get() == null);
            sets.add(new WeakReference<>(set));
            changed(set);
            if (someAreGone) {
                purge();
            }
        }
    }

    /**
     * Removes the meters of subjects that no longer exist, without waiting for the garbage collector.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized void hide(Predicate<String> subjects) {
        sets.removeIf(each -> {
            MeterSet set = each.get();
            return set == null || subjects.test(set.subject());
        });
        meters.values().stream()
                .filter(each -> subjects.test(each.id().tags().get(0)))
                .forEach(Meter::clear);
        purge();
    }

    /** A set has more meters than before. They are not named before somebody wants to know. */
    synchronized void changed(MeterSet set) {
        if (!subscribers.isEmpty()) {
            set.each(this::collect);
        }
    }

    private void collect() {
        for (WeakReference<MeterSet> each : sets) {
            MeterSet set = each.get();
            if (set != null) {
                set.each(this::collect);
            }
        }
        purge();
    }

    private void purge() {
        for (Meter each : List.copyOf(meters.values())) {
            if (!each.lives()) {
                meters.remove(each.id());
                subscribers.forEach(subscriber -> tell(subscriber, () -> subscriber.listener.removed(each)));
            }
        }
    }

    private void collect(Meter.Id id, Instrument instrument) {
        Meter known = meters.get(id);
        if (known != null) {
            add(instrument, known);
            return;
        }
        Meter added = new Meter(id);
        add(instrument, added);
        meters.put(id, added);
        subscribers.forEach(subscriber -> tell(subscriber, () -> subscriber.listener.added(added)));
    }

    private void add(Instrument instrument, Meter to) {
        to.add(instrument);
        if (instrument instanceof Histogram histogram) {
            histogram.tell((value, times) -> measured(to, value, times));
        }
    }

    /** What a listener measures by being told is not told: it would never end. */
    private void measured(Meter meter, long value, int times) {
        if (subscribers.isEmpty() || MEASURED.get() != null) {
            return;
        }
        MEASURED.set(meter);
        try {
            subscribers.forEach(each -> tell(each, () -> each.listener.measured(meter, value, times)));
        } finally {
            MEASURED.set(null);
        }
    }

    private void tell(Subscriber subscriber, Runnable what) {
        try {
            what.run();
        } catch (Throwable failure) {
            broken.accept(subscriber.listener, failure);
        }
    }
}
