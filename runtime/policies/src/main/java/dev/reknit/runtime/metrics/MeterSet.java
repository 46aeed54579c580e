package dev.reknit.runtime.metrics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The meters of one thing: a method as called on objects of a class, or something that has a name. Meters are made
 * when a policy asks for them, and stay when the policy goes; asking again gives the same. They can be read once the
 * set is {@linkplain Metrics#show shown}. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class MeterSet {
    private final Metrics metrics;
    private final String subject;
    private final Map<Meter.Id, Instrument> instruments = new ConcurrentHashMap<>();

    /** By the counters that they count for, so that plans which follow one another have the same. */
    private final Map<List<Counter>, SuccessCount> successes = new ConcurrentHashMap<>();

    private volatile @Nullable Sampling sampling;
    private volatile boolean shown;

    /** Null unless it is the set of a method. Set before others know the set. */
    private @Nullable Outages outages;

    /**
     * Creates an empty set.
     *
     * @param subject the value of the first tag of all its meters: the method, class and all, or the name
     */
    public MeterSet(Metrics metrics, String subject) {
        this.metrics = metrics;
        this.subject = subject;
    }

    /** Whether calls that succeed at once are counted now, and how long attempts take is measured. */
    public boolean countsSuccesses() {
        return metrics.countsSuccesses();
    }

    /**
     * A counter.
     *
     * @param tags the values of the tags after the first
     */
    public Counter counter(MeterType type, String... tags) {
        return (Counter) instrument(type, tags, Counter::new);
    }

    /** A histogram. As {@link #counter}. */
    public Histogram histogram(MeterType type, String... tags) {
        return (Histogram) instrument(type, tags, Histogram::new);
    }

    /** A gauge; it reads this from now on. As {@link #counter}. */
    public void gauge(MeterType type, LongSupplier reading, String... tags) {
        ((Gauge) instrument(type, tags, () -> new Gauge(reading))).read(reading);
    }

    /** Counts for all of some counters of this set at once. */
    public SuccessCount successes(List<Counter> counters) {
        return successes.computeIfAbsent(List.copyOf(counters), all -> new SuccessCount(all, outages));
    }

    /**
     * Picks the calls that are timed.
     *
     * @param nanoTime the clock that they are timed by
     * @return null if nothing here is measured
     */
    public synchronized @Nullable Sampling sampling(LongSupplier nanoTime) {
        if (sampling == null && instruments.values().stream().anyMatch(Histogram.class::isInstance)) {
            sampling = new Sampling(metrics, nanoTime);
        }
        return sampling;
    }

    /** Notes from now on when calls fail and succeed again. */
    public Outages watchOutages(LongSupplier nanoTime) {
        Outages watched = new Outages(this, nanoTime);
        outages = watched;
        return watched;
    }

    @Nullable
    Outages outages() {
        return outages;
    }

    /** Times every call from now on, until there are many again. */
    void timeAnew() {
        Sampling known = sampling;
        if (known != null) {
            known.restart();
        }
    }

    private Instrument instrument(MeterType type, String[] tags, Supplier<Instrument> make) {
        Meter.Id id = id(type, tags);
        Instrument known = instruments.get(id);
        if (known != null) {
            return known;
        }
        Instrument created = make.get();
        Instrument made = Objects.requireNonNullElse(instruments.putIfAbsent(id, created), created);
        if (shown) {
            metrics.changed(this);
        }
        return made;
    }

    private Meter.Id id(MeterType type, String[] tags) {
        if (tags.length != type.tags().size() - 1) {
            throw new IllegalArgumentException(type.name() + " has the tags " + type.tags()
                    + "; values for those after the first were " + Arrays.toString(tags));
        }
        List<String> values = new ArrayList<>(tags.length + 1);
        values.add(subject);
        values.addAll(Arrays.asList(tags));
        return new Meter.Id(type, values);
    }

    /** Whether it was not shown before. */
    boolean becomesShown() {
        boolean before = shown;
        shown = true;
        return !before;
    }

    /** Hands over what there is. */
    void each(BiConsumer<Meter.Id, Instrument> to) {
        instruments.forEach(to);
    }

    /** The value of the first tag of all its meters. */
    public String subject() {
        return subject;
    }

    /** The sum of the meters of a type of which one tag has a value. */
    public long total(MeterType type, String tag, String value) {
        int index = type.tags().indexOf(tag);
        long sum = 0;
        for (Map.Entry<Meter.Id, Instrument> each : instruments.entrySet()) {
            Meter.Id id = each.getKey();
            if (id.type().equals(type) && id.tags().get(index).equals(value)) {
                sum += each.getValue().value();
            }
        }
        return sum;
    }

    /** All values by name and tags, sorted; of a histogram, how many values there are. */
    public SortedMap<String, Long> values() {
        SortedMap<String, Long> values = new TreeMap<>();
        instruments.forEach((id, instrument) -> values.put(new Meter(id).toString(), instrument.value()));
        return values;
    }
}
