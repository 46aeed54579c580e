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
 * All meters of an environment. An exporter {@linkplain #subscribe subscribes}; for a single reading, call
 * {@link #meters}.
 *
 * <p>Failures, retries, rejections and state changes are always counted. First-attempt successes are counted, and
 * attempts timed, only while there is a {@linkplain #subscribe subscription} or {@link #countSuccesses} is on. Counts
 * are exact. Durations are {@linkplain Sampling sampled} at high call rates, unless {@link #timeEveryCall} is on.
 * Thread-safe.
 */
public final class Metrics {
    /** The package of the workflow engine. Its classes are woven too, but their meters mean nothing to users. */
    private static final String WORKFLOW_ENGINE = "dev.reknit.workflow.internal.";

    // Policies record into the instruments of a MeterSet, which show() registers. A Meter is what exporters see: it
    // combines the instruments that have the same id. Meters are created lazily by the collect methods, at a reading
    // or, while there are subscribers, as soon as a set changes.

    /** The meter whose value this thread is passing to the listeners. */
    private static final ThreadLocal<@Nullable Meter> MEASURED = new ThreadLocal<>();

    private final Runnable onCountingSwitched;
    private final BiConsumer<Object, Throwable> onListenerFailure;
    private final List<WeakReference<MeterSet>> sets = new ArrayList<>();
    private final Map<Meter.Id, Meter> meters = new LinkedHashMap<>();
    private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();

    /** The value given to {@link #countSuccesses}. */
    private boolean successesRequested;

    /** Whether successes are counted, on request or for a subscriber. */
    private volatile boolean counting;

    private volatile boolean timesAll = Boolean.getBoolean("reknit/metrics/exact");

    /**
     * Creates an empty registry.
     *
     * @param switched runs whenever the counting of successes is switched on or off
     * @param broken receives each listener that throws, with its exception
     * @hidden Internal; not part of the API.
     */
    public Metrics(Runnable switched, BiConsumer<Object, Throwable> broken) {
        this.onCountingSwitched = switched;
        this.onListenerFailure = broken;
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
     * Reports existing, added and removed meters, and recorded values, to a listener until the subscription is closed.
     * Successes are counted meanwhile if the listener {@linkplain MeterListener#wantsSuccesses wants} them.
     */
    public Subscription subscribe(MeterListener listener) {
        Subscriber subscriber = new Subscriber(listener);
        synchronized (this) {
            collectAll();
            meters.values().forEach(each -> deliver(subscriber, () -> listener.added(each)));
            subscribers.add(subscriber);
            updateCounting();
        }
        return () -> unsubscribe(subscriber);
    }

    private synchronized void unsubscribe(Subscriber subscriber) {
        subscribers.remove(subscriber);
        updateCounting();
    }

    /**
     * Enables or disables the counting of successes and the timing of attempts. Both stay enabled while a subscriber
     * needs them.
     */
    public synchronized void countSuccesses(boolean on) {
        successesRequested = on;
        updateCounting();
    }

    private void updateCounting() {
        boolean now = successesRequested || subscribers.stream().anyMatch(each -> each.successes);
        if (now != counting) {
            counting = now;
            onCountingSwitched.run();
            for (WeakReference<MeterSet> each : sets) {
                MeterSet set = each.get();
                if (set != null) {
                    set.followCounting();
                }
            }
        }
    }

    /** Returns whether first-attempt successes are currently counted and attempts are timed. */
    public boolean countsSuccesses() {
        return counting;
    }

    /** Sets whether every call is timed, which is slower than a sample. Applies while successes are counted. */
    public synchronized void timeEveryCall(boolean on) {
        timesAll = on;
        for (WeakReference<MeterSet> each : sets) {
            MeterSet set = each.get();
            if (set != null) {
                set.restartSampling();
            }
        }
    }

    /** Whether every call is timed while successes are counted. */
    public boolean timesEveryCall() {
        return timesAll;
    }

    /** All meters, in the order in which they were added. */
    public synchronized List<Meter> meters() {
        collectAll();
        return List.copyOf(meters.values());
    }

    /**
     * Registers a set for as long as it is reachable. Idempotent.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized void show(MeterSet set) {
        if (!set.subject().startsWith(WORKFLOW_ENGINE) && set.markShown()) {
            boolean someAreGone = false;
            for (int i = sets.size() - 1; i >= 0; i--) {
                if (sets.get(i).refersTo(null)) {
                    sets.remove(i);
                    someAreGone = true;
                }
            }
            sets.add(new WeakReference<>(set));
            changed(set);
            if (someAreGone) {
                removeDeadMeters();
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
        removeDeadMeters();
    }

    /**
     * Announces a set's new instruments to the subscribers. If there are no subscribers, the set's meters are created
     * at the next reading.
     */
    synchronized void changed(MeterSet set) {
        if (!subscribers.isEmpty()) {
            collectSet(set);
        }
    }

    /** Creates the meters of all registered sets, and removes those that no longer have an instrument. */
    private void collectAll() {
        for (WeakReference<MeterSet> each : sets) {
            MeterSet set = each.get();
            if (set != null) {
                collectSet(set);
            }
        }
        removeDeadMeters();
    }

    private void removeDeadMeters() {
        for (Meter each : List.copyOf(meters.values())) {
            if (!each.lives()) {
                meters.remove(each.id());
                subscribers.forEach(subscriber -> deliver(subscriber, () -> subscriber.listener.removed(each)));
            }
        }
    }

    private void collectSet(MeterSet set) {
        set.each((id, instrument) -> collectInstrument(id, instrument, set.policyName(id.type())));
    }

    private void collectInstrument(Meter.Id id, Instrument instrument, String policyName) {
        Meter known = meters.get(id);
        if (known != null) {
            add(instrument, known);
            // If the policy's name has changed, the listeners must register the meter again.
            if (known.name(instrument, policyName)) {
                subscribers.forEach(subscriber -> deliver(subscriber, () -> {
                    subscriber.listener.removed(known);
                    subscriber.listener.added(known);
                }));
            }
            return;
        }
        Meter added = new Meter(id);
        add(instrument, added);
        added.name(instrument, policyName);
        meters.put(id, added);
        subscribers.forEach(subscriber -> deliver(subscriber, () -> subscriber.listener.added(added)));
    }

    private void add(Instrument instrument, Meter to) {
        to.add(instrument);
        if (instrument instanceof Histogram histogram) {
            histogram.forwardTo((value, times) -> measured(to, value, times));
        }
    }

    /**
     * Passes a recorded value to the listeners. Values recorded by a listener's own calls are skipped, because they
     * would cause endless recursion.
     */
    private void measured(Meter meter, long value, int times) {
        if (subscribers.isEmpty() || MEASURED.get() != null) {
            return;
        }
        MEASURED.set(meter);
        try {
            subscribers.forEach(each -> deliver(each, () -> each.listener.measured(meter, value, times)));
        } finally {
            MEASURED.set(null);
        }
    }

    private void deliver(Subscriber subscriber, Runnable what) {
        try {
            what.run();
        } catch (Throwable failure) {
            onListenerFailure.accept(subscriber.listener, failure);
        }
    }
}
