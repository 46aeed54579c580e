package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.journal.records.LocaleDefaults;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TimeZone;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The methods that woven code calls instead of the JDK's sources of time, randomness, time zone and locale. Within a
 * call that may be replayed, they return the recorded values ({@code CurrentCall.inputsOfThread()}), and elsewhere the
 * JDK's values. Each method has the parameters of the method that it replaces, preceded by the receiver if there is
 * one.
 *
 * <p>UUIDs and {@link SecureRandom} stay cryptographically strong: they are derived from a secret of 256 bits in the
 * call's entry. Other random numbers come from an independent seed of 64 bits, and are as predictable as the JDK's.
 * {@link java.util.concurrent.ThreadLocalRandom} is not replaced.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class InputHooks {
    private static final Class<?> SYSTEM_CLOCK = Clock.systemUTC().getClass();

    private InputHooks() {}

    /**
     * Returns the clock to read instead of the given clock. Only a system clock is replaced, so a test clock is
     * returned unchanged.
     */
    public static Clock clock(Clock clock) {
        return SYSTEM_CLOCK.isInstance(clock) && CurrentCall.inputsOfThread() != null
                ? clockIn(clock.getZone())
                : clock;
    }

    /** As {@link #clock(Clock)}, for a source without a zone. */
    public static InstantSource clock(InstantSource source) {
        if (source instanceof Clock clock) {
            return clock(clock);
        }
        return source == InstantSource.system() ? clock(Clock.systemUTC()) : source;
    }

    /** In place of {@link System#currentTimeMillis}. */
    public static long currentTimeMillis() {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        return inputs == null ? System.currentTimeMillis() : inputs.millis();
    }

    /** In place of {@link System#nanoTime}. */
    public static long nanoTime() {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        return inputs == null ? System.nanoTime() : inputs.nanoTime();
    }

    /** Returns the seed for a random generator that the application creates without one. */
    public static long seed() {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        return inputs == null ? new Random().nextLong() : inputs.nextSeed();
    }

    /** In place of {@link Math#random}. */
    public static double random() {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        return inputs == null ? Math.random() : inputs.numbers().nextDouble();
    }

    /** In place of {@link UUID#randomUUID}. */
    public static UUID randomUUID() {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        return inputs == null ? UUID.randomUUID() : inputs.nextUuid();
    }

    /** In place of {@link Collections#shuffle(List)}. */
    public static void shuffle(List<?> list) {
        Collections.shuffle(list, newRandom());
    }

    /**
     * Returns the generator to use in place of a generator that was read from a field. An instance of a subclass, such
     * as a test double, is returned unchanged.
     */
    public static @Nullable SecureRandom secureRandom(@Nullable SecureRandom random) {
        return random != null && random.getClass() == SecureRandom.class && CurrentCall.inputsOfThread() != null
                ? new RecordedSecureRandom(random, /* fresh= */ false)
                : random;
    }

    /** Returns the generator to use in place of one that was just created. */
    public static SecureRandom createdSecureRandom(SecureRandom random) {
        return CurrentCall.inputsOfThread() == null ? random : new RecordedSecureRandom(random, /* fresh= */ true);
    }

    /** In place of {@code SecureRandom::new}. */
    public static SecureRandom newSecureRandom() {
        return createdSecureRandom(new SecureRandom());
    }

    /** In place of {@code Random::new}. */
    public static Random newRandom() {
        return new Random(seed());
    }

    /** In place of {@code SplittableRandom::new}. */
    public static SplittableRandom newSplittableRandom() {
        return new SplittableRandom(seed());
    }

    /** In place of {@code Date::new}. */
    public static Date newDate() {
        return new Date(currentTimeMillis());
    }

    /** In place of {@link Instant#now()}. */
    public static Instant instantNow() {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        return inputs == null ? Instant.now() : Instant.ofEpochMilli(inputs.millis());
    }

    /** In place of {@link LocalDate#now()}. */
    public static LocalDate localDateNow() {
        return localDateNow(zoneId());
    }

    /** In place of {@link LocalDate#now(ZoneId)}. */
    public static LocalDate localDateNow(ZoneId zone) {
        return LocalDate.now(clockIn(zone));
    }

    /** In place of {@link LocalTime#now()}. */
    public static LocalTime localTimeNow() {
        return localTimeNow(zoneId());
    }

    /** In place of {@link LocalTime#now(ZoneId)}. */
    public static LocalTime localTimeNow(ZoneId zone) {
        return LocalTime.now(clockIn(zone));
    }

    /** In place of {@link LocalDateTime#now()}. */
    public static LocalDateTime localDateTimeNow() {
        return localDateTimeNow(zoneId());
    }

    /** In place of {@link LocalDateTime#now(ZoneId)}. */
    public static LocalDateTime localDateTimeNow(ZoneId zone) {
        return LocalDateTime.now(clockIn(zone));
    }

    /** In place of {@link ZonedDateTime#now()}. */
    public static ZonedDateTime zonedDateTimeNow() {
        return zonedDateTimeNow(zoneId());
    }

    /** In place of {@link ZonedDateTime#now(ZoneId)}. */
    public static ZonedDateTime zonedDateTimeNow(ZoneId zone) {
        return ZonedDateTime.now(clockIn(zone));
    }

    /** In place of {@link OffsetDateTime#now()}. */
    public static OffsetDateTime offsetDateTimeNow() {
        return offsetDateTimeNow(zoneId());
    }

    /** In place of {@link OffsetDateTime#now(ZoneId)}. */
    public static OffsetDateTime offsetDateTimeNow(ZoneId zone) {
        return OffsetDateTime.now(clockIn(zone));
    }

    /** In place of {@link OffsetTime#now()}. */
    public static OffsetTime offsetTimeNow() {
        return offsetTimeNow(zoneId());
    }

    /** In place of {@link OffsetTime#now(ZoneId)}. */
    public static OffsetTime offsetTimeNow(ZoneId zone) {
        return OffsetTime.now(clockIn(zone));
    }

    /** In place of {@link Year#now()}. */
    public static Year yearNow() {
        return yearNow(zoneId());
    }

    /** In place of {@link Year#now(ZoneId)}. */
    public static Year yearNow(ZoneId zone) {
        return Year.now(clockIn(zone));
    }

    /** In place of {@link YearMonth#now()}. */
    public static YearMonth yearMonthNow() {
        return yearMonthNow(zoneId());
    }

    /** In place of {@link YearMonth#now(ZoneId)}. */
    public static YearMonth yearMonthNow(ZoneId zone) {
        return YearMonth.now(clockIn(zone));
    }

    /** In place of {@link MonthDay#now()}. */
    public static MonthDay monthDayNow() {
        return monthDayNow(zoneId());
    }

    /** In place of {@link MonthDay#now(ZoneId)}. */
    public static MonthDay monthDayNow(ZoneId zone) {
        return MonthDay.now(clockIn(zone));
    }

    /** In place of {@link Calendar#getInstance()}. */
    public static Calendar calendar() {
        return calendar(timeZone(), locale(Locale.Category.FORMAT));
    }

    /** In place of {@link Calendar#getInstance(TimeZone)}. */
    public static Calendar calendar(TimeZone zone) {
        return calendar(zone, locale(Locale.Category.FORMAT));
    }

    /** In place of {@link Calendar#getInstance(Locale)}. */
    public static Calendar calendar(Locale locale) {
        return calendar(timeZone(), locale);
    }

    /** In place of {@link Calendar#getInstance(TimeZone, Locale)}. */
    public static Calendar calendar(TimeZone zone, Locale locale) {
        return withRecordedTime(Calendar.getInstance(zone, locale));
    }

    /** In place of {@link ZoneId#systemDefault}. */
    public static ZoneId zoneId() {
        LocaleDefaults localeDefaults = localeDefaults();
        return localeDefaults == null ? ZoneId.systemDefault() : localeDefaults.zoneId();
    }

    /** In place of {@link TimeZone#getDefault}. */
    public static TimeZone timeZone() {
        LocaleDefaults localeDefaults = localeDefaults();
        return localeDefaults == null ? TimeZone.getDefault() : localeDefaults.timeZone();
    }

    /** In place of {@link Locale#getDefault()}. */
    public static Locale locale() {
        LocaleDefaults localeDefaults = localeDefaults();
        return localeDefaults == null ? Locale.getDefault() : localeDefaults.locale();
    }

    /** In place of {@link Locale#getDefault(Locale.Category)}. */
    public static Locale locale(Locale.Category category) {
        LocaleDefaults localeDefaults = localeDefaults();
        if (localeDefaults == null) {
            return Locale.getDefault(category);
        }
        return category == Locale.Category.FORMAT ? localeDefaults.format() : localeDefaults.locale();
    }

    /** In place of {@link String#format(String, Object...)}. */
    public static String format(String format, @Nullable Object... arguments) {
        return String.format(locale(Locale.Category.FORMAT), format, arguments);
    }

    /** In place of {@link String#toUpperCase()}. */
    public static String toUpperCase(String text) {
        return text.toUpperCase(locale());
    }

    /** In place of {@link String#toLowerCase()}. */
    public static String toLowerCase(String text) {
        return text.toLowerCase(locale());
    }

    private static @Nullable LocaleDefaults localeDefaults() {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        return inputs == null ? null : inputs.localeDefaults();
    }

    private static Clock clockIn(ZoneId zone) {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        return inputs == null ? Clock.system(zone) : Clock.fixed(Instant.ofEpochMilli(inputs.millis()), zone);
    }

    private static Calendar withRecordedTime(Calendar calendar) {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        if (inputs != null) {
            calendar.setTimeInMillis(inputs.millis());
        }
        return calendar;
    }
}
