package dev.reknit.runtime.ratelimit;

import dev.reknit.RateLimit;
import dev.reknit.RateLimitType;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.time.Nanos;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The numeric attributes of a {@link RateLimit}, and their allowed ranges. The runtime fills it from the annotation and
 * the weaver from the class file, so both apply the same rules.
 */
public record RateLimitNumbers(
        int value, long window, ChronoUnit windowUnit, long minSpacing, ChronoUnit minSpacingUnit, RateLimitType type) {
    /** The maximum window length, 100 years. Longer windows are useless, and could make time differences overflow. */
    static final long LONGEST_NANOS = Nanos.of(36_525, ChronoUnit.DAYS);

    /** The most permits that a settlement counts, so that sums cannot overflow. */
    static final long MAX_USED = 1L << 50;

    /** The values that {@code permitsParameter} may have. */
    public static final String WEIGHTS =
            "-1 (none), or the index of a parameter that is an int, a long, an array, a collection or a map";

    private static final int MAX_ROLLING = 1_000_000;
    private static final long SHORTEST_PERMIT_NANOS = 1_000;

    static RateLimitNumbers of(RateLimit limit) {
        return new RateLimitNumbers(
                limit.value(),
                limit.window(),
                limit.windowUnit(),
                limit.minSpacing(),
                limit.minSpacingUnit(),
                limit.type());
    }

    /** Returns a violation for each attribute that is out of range. */
    public List<Violation> violations() {
        List<Violation> found = new ArrayList<>();
        long maxValue = maxPermits();
        if (value < 1 || value > maxValue) {
            String range = maxValue == Integer.MAX_VALUE
                    ? "1 or more"
                    : "1 to " + maxValue + " with type = " + type
                            + (type == RateLimitType.SMOOTH ? " and window = " + window + " " + windowUnit.name() : "");
            found.add(new Violation("value", Integer.toString(value), range));
        }
        if (!isDuration(window, windowUnit) || window == 0) {
            found.add(new Violation("window", window + " " + windowUnit.name(), "1 or more, at most 100 years"));
        }
        if (!isDuration(minSpacing, minSpacingUnit)) {
            found.add(new Violation(
                    "minSpacing",
                    minSpacing + " " + minSpacingUnit.name(),
                    "0 (no spacing) or more, at most 100 years"));
        }
        return found;
    }

    /** Checks the attributes for waiting, keys and sharing. */
    public List<Violation> violations(long maxWait, long maxKeys, boolean shared, String name) {
        List<Violation> found = new ArrayList<>();
        if (maxWait < 0) {
            found.add(new Violation("maxWait", Long.toString(maxWait), "0 (no waiting) or more"));
        }
        if (maxKeys < 1) {
            found.add(new Violation("maxKeys", Long.toString(maxKeys), "1 or more"));
        }
        if (shared && name.isBlank()) {
            found.add(new Violation(
                    "name", "\"\"", "with shared = true, the name under which all processes share the limit"));
        }
        if (shared && type == RateLimitType.ROLLING) {
            found.add(new Violation("type", type.name(), "FIXED or SMOOTH with shared = true"));
        }
        if (shared && minSpacing > 0) {
            found.add(new Violation(
                    "minSpacing",
                    Long.toString(minSpacing),
                    "0 with shared = true; for even spacing, use value = 1, type = SMOOTH and a short window"));
        }
        if (shared && value > Nanos.of(window, windowUnit)) {
            found.add(new Violation("value", Integer.toString(value), "at most one per nanosecond with shared = true"));
        }
        return found;
    }

    /** Checks the attributes for weights and pauses. */
    public List<Violation> violations(long permits, long permitsParameter, boolean shared, boolean pauses) {
        List<Violation> found = new ArrayList<>();
        if (permits < 1 || permits > Math.max(1, value)) {
            found.add(new Violation("permits", Long.toString(permits), "1 to value, which is " + value));
        }
        if (permitsParameter < -1) {
            found.add(new Violation("permitsParameter", Long.toString(permitsParameter), WEIGHTS));
        }
        if (shared && pauses) {
            found.add(new Violation(
                    "pauseOnRetryAfter", "true", "false with shared = true, since other processes would not pause"));
        }
        return found;
    }

    /** Checks the attribute {@code permitsUsed}. */
    public List<Violation> violations(String permitsUsed) {
        return permitsUsed.isEmpty() || type != RateLimitType.ROLLING
                ? List.of()
                : List.of(new Violation(
                        "type", type.name(), "FIXED or SMOOTH with permitsUsed, since a call may overdraw a window"));
    }

    /** Checks the value of each tenant like {@code value}. */
    public List<Violation> violations(Map<String, Integer> tenantValues) {
        return tenantValues.entrySet().stream()
                .filter(each -> each.getValue() > maxPermits())
                .map(each -> new Violation("tenantValues", each.toString(), "1 to " + maxPermits() + ", as for value"))
                .toList();
    }

    /** Returns whether the minimum spacing alone keeps the call rate within the limit. */
    public boolean spacingSuffices() {
        long spacing = Nanos.of(minSpacing, minSpacingUnit);
        long length = Nanos.of(window, windowUnit);
        return minSpacing > 0 && value > 1 && spacing >= (length + value - 1) / value;
    }

    private long maxPermits() {
        return switch (type) {
            case FIXED -> Integer.MAX_VALUE;
            case ROLLING -> MAX_ROLLING;
            case SMOOTH ->
                Math.max(1, Math.min(Integer.MAX_VALUE, Nanos.of(window, windowUnit) / SHORTEST_PERMIT_NANOS));
        };
    }

    private static boolean isDuration(long amount, ChronoUnit unit) {
        return amount >= 0 && Nanos.of(amount, unit) <= LONGEST_NANOS;
    }
}
