package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The serializers of JDK types whose objects have hidden classes, or whose module may be absent. */
final class PlatformValues {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    private static final String ZONE = "=zone Ljava/lang/String;";

    static {
        Values.text(ALL, Path.of("").getClass(), Path.class.getName(), Path::of);
        Values.text(ALL, Charset.class, Charset.class.getName(), Charset::forName);
        PlatformValues.<Clock>value(
                Clock.systemUTC(),
                "java.time.Clock.system",
                ZONE,
                (clock, to) -> to.putText(clock.getZone().getId()),
                from -> Clock.system(ZoneId.of(from.takeText())));
        PlatformValues.<Clock>value(
                Clock.fixed(Instant.EPOCH, ZoneOffset.UTC),
                "java.time.Clock.fixed",
                "=instant Ljava/lang/String;\n" + ZONE,
                (clock, to) -> {
                    to.putText(clock.instant().toString());
                    to.putText(clock.getZone().getId());
                },
                from -> Clock.fixed(Instant.parse(from.takeText()), ZoneId.of(from.takeText())));
        value(
                InstantSource.system(),
                "java.time.InstantSource.system",
                "",
                (source, to) -> {},
                from -> InstantSource.system());
        sql("java.sql.Date", /* hasNanos= */ false);
        sql("java.sql.Time", /* hasNanos= */ false);
        sql("java.sql.Timestamp", /* hasNanos= */ true);
    }

    private PlatformValues() {}

    private static <T> void value(
            T sample, String name, String fields, BiConsumer<T, StateWriter> write, Function<StateReader, T> make) {
        ALL.put(sample.getClass(), BuiltIn.value(sample.getClass(), name, fields, write, make));
    }

    /**
     * Registers a {@code java.sql} type. Uses reflection, because the bootstrap loader, which loads the agent's
     * runtime, does not see {@code java.sql}.
     */
    private static void sql(String name, boolean hasNanos) {
        Class<?> type;
        try {
            type = Class.forName(name, false, ClassLoader.getPlatformClassLoader());
        } catch (ClassNotFoundException absent) {
            return;
        }
        ALL.put(
                type,
                BuiltIn.<Date>object(
                        type,
                        name,
                        hasNanos ? "~time J\n~nanos I" : "~time J",
                        (date, to) -> {
                            to.putLong(date.getTime());
                            if (hasNanos) {
                                to.putInt(date.toInstant().getNano());
                            }
                        },
                        from -> (Date)
                                reflect(() -> type.getConstructor(long.class).newInstance(0L)),
                        (date, from) -> {
                            date.setTime(from.takeLong());
                            if (hasNanos) {
                                int nanos = from.takeInt();
                                Object _ = reflect(() ->
                                        type.getMethod("setNanos", int.class).invoke(date, nanos));
                            }
                        }));
    }

    private static Object reflect(Callable<Object> call) {
        try {
            return call.call();
        } catch (Exception failure) {
            throw new StateReadException("A saved date cannot be created: " + failure, failure);
        }
    }
}
