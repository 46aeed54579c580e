package dev.reknit.runtime.metrics;

import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A metric, identified by its name and tags. Methods with the same name, such as overloads, share their meters, as
 * MicroProfile specifies. Thread-safe.
 */
public final class Meter {
    private static final List<String> OF_NAMED_POLICIES =
            List.of("ft.retry.", "ft.timeout.", "ft.circuitbreaker.", "ft.bulkhead.", "ft.ratelimit.");

    private final Id id;
    private final Map<String, String> tags;

    /**
     * The instruments that supply the values. They are held weakly, so that a meter does not keep a class from being
     * unloaded.
     */
    private final List<WeakReference<Instrument>> instruments = new CopyOnWriteArrayList<>();

    /** The names of the policies that own the instruments. Guarded by the lock of {@link Metrics}. */
    private final Map<Instrument, String> names = new WeakHashMap<>();

    private volatile String policyName = "";

    Meter(Id id) {
        this.id = id;
        Map<String, String> named = new LinkedHashMap<>();
        for (int i = 0; i < id.tags.size(); i++) {
            named.put(id.type.tags().get(i), id.tags.get(i));
        }
        this.tags = Collections.unmodifiableMap(named);
    }

    /** The type, and the values of its tags. */
    record Id(MeterType type, List<String> tags) {
        // Written by hand, because linking the record's generated methods would slow down start-up.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Id that && (type == that.type || type.equals(that.type)) && tags.equals(that.tags);
        }

        @Override
        public int hashCode() {
            return 31 * type.name().hashCode() + tags.hashCode();
        }
    }

    /** Returns the type of this meter: its name, kind, unit and description. */
    public MeterType type() {
        return id.type;
    }

    /** The tags by their keys, in the order in which they are shown. Unmodifiable. */
    public Map<String, String> tags() {
        return tags;
    }

    /**
     * Returns the {@code name} of the retry, timeout, circuit breaker, bulkhead or rate limit that this meter measures.
     * It is empty if the policy has no name, and lists several names if overloads differ, separated by commas. When it
     * changes, subscribers see the meter removed and added again.
     *
     * @return null for any other meter
     */
    public @Nullable String policyName() {
        return OF_NAMED_POLICIES.contains(policyPrefix(id.type)) ? policyName : null;
    }

    static String policyPrefix(MeterType type) {
        return type.name().substring(0, type.name().indexOf('.', "ft.".length()) + 1);
    }

    /** Records the name of an instrument's policy, and returns whether {@link #policyName} has changed. */
    boolean name(Instrument instrument, String name) {
        String before = name.isEmpty() ? names.remove(instrument) : names.put(instrument, name);
        if (name.equals(before == null ? "" : before)) {
            return false;
        }
        String previous = policyName;
        policyName = String.join(",", new TreeSet<>(names.values()));
        return !policyName.equals(previous);
    }

    /** The count or the present value; for a histogram, how many values there are. */
    public long value() {
        long sum = 0;
        for (WeakReference<Instrument> each : instruments) {
            Instrument known = each.get();
            sum += known == null ? 0 : known.value();
        }
        return sum;
    }

    /** The values of a histogram; empty for another kind. */
    public Distribution distribution() {
        Distribution all = Distribution.EMPTY;
        for (WeakReference<Instrument> each : instruments) {
            Instrument known = each.get();
            all = known == null ? all : all.and(known.distribution());
        }
        return all;
    }

    Id id() {
        return id;
    }

    void add(Instrument more) {
        if (instruments.stream().noneMatch(each -> each.get() == more)) {
            instruments.add(new WeakReference<>(more));
        }
    }

    void clear() {
        instruments.clear();
    }

    /** Returns whether any of its instruments is still reachable. */
    boolean lives() {
        instruments.removeIf(each -> each.get() == null);
        return !instruments.isEmpty();
    }

    /** Returns the meter in the notation that exporters commonly use: <code>name{key="value"}</code>. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(id.type.name());
        char before = '{';
        for (Map.Entry<String, String> each : tags.entrySet()) {
            text.append(before)
                    .append(each.getKey())
                    .append("=\"")
                    .append(each.getValue())
                    .append('"');
            before = ',';
        }
        return text.append('}').toString();
    }
}
