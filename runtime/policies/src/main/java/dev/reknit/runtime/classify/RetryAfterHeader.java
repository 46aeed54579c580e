package dev.reknit.runtime.classify;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** Parses {@code Retry-After}, which is a number of seconds or a date (RFC 9110, section 10.2.3). */
final class RetryAfterHeader {
    private static final int MAX_DIGITS = 18;

    /** The standard format, and the two obsolete ones that recipients must accept. */
    private static final List<DateTimeFormatter> DATES = List.of(
            DateTimeFormatter.RFC_1123_DATE_TIME,
            DateTimeFormatter.ofPattern("EEEE, dd-MMM-yy HH:mm:ss 'GMT'", Locale.US)
                    .withZone(ZoneOffset.UTC),
            DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss yyyy", Locale.US).withZone(ZoneOffset.UTC));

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
        for (DateTimeFormatter each : DATES) {
            try {
                return ZonedDateTime.parse(text, each).toInstant();
            } catch (DateTimeException otherFormat) {
                // Try the next one.
            }
        }
        return otherwise;
    }
}
