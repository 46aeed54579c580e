package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Currency;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The serializers of JDK value types, except those in {@link TimeSerializers}. */
final class Values {
    private Values() {}

    /**
     * Creates the serializer for a stored name or a class name. Returns null if the name is not that of a value type
     * handled by this class.
     */
    static @Nullable Serializer create(String name) {
        return switch (name) {
            case "java.lang.Boolean" ->
                new BoxSerializer<>(Boolean.class, (value, to) -> to.putTag(value ? Tag.TRUE : Tag.FALSE));
            case "java.lang.Byte" ->
                new BoxSerializer<>(Byte.class, (value, to) -> {
                    to.putTag(Tag.BYTE);
                    to.putByte(value);
                });
            case "java.lang.Short" ->
                new BoxSerializer<>(Short.class, (value, to) -> {
                    to.putTag(Tag.SHORT);
                    to.putShort(value);
                });
            case "java.lang.Character" ->
                new BoxSerializer<>(Character.class, (value, to) -> {
                    to.putTag(Tag.CHAR);
                    to.putChar(value);
                });
            case "java.lang.Integer" ->
                new BoxSerializer<>(Integer.class, (value, to) -> {
                    to.putTag(Tag.INT);
                    to.putInt(value);
                });
            case "java.lang.Long" ->
                new BoxSerializer<>(Long.class, (value, to) -> {
                    to.putTag(Tag.LONG);
                    to.putLong(value);
                });
            case "java.lang.Float" ->
                new BoxSerializer<>(Float.class, (value, to) -> {
                    to.putTag(Tag.FLOAT);
                    to.putFloat(Float.intBitsToFloat(Float.floatToIntBits(value))); // Gives all NaNs the same bits.
                });
            case "java.lang.Double" ->
                new BoxSerializer<>(Double.class, (value, to) -> {
                    to.putTag(Tag.DOUBLE);
                    to.putDouble(Double.longBitsToDouble(Double.doubleToLongBits(value)));
                });
            case "java.lang.String" -> new BoxSerializer<>(String.class, (value, to) -> to.putText(value));
            default -> withFields(name);
        };
    }

