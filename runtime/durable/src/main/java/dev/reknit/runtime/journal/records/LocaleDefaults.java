package dev.reknit.runtime.journal.records;

import java.time.ZoneId;
import java.util.Locale;
import java.util.TimeZone;

/**
 * The default time zone and locales of a process, which {@code LocalDate.now()}, {@code String.format} and
 * {@code toUpperCase()} depend on.
 *
 * @param zone the id of the default time zone
 * @param locale the default locale
 * @param format the default locale for formatting
 */
public record LocaleDefaults(String zone, Locale locale, Locale format) {
    /** Returns the current defaults of this process. */
    public static LocaleDefaults now() {
        return new LocaleDefaults(
                TimeZone.getDefault().getID(), Locale.getDefault(), Locale.getDefault(Locale.Category.FORMAT));
    }

    public TimeZone timeZone() {
        return TimeZone.getTimeZone(zone);
    }

    public ZoneId zoneId() {
        return timeZone().toZoneId();
    }
}
