package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;

/** The serializers of calendars, time zones and file times. */
final class Calendars {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    private static final String FIELDS =
            "~zone Ljava/lang/String;\n~lenient Z\n~firstDay I\n~minimalDays I\n~cutover J\n~time J";

    static {
        for (String system : List.of("gregory", "buddhist", "japanese")) {
            Class<?> type = create(system).getClass();
            ALL.put(
                    type,
                    BuiltIn.<Calendar>object(
                            type,
                            "java.util.Calendar." + system,
                            FIELDS,
                            Calendars::write,
                            from -> create(system),
                            Calendars::load));
        }
        Class<?> zone = TimeZone.getTimeZone("UTC").getClass();
        ALL.put(
                zone,
                BuiltIn.<TimeZone>value(
                        zone,
                        TimeZone.class.getName(),
                        "=id Ljava/lang/String;",
                        Calendars::write,
                        from -> TimeZone.getTimeZone(from.takeText())));
        ALL.put(
                FileTime.class,
                BuiltIn.<FileTime>value(
                        FileTime.class,
                        FileTime.class.getName(),
                        "=instant Ljava/lang/String;",
                        (time, to) -> to.putText(time.toInstant().toString()),
                        from -> FileTime.from(Instant.parse(from.takeText()))));
    }

    private Calendars() {}

    private static Calendar create(String system) {
        return new Calendar.Builder().setCalendarType(system).setInstant(0).build();
    }

    private static void write(Calendar original, StateWriter to) {
        // Reading the time resolves the fields that were set, which would change the meaning of later calls of set.
        Calendar calendar = (Calendar) original.clone();
        write(calendar.getTimeZone(), to);
        to.putBoolean(calendar.isLenient());
        to.putInt(calendar.getFirstDayOfWeek());
        to.putInt(calendar.getMinimalDaysInFirstWeek());
        to.putLong(
                calendar instanceof GregorianCalendar gregorian
                        ? gregorian.getGregorianChange().getTime()
                        : 0);
        try {
            to.putLong(calendar.getTimeInMillis());
        } catch (IllegalArgumentException invalid) {
            throw to.refusal(
                    "a calendar that is not lenient, with an invalid " + invalid.getMessage() + ": set a valid date");
        }
    }

    private static void load(Calendar calendar, StateReader from) {
        calendar.clear();
        calendar.setTimeZone(TimeZone.getTimeZone(from.takeText()));
        calendar.setLenient(from.takeBoolean());
        calendar.setFirstDayOfWeek(from.takeInt());
        calendar.setMinimalDaysInFirstWeek(from.takeInt());
        long cutover = from.takeLong();
        if (calendar instanceof GregorianCalendar gregorian) {
            gregorian.setGregorianChange(new Date(cutover));
        }
        calendar.setTimeInMillis(from.takeLong());
    }

    /** Writes the id of a time zone. Rejects a zone that could not be restored from its id alone. */
    private static void write(TimeZone zone, StateWriter to) {
        TimeZone standard = TimeZone.getTimeZone(zone.getID());
        boolean isSameOffset = !zone.useDaylightTime()
                && !standard.useDaylightTime()
                && zone.getRawOffset() == standard.getRawOffset();
        if (!zone.getID().equals(standard.getID()) || !(standard.hasSameRules(zone) || isSameOffset)) {
            throw to.refusal("a time zone with rules of its own: use one from TimeZone.getTimeZone");
        }
        to.putText(zone.getID());
    }
}
