package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads JDK values in the encoding of an earlier version. The decoded value is written back in the current encoding, so
 * an incremental checkpoint cannot build on a checkpoint that uses this serializer.
 */
public final class LegacySerializer extends Serializer {
    private static final Map<String, LegacySerializer> ALL = new HashMap<>();

    static {
        text(BigInteger.class, "text", BigInteger::new);
        text(BigDecimal.class, "text", BigDecimal::new);
        text(YearMonth.class, "text", LegacySerializer::yearMonth);
        text(ZonedDateTime.class, "text", ZonedDateTime::parse);
        text(Locale.class, "tag", Locale::forLanguageTag);
        for (Serializer each : ImmutableCollectionSerializers.FORMER) {
            add(each.shapes().get(0), each::make);
        }
    }

    private final Function<StateReader, ?> make;

    private LegacySerializer(Serializer current, Shape shape, Function<StateReader, ?> make) {
        super(current.type(), List.of(shape), current.descriptor());
        this.make = make;
    }

    /** Parses a year and month. Years beyond 9999 were written without the plus sign that the parser requires. */
    public static YearMonth yearMonth(String text) {
        return YearMonth.parse(text.matches("\\d{5,}-.*") ? '+' + text : text);
    }

    private static void text(Class<?> type, String field, Function<String, ?> parse) {
        add(Shape.parse(type.getName() + "\n=" + field + " Ljava/lang/String;"), from -> parse.apply(from.takeText()));
    }

    private static void add(Shape shape, Function<StateReader, ?> make) {
        Serializer current = BuiltIns.named(shape.name());
        if (current == null) {
            throw new AssertionError(shape.name());
        }
        ALL.put(shape.name(), new LegacySerializer(current, shape, make));
    }

    /** Returns the legacy serializer that matches a stored descriptor, or null if there is none. */
    public static @Nullable Serializer of(Descriptor stored) {
        LegacySerializer serializer = ALL.get(stored.name());
        return serializer != null && serializer.shapes().equals(stored.levels()) ? serializer : null;
    }

    @Override
    public void write(Object object, StateWriter to) {
        throw new AssertionError("Nothing is written as " + shapes());
    }

    @Override
    public Object make(StateReader from) {
        return make.apply(from);
    }

    @Override
    public boolean fillsLater() {
        return false;
    }
}
