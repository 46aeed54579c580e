package dev.reknit.runtime.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The instruments of one subject: a method on one receiver class, or something with a name. An instrument is created
 * when a policy first requests it, and outlives that policy, so counts survive changes of the configuration. Exporters
 * see the set once it is {@linkplain Metrics#show shown}.
 *
 * <p>To keep the first call fast, work is put off until an exporter first <i>reads</i> the set: only then are the
 * types of the {@link Catalogue} looked up, and the {@linkplain #whenRead deferred} gauges added.
 *
 * <p>Thread-safe. The lock of {@link Metrics} guards the deferred tasks, and this object's lock the creation of the
 * sampler and of the record of outages.
 *
 * @hidden Internal; not part of the API.
 */
public final class MeterSet {
    private final Metrics metrics;
    private final String subject;

    /** The instruments, keyed by the meter's name followed by the values of all tags except the first. */
    private final Map<List<String>, Instrument> instruments = new ConcurrentHashMap<>();

    /** The types of the instruments, by name. Those of the {@link Catalogue} may be missing until the first reading. */
    private final Map<String, MeterType> types = new ConcurrentHashMap<>();

    /** The success counts, keyed by the counters that they add to, so that successive plans share them. */
    private final Map<List<Counter>, SuccessCount> successes = new ConcurrentHashMap<>();

    /**
     * The pending tasks that add gauges, keyed by task class, so that a new plan replaces the task of its predecessor.
     * Guarded by {@link #metrics}, because readers already hold that lock and adding an instrument requires it.
     */
    @GuardedBy("metrics")
    private final Map<Class<?>, Consumer<MeterSet>> deferredTasks = new HashMap<>();

    /** The names of the subject's policies, keyed by the prefix of their meters. */
    private volatile Map<String, String> policyNames = Map.of();

    private volatile boolean hasBeenRead;
    private volatile @Nullable Sampling sampling;

    /** Whether exporters see the set, and so must be notified when it changes. */
    private volatile boolean shown;

    // The clock used to record outages. It is set before the set is shared, and only if the subject is a method.
    private @Nullable LongSupplier outageClock;
    private volatile long watchedSinceNanos;

    private volatile @Nullable Outages outages;

    /**
     * Creates an empty set.
     *
     * @param subject the value of the first tag of all its meters: the qualified method, or the name
     */
    public MeterSet(Metrics metrics, String subject) {
        this.metrics = metrics;
        this.subject = subject;
    }

    /** Returns the value of the first tag of all its meters. */
    public String subject() {
        return subject;
    }

    /** See {@link Metrics#countsSuccesses}. */
    public boolean countsSuccesses() {
        return metrics.countsSuccesses();
    }

    // ---- instruments

    /**
     * Returns a counter, creating it on first use.
     *
     * @param tags the values of the tags after the first
     */
    public Counter counter(MeterType type, String... tags) {
        return counter(checkAndRegister(type, tags), tags);
    }

    /** Returns a counter of the {@link Catalogue} by its name, without loading the catalogue. */
    Counter counter(String name, String... tags) {
        List<String> key = key(name, tags);
        Instrument known = instruments.get(key);
        return (Counter) (known != null ? known : add(key, new Counter()));
    }

    /** Returns a histogram; see {@link #counter}. */
    public Histogram histogram(MeterType type, String... tags) {
        return (Histogram) instrument(type, tags, new Histogram());
    }

    /** Creates a gauge, or replaces its source; see {@link #counter}. */
    public void gauge(MeterType type, LongSupplier reading, String... tags) {
        ((Gauge) instrument(type, tags, new Gauge(reading))).read(reading);
    }

    /**
     * Runs a task that adds gauges just before the set is first read, or immediately if the set has already been read.
     * The task replaces any pending task of the same class, such as the one that an earlier plan has added.
     */
    public void whenRead(Consumer<MeterSet> gauges) {
        synchronized (metrics) {
            if (hasBeenRead) {
                gauges.accept(this);
            } else {
                deferredTasks.put(gauges.getClass(), gauges);
            }
        }
    }

    /** Returns a count that adds to several counters of this set with one increment. */
    public SuccessCount successes(List<Counter> counters) {
        Outages watched = outages();
        return successes.computeIfAbsent(List.copyOf(counters), all -> new SuccessCount(all, watched));
    }

    private Instrument instrument(MeterType type, String[] tags, Instrument initial) {
        List<String> key = key(checkAndRegister(type, tags), tags);
        Instrument known = instruments.get(key);
        return known != null ? known : add(key, initial);
    }

    /** Checks the tags, registers the type, and returns its name. */
    private String checkAndRegister(MeterType type, String[] tags) {
        if (tags.length != type.tags().size() - 1) {
            throw new IllegalArgumentException(type.name() + " has the tags " + type.tags()
                    + "; values for those after the first were " + Arrays.toString(tags));
        }
        types.putIfAbsent(type.name(), type);
        return type.name();
    }

    private static List<String> key(String name, String[] tags) {
        List<String> key = new ArrayList<>(tags.length + 1);
        key.add(name);
        key.addAll(Arrays.asList(tags));
        return key;
    }

    /** Adds an instrument, and returns it, or the one that another thread has added first. */
    private Instrument add(List<String> key, Instrument created) {
        Instrument added = Objects.requireNonNullElse(instruments.putIfAbsent(key, created), created);
        if (shown) {
            metrics.changed(this);
        }
        return added;
    }

    // ---- sampling and outages

    /**
     * Returns the sampler that selects the calls to time, creating it on first use.
     *
     * @return null if the set has no histogram
     */
    public synchronized @Nullable Sampling sampling(LongSupplier nanoTime) {
        if (sampling == null && instruments.values().stream().anyMatch(Histogram.class::isInstance)) {
            sampling = new Sampling(metrics, nanoTime);
        }
        return sampling;
    }

    /** Times every call again, until the call rate makes sampling necessary. */
    void restartSampling() {
        Sampling known = sampling;
        if (known != null) {
            known.restart();
        }
    }

    /** Records the outages of a method since a time. The record is created when {@link #outages} is first called. */
    public void watchOutagesSince(long nanos, LongSupplier nanoTime) {
        watchedSinceNanos = nanos;
        outageClock = nanoTime;
    }

    /** Returns the record of outages, creating it on first use; null if they are not watched. */
    public @Nullable Outages outages() {
        Outages known = outages;
        return known != null || outageClock == null ? known : createOutages(outageClock);
    }

    /** Notes that the counting of successes has been switched, which begins or ends the observation of outages. */
    void followCounting() {
        Outages known = outages;
        if (outageClock != null && known != null) {
            known.followCounting(outageClock.getAsLong());
        } else if (outageClock != null) {
            watchedSinceNanos = outageClock.getAsLong();
        }
    }

    private synchronized Outages createOutages(LongSupplier nanoTime) {
        Outages known = outages;
        if (known == null) {
            known = new Outages(this, nanoTime, watchedSinceNanos);
            outages = known;
        }
        return known;
    }

    /**
     * Returns the record of outages without creating it. Returns null if outages are not watched, or if the record has
     * not been needed yet, in which case no outage is in progress.
     */
    @Nullable
    Outages existingOutages() {
        return outages;
    }

    // ---- reading the set

    /** Sets the names of the subject's policies, keyed by the prefix of their meters, such as {@code ft.retry.}. */
    public void nameBy(Map<String, String> names) {
        if (!names.equals(policyNames)) {
            policyNames = names;
            if (shown) {
                metrics.changed(this);
            }
        }
    }

    /** Returns the name of the policy that a type of meter measures; empty if it has none. */
    String policyName(MeterType type) {
        return policyNames.isEmpty() ? "" : policyNames.getOrDefault(Meter.policyPrefix(type), "");
    }

    /** Marks the set as shown, and returns true if it had not been shown before. */
    boolean markShown() {
        boolean before = shown;
        shown = true;
        return !before;
    }

    /** Passes each instrument and its identity to the given consumer. All readings go through this method. */
    void each(BiConsumer<Meter.Id, Instrument> to) {
        addDeferred();
        instruments.forEach((key, instrument) -> {
            List<String> tags = new ArrayList<>(key);
            // The key starts with the meter's name. Replacing that by the subject yields the values of all tags.
            String name = tags.set(0, subject);
            to.accept(new Meter.Id(types.computeIfAbsent(name, Catalogue::named), tags), instrument);
        });
    }

    private void addDeferred() {
        if (!hasBeenRead) {
            synchronized (metrics) {
                // Clear the pending tasks before running them, because adding a gauge reads the set again if there is a
                // subscriber.
                List<Consumer<MeterSet>> due = List.copyOf(deferredTasks.values());
                deferredTasks.clear();
                due.forEach(each -> each.accept(this));
                hasBeenRead = true;
            }
        }
    }

    /** Returns the sum of the meters of the given type whose given tag has the given value. */
    public long total(MeterType type, String tag, String value) {
        int index = type.tags().indexOf(tag);
        long[] sum = {0};
        each((id, instrument) -> {
            if (id.type().equals(type) && id.tags().get(index).equals(value)) {
                sum[0] += instrument.value();
            }
        });
        return sum[0];
    }

    /** Returns all values, sorted by name and tags. For a histogram, that is the number of recorded values. */
    public SortedMap<String, Long> values() {
        SortedMap<String, Long> values = new TreeMap<>();
        each((id, instrument) -> values.put(new Meter(id).toString(), instrument.value()));
        return values;
    }
}
