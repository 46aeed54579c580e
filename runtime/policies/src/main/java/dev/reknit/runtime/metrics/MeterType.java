package dev.reknit.runtime.metrics;

import java.util.List;

/**
 * The metadata shared by the meters of one name.
 *
 * @param name such as {@code ft.retry.calls.total}
 * @param tags the keys of its tags, in the order in which they are shown; the first says what is measured
 * @param description one sentence
 */
public record MeterType(String name, Kind kind, Unit unit, List<String> tags, String description) {
    /** How a meter is read. */
    public enum Kind {
        /** A value that only increases. Read it with {@link Meter#value()}. */
        COUNTER,
        /** A value that reflects the current state. Read it with {@link Meter#value()}. */
        GAUGE,
        /** A distribution of values. Read it with {@link Meter#distribution()}. */
        HISTOGRAM
    }

    /** The unit of a meter. */
    public enum Unit {
        /** A count. */
        NONE,
        /** Nanoseconds. */
        NANOSECONDS
    }

    /** Keeps the tags unmodifiable. */
    public MeterType {
        tags = List.copyOf(tags);
    }
}
