package dev.reknit.runtime.config;

import dev.reknit.runtime.time.Nanos;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations such as {@code 250ms}, {@code 1.5s}, {@code 2m} and {@code PT1S}, and plain numbers in a given unit.
 *
 * @hidden Internal; not part of the API.
 */
public final class Durations {
    private static final String AMOUNT = "([+-]?\\d+(?:\\.\\d+)?) ?([a-zµ]*)";

    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "ns", ChronoUnit.NANOS,
            "us", ChronoUnit.MICROS,
            "µs", ChronoUnit.MICROS,
            "ms", ChronoUnit.MILLIS,
            "s", ChronoUnit.SECONDS,
            "m", ChronoUnit.MINUTES,
            "h", ChronoUnit.HOURS,
            "d", ChronoUnit.DAYS);

    private Durations() {}

    /**
     * Parses a duration as a number of units.
     *
     * @param unit the unit of the result, and of a plain number
     * @param unitKey the key that would select another unit; for the message
     * @throws IllegalArgumentException if the text is no duration, or not a whole number of units
     */
    public static long parse(String written, ChronoUnit unit, String unitKey) {
        int digits = Texts.digits(written);
        ChronoUnit writtenUnit = digits == written.length() ? unit : UNITS.get(written.substring(digits));
        if (digits > 0 && writtenUnit != null) {
            // The usual form needs neither a pattern nor a BigDecimal, which are slow in a new JVM.
            long amount = Long.parseLong(written.substring(0, digits));
            long nanos = Nanos.of(amount, writtenUnit);
            if (writtenUnit == unit) {
                return amount;
            } else if (nanos < Long.MAX_VALUE && nanos % Nanos.of(1, unit) == 0) {
                return nanos / Nanos.of(1, unit);
            }
        }
        return parseAnyForm(written, unit, unitKey);
    }

    static long parseAnyForm(String written, ChronoUnit unit, String unitKey) {
        String text = Numerals.plain(written);
        Numerals.refuseThousands(text);
        Matcher amount = Pattern.compile(AMOUNT).matcher(text);
        BigDecimal units;
        if (!amount.matches()) {
            units = units(iso(text, unit), unit);
        } else if (amount.group(2).isEmpty()) {
            units = new BigDecimal(amount.group(1));
        } else {
            ChronoUnit writtenUnit = UNITS.get(amount.group(2));
            if (writtenUnit == null) {
                throw notADuration(text, unit);
            }
            units = units(new BigDecimal(amount.group(1)).multiply(nanos(writtenUnit.getDuration())), unit);
        }
        return toWholeNumber(units, unit, unitKey);
    }

    private static BigDecimal iso(String text, ChronoUnit unit) {
        try {
            return nanos(Duration.parse(text));
        } catch (DateTimeParseException malformed) {
            throw notADuration(text, unit);
        }
    }

    private static IllegalArgumentException notADuration(String text, ChronoUnit unit) {
        return new IllegalArgumentException("not a duration; allowed: a whole number of " + unit.name()
                + " such as 250, or a duration such as 250ms, 1.5s, 2m or PT1S" + Numerals.meant(text));
    }

    private static BigDecimal nanos(Duration duration) {
        return BigDecimal.valueOf(duration.getSeconds()).movePointRight(9).add(BigDecimal.valueOf(duration.getNano()));
    }

    /**
     * Converts nanoseconds to units, with enough digits to show that a non-terminating fraction is not a whole number.
     */
    private static BigDecimal units(BigDecimal nanos, ChronoUnit unit) {
        BigDecimal[] parts = nanos.divideAndRemainder(nanos(unit.getDuration()));
        return parts[1].signum() == 0 ? parts[0] : parts[0].add(new BigDecimal("0.5"));
    }

    private static long toWholeNumber(BigDecimal units, ChronoUnit unit, String unitKey) {
        BigDecimal stripped = units.stripTrailingZeros();
        if (stripped.scale() > 0) {
            throw new IllegalArgumentException("not a whole number of " + unit.name() + "; write one that is, or set "
                    + unitKey + " as well, to a finer unit");
        }
        try {
            return stripped.longValueExact();
        } catch (ArithmeticException tooLong) {
            throw new IllegalArgumentException(
                    "too many " + unit.name() + "; allowed: values that fit in a long", tooLong);
        }
    }
}
