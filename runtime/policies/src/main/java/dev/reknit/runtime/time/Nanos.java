package dev.reknit.runtime.time;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/**
 * Converts durations to nanoseconds, and formats them for messages.
 *
 * @hidden Internal; not part of the API.
 */
public final class Nanos {
    /** The units with their suffixes, coarsest first. */
    private static final List<Map.Entry<ChronoUnit, String>> UNITS = List.of(
            Map.entry(ChronoUnit.DAYS, "d"),
            Map.entry(ChronoUnit.HOURS, "h"),
            Map.entry(ChronoUnit.MINUTES, "m"),
            Map.entry(ChronoUnit.SECONDS, "s"),
            Map.entry(ChronoUnit.MILLIS, "ms"),
            Map.entry(ChronoUnit.MICROS, "us"));

    private Nanos() {}

    /** Converts an amount to nanoseconds, saturating at {@link Long#MAX_VALUE}, which is 292 years. */
    public static long of(long amount, ChronoUnit unit) {
        try {
            return amount == 0
                    ? 0
                    : Math.multiplyExact(amount, unit.getDuration().toNanos());
        } catch (ArithmeticException tooLong) {
            return Long.MAX_VALUE;
        }
    }

    /** Formats a duration in the syntax of the configuration: {@code 250ms}, {@code 9.818s}, {@code 2m}. */
    public static String text(long nanos) {
        for (Map.Entry<ChronoUnit, String> each : UNITS) {
            long length = each.getKey().getDuration().toNanos();
            boolean mayBeBroken = each.getKey().compareTo(ChronoUnit.SECONDS) <= 0;
            if (nanos >= length && (mayBeBroken || nanos % length == 0)) {
                return BigDecimal.valueOf(nanos)
                                .divide(BigDecimal.valueOf(length), 3, RoundingMode.HALF_UP)
                                .stripTrailingZeros()
                                .toPlainString()
                        + each.getValue();
            }
        }
        return nanos == 0 ? "0ms" : nanos + "ns";
    }
}