    /**
     * Creates the serializer of a value that is stored as fields. Each case gives their layout, a writer and a reader.
     * A line of the layout is {@code =name descriptor}, where {@code =} marks a final field.
     */
    private static @Nullable Serializer withFields(String name) {
        return switch (name) {
            case "java.math.BigInteger" ->
                value(
                        BigInteger.class,
                        "=bytes Ljava/lang/String;",
                        (value, to) -> putBigInteger(value, to),
                        from -> takeBigInteger(from));
            case "java.math.BigDecimal" ->
                value(
                        BigDecimal.class,
                        "=scale I\n=bytes Ljava/lang/String;",
                        (value, to) -> {
                            to.putInt(value.scale());
                            putBigInteger(value.unscaledValue(), to);
                        },
                        from -> {
                            int scale = from.takeInt();
                            return new BigDecimal(takeBigInteger(from), scale);
                        });
            case "java.net.URI" -> text(URI.class, name, URI::create);
            case "java.io.File" -> text(File.class, name, File::new);
            case "java.util.Currency" -> text(Currency.class, name, Currency::getInstance);
            case "java.util.OptionalInt" ->
                value(
                        OptionalInt.class,
                        "=there Z\n=value I",
                        (value, to) -> {
                            to.putBoolean(value.isPresent());
                            to.putInt(value.orElse(0));
                        },
                        from -> from.takeBoolean()
                                ? OptionalInt.of(from.takeInt())
                                : none(from.takeInt(), OptionalInt.empty()));
            case "java.util.OptionalLong" ->
                value(
                        OptionalLong.class,
                        "=there Z\n=value J",
                        (value, to) -> {
                            to.putBoolean(value.isPresent());
                            to.putLong(value.orElse(0));
                        },
                        from -> from.takeBoolean()
                                ? OptionalLong.of(from.takeLong())
                                : none(from.takeLong(), OptionalLong.empty()));
            case "java.util.OptionalDouble" ->
                value(
                        OptionalDouble.class,
                        "=there Z\n=value D",
                        (value, to) -> {
                            to.putBoolean(value.isPresent());
                            to.putDouble(value.orElse(0));
                        },
                        from -> from.takeBoolean()
                                ? OptionalDouble.of(from.takeDouble())
                                : none(from.takeDouble(), OptionalDouble.empty()));
            case "java.util.UUID" ->
                value(
                        UUID.class,
                        "=most J\n=least J",
                        (value, to) -> {
                            to.putLong(value.getMostSignificantBits());
                            to.putLong(value.getLeastSignificantBits());
                        },
                        from -> new UUID(from.takeLong(), from.takeLong()));
            case "java.util.regex.Pattern" ->
                value(
                        Pattern.class,
                        "=regex Ljava/lang/String;\n=flags I",
                        (value, to) -> {
                            to.putText(value.pattern());
                            to.putInt(value.flags());
                        },
                        from -> Pattern.compile(from.takeText(), from.takeInt()));
            case "java.util.Locale" ->
                value(
                        Locale.class,
                        "=language Ljava/lang/String;\n"
                                + "=country Ljava/lang/String;\n"
                                + "=variant Ljava/lang/String;\n"
                                + "=tag Ljava/lang/String;",
                        (value, to) -> {
                            to.putText(value.getLanguage());
                            to.putText(value.getCountry());
                            to.putText(value.getVariant());
                            to.putText(value.toLanguageTag());
                        },
                        from -> locale(from.takeText(), from.takeText(), from.takeText(), from.takeText()));
            case "java.util.Collections.emptyList", "java.util.Collections$EmptyList" ->
                constant("java.util.Collections.emptyList", Collections.emptyList());
            case "java.util.Collections.emptySet", "java.util.Collections$EmptySet" ->
                constant("java.util.Collections.emptySet", Collections.emptySet());
            case "java.util.Collections.emptyMap", "java.util.Collections$EmptyMap" ->
                constant("java.util.Collections.emptyMap", Collections.emptyMap());
            default -> null;
        };
    }

    /** Returns {@code empty}. The first argument consumes the 0 that is stored for an empty optional. */
    private static <T> T none(Object skipped, T empty) {
        return empty;
    }

    /** Writes the two's-complement bytes as a Latin-1 string, which is much faster than decimal digits. */
    private static void putBigInteger(BigInteger value, StateWriter to) {
        to.putText(new String(value.toByteArray(), StandardCharsets.ISO_8859_1));
    }

    private static BigInteger takeBigInteger(StateReader from) {
        return new BigInteger(from.takeText().getBytes(StandardCharsets.ISO_8859_1));
    }

    /**
     * Restores a locale from its language tag, or from its language, country and variant in the few cases where the tag
     * denotes a different locale.
     */
    private static Locale locale(String language, String country, String variant, String tag) {
        Locale tagged = Locale.forLanguageTag(tag);
        return tagged.getLanguage().equals(language)
                        && tagged.getCountry().equals(country)
                        && tagged.getVariant().equals(variant)
                ? tagged
                : Locale.of(language, country, variant);
    }

    /** Creates the serializer of a class that is saved through {@code toString}, and parsed on recovery. */
    static <T> Serializer text(Class<?> type, String name, Function<String, T> parse) {
        return BuiltIn.<Object>value(
                type,
                name,
                "=text Ljava/lang/String;",
                (value, to) -> to.putText(value.toString()),
                from -> parse.apply(from.takeText()));
    }

    /** Adds to a map the serializer of a class that is saved through {@code toString}. */
    static <T> void text(Map<Class<?>, Serializer> all, Class<?> type, String name, Function<String, T> parse) {
        all.put(type, text(type, name, parse));
    }

    private static <T> Serializer value(
            Class<T> type, String fields, BiConsumer<T, StateWriter> write, Function<StateReader, T> make) {
        return BuiltIn.value(type, type.getName(), fields, write, make);
    }

    private static Serializer constant(String name, Object value) {
        return BuiltIn.value(value.getClass(), name, "", (_, to) -> {}, from -> value);
    }
}
