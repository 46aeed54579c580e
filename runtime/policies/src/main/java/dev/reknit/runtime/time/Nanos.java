package dev.reknit.runtime.time;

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
                // A remainder is less than a second, so the product cannot overflow.
                long thousandths = nanos / length * 1000 + (nanos % length * 1000 + length / 2) / length;
                return decimal(thousandths) + each.getValue();
            }
        }
        return nanos == 0 ? "0ms" : nanos + "ns";
    }

    /** Formats a number of thousandths without trailing zeros. Each rejection of a rate limit needs two. */
    private static String decimal(long thousandths) {
        long fraction = thousandths % 1000;
        if (fraction == 0) {
            return Long.toString(thousandths / 1000);
        }
        String digits = Long.toString(1000 + fraction);
        int end = digits.length();
        while (digits.charAt(end - 1) == '0') {
            end--;
        }
        return thousandths / 1000 + "." + digits.substring(1, end);
    }
}
