package dev.reknit.runtime.journal;

import java.time.ZoneId;
import java.util.Locale;
import java.util.TimeZone;

/**
 * Where a process takes itself to be: what {@code LocalDate.now()}, {@code String.format} and {@code toUpperCase()} go by. Immutable.
 *
 * @param zone the id of the default time zone
 * @param locale the default locale
 * @param format the default locale for formatting
 * @hidden Internal; not part of the API.
 */
public record Region(String zone, Locale locale, Locale format) {
    /** That of this process now. */
    public static Region now() {
        return new Region(
                TimeZone.getDefault().getID(), Locale.getDefault(), Locale.getDefault(Locale.Category.FORMAT));
    }

    TimeZone timeZone() {
        return TimeZone.getTimeZone(zone);
    }

    ZoneId zoneId() {
        return timeZone().toZoneId();
    }
}
