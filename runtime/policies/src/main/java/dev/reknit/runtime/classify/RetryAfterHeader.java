package dev.reknit.runtime.classify;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;

/** Parses {@code Retry-After}, which is a number of seconds or a date (RFC 9110, section 10.2.3). */
final class RetryAfterHeader {
    private static final int MAX_DIGITS = 18;

    /**
     * A two-digit year that would be more than this many years in the future is taken to be in the past (section
     * 5.6.7).
     */
    private static final int YEARS_AHEAD = 50;

    private static final DateTimeFormatter ASCTIME =
            DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss yyyy", Locale.US).withZone(ZoneOffset.UTC);

    private RetryAfterHeader() {}

    /**
     * Returns the delay; zero or less if the value is empty, malformed or in the past.
     *
     * @param date the response's {@code Date} header, which takes precedence over {@code now} because clocks differ
     */
    static Duration parse(String value, String date, Instant now) {
        if (value.isEmpty()) {
            return Duration.ZERO;
        }
        if (value.chars().allMatch(each -> each >= '0' && each <= '9')) {
            return Duration.ofSeconds(value.length() > MAX_DIGITS ? Long.MAX_VALUE : Long.parseLong(value));
        }
        Instant sent = instant(date, now);
        return Duration.between(sent, instant(value, sent));
    }

    private static Instant instant(String text, Instant otherwise) {
        DateTimeFormatter rfc850 = new DateTimeFormatterBuilder()
                .appendPattern("EEEE, dd-MMM-")
                .appendValueReduced(
                        ChronoField.YEAR, 2, 2, otherwise.atZone(ZoneOffset.UTC).getYear() + YEARS_AHEAD - 99)
                .appendPattern(" HH:mm:ss 'GMT'")
                .toFormatter(Locale.US)
                .withZone(ZoneOffset.UTC);
        // Recipients must accept the two obsolete formats too.
        for (DateTimeFormatter each : List.of(DateTimeFormatter.RFC_1123_DATE_TIME, rfc850, ASCTIME)) {
            try {
                return ZonedDateTime.parse(text, each).toInstant();
            } catch (DateTimeException otherFormat) {
                // Try the next format.
            }
        }
        return otherwise;
    }
}
