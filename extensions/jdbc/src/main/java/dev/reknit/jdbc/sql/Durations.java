package dev.reknit.jdbc.sql;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Map;

/** The defaults and the allowed range of leases and timeouts. */
public final class Durations {
    public static final Duration LEASE = Duration.ofSeconds(10);
    public static final Duration MAX_WAIT = Duration.ofSeconds(30);
    public static final Duration SHORTEST = Duration.ofSeconds(1);
    public static final Duration LONGEST = Duration.ofHours(1);

    private Durations() {}

    /** Checks the range of a property, and converts its value. */
    public static long millis(String name, Duration value) {
        if (value.compareTo(SHORTEST) < 0 || value.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(name + " = " + value + "; allowed: 1s to 1h");
        }
        return value.toMillis();
    }

    /** Returns the value of {@code reknit.locks.lease}. */
    public static Duration lockLease(Map<String, String> settings) {
        String text = settings.getOrDefault("lease", "10s");
        try {
            Duration length = Duration.parse(text.startsWith("P") ? text : "PT" + text);
            if (length.compareTo(SHORTEST) >= 0 && length.compareTo(LONGEST) <= 0) {
                return length;
            }
        } catch (DateTimeParseException wrong) {
            // Reported below, like a value that is out of range.
        }
        throw new IllegalArgumentException("reknit.locks.lease = " + text + "; allowed: 1s to 1h, with its unit");
    }
}
