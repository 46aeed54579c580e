package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The serializers of the values of {@code java.time}. */
final class TimeSerializers {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    static {
        Values.text(ALL, Period.class, Period.class.getName(), Period::parse);
        Values.text(ALL, Year.class, Year.class.getName(), Year::parse);
        Values.text(ALL, MonthDay.class, MonthDay.class.getName(), MonthDay::parse);
        Values.text(ALL, OffsetTime.class, OffsetTime.class.getName(), OffsetTime::parse);
        Values.text(ALL, OffsetDateTime.class, OffsetDateTime.class.getName(), OffsetDateTime::parse);
        Values.text(ALL, ZoneOffset.class, ZoneOffset.class.getName(), ZoneOffset::of);
        Values.text(ALL, ZoneId.of("UTC").getClass(), ZoneId.class.getName(), ZoneId::of);
        add(
                Instant.class,
                "=seconds J\n=nanos I",
                (value, to) -> {
                    to.putLong(value.getEpochSecond());
                    to.putInt(value.getNano());
                },
                from -> Instant.ofEpochSecond(from.takeLong(), from.takeInt()));
        add(
                Duration.class,
                "=seconds J\n=nanos I",
                (value, to) -> {
                    to.putLong(value.getSeconds());
                    to.putInt(value.getNano());
                },
                from -> Duration.ofSeconds(from.takeLong(), from.takeInt()));
        add(
                LocalDate.class,
                "=day J",
                (value, to) -> to.putLong(value.toEpochDay()),
                from -> LocalDate.ofEpochDay(from.takeLong()));
        add(
                LocalTime.class,
                "=nanos J",
                (value, to) -> to.putLong(value.toNanoOfDay()),
                from -> LocalTime.ofNanoOfDay(from.takeLong()));
        add(LocalDateTime.class, "=day J\n=nanos J", TimeSerializers::putLocal, TimeSerializers::takeLocal);
        add(
                YearMonth.class,
                "=year I\n=month I",
                (value, to) -> {
                    to.putInt(value.getYear());
                    to.putInt(value.getMonthValue());
                },
                from -> YearMonth.of(from.takeInt(), from.takeInt()));
        // Zone rules may change before the value is read. The local time is then preserved rather than the instant,
        // since appointments are made in local time.
        add(
                ZonedDateTime.class,
                "=day J\n=nanos J\n=zone Ljava/time/ZoneId;\n=offset I",
                (value, to) -> {
                    putLocal(value.toLocalDateTime(), to);
                    to.putReference(value.getZone());
                    to.putInt(value.getOffset().getTotalSeconds());
                },
                from -> {
                    LocalDateTime local = takeLocal(from);
                    if (from.takeReference() instanceof ZoneId zone) {
                        return ZonedDateTime.ofLocal(local, zone, ZoneOffset.ofTotalSeconds(from.takeInt()));
                    }
                    throw from.damaged("expected a time zone");
                });
    }

    private TimeSerializers() {}

    private static void putLocal(LocalDateTime value, StateWriter to) {
        to.putLong(value.toLocalDate().toEpochDay());
        to.putLong(value.toLocalTime().toNanoOfDay());
    }

    private static LocalDateTime takeLocal(StateReader from) {
        return LocalDateTime.of(LocalDate.ofEpochDay(from.takeLong()), LocalTime.ofNanoOfDay(from.takeLong()));
    }

    private static <T> void add(
            Class<T> type, String fields, BiConsumer<T, StateWriter> write, Function<StateReader, T> make) {
        ALL.put(type, BuiltIn.value(type, type.getName(), fields, write, make));
    }
}
