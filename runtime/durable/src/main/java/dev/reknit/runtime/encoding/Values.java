package dev.reknit.runtime.encoding;

import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Currency;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The serializers of JDK value types, except those in {@link Times}. */
final class Values {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    static {
        box(Boolean.class, (value, to) -> to.putTag(value ? Tag.TRUE : Tag.FALSE));
        box(Byte.class, (value, to) -> {
            to.putTag(Tag.BYTE);
            to.putByte(value);
        });
        box(Short.class, (value, to) -> {
            to.putTag(Tag.SHORT);
            to.putShort(value);
        });
        box(Character.class, (value, to) -> {
            to.putTag(Tag.CHAR);
            to.putChar(value);
        });
        box(Integer.class, (value, to) -> {
            to.putTag(Tag.INT);
            to.putInt(value);
        });
        box(Long.class, (value, to) -> {
            to.putTag(Tag.LONG);
            to.putLong(value);
        });
        box(Float.class, (value, to) -> {
            to.putTag(Tag.FLOAT);
            to.putFloat(Float.intBitsToFloat(Float.floatToIntBits(value)));
        });
        box(Double.class, (value, to) -> {
            to.putTag(Tag.DOUBLE);
            to.putDouble(Double.longBitsToDouble(Double.doubleToLongBits(value)));
        });
        box(String.class, (value, to) -> to.putText(value));
    }

    static {
        add(BigInteger.class, "=bytes Ljava/lang/String;", (value, to) -> putWhole(value, to), from -> takeWhole(from));
        add(
                BigDecimal.class,
                "=scale I\n=bytes Ljava/lang/String;",
                (value, to) -> {
                    to.putInt(value.scale());
                    putWhole(value.unscaledValue(), to);
                },
                from -> {
                    int scale = from.takeInt();
                    return new BigDecimal(takeWhole(from), scale);
                });
        text(ALL, URI.class, URI.class.getName(), URI::create);
        text(ALL, File.class, File.class.getName(), File::new);
        text(ALL, Currency.class, Currency.class.getName(), Currency::getInstance);
        add(
                OptionalInt.class,
                "=there Z\n=value I",
                (value, to) -> {
                    to.putBoolean(value.isPresent());
                    to.putInt(value.orElse(0));
                },
                from -> from.takeBoolean()
                        ? OptionalInt.of(from.takeInt())
                        : none(from.takeInt(), OptionalInt.empty()));
        add(
                OptionalLong.class,
                "=there Z\n=value J",
                (value, to) -> {
                    to.putBoolean(value.isPresent());
                    to.putLong(value.orElse(0));
                },
                from -> from.takeBoolean()
                        ? OptionalLong.of(from.takeLong())
                        : none(from.takeLong(), OptionalLong.empty()));
        add(
                OptionalDouble.class,
                "=there Z\n=value D",
                (value, to) -> {
                    to.putBoolean(value.isPresent());
                    to.putDouble(value.orElse(0));
                },
                from -> from.takeBoolean()
                        ? OptionalDouble.of(from.takeDouble())
                        : none(from.takeDouble(), OptionalDouble.empty()));
    }

    static {
        add(
                UUID.class,
                "=most J\n=least J",
                (value, to) -> {
                    to.putLong(value.getMostSignificantBits());
                    to.putLong(value.getLeastSignificantBits());
                },
                from -> new UUID(from.takeLong(), from.takeLong()));
        add(
                Pattern.class,
                "=regex Ljava/lang/String;\n=flags I",
                (value, to) -> {
                    to.putText(value.pattern());
                    to.putInt(value.flags());
                },
                from -> Pattern.compile(from.takeText(), from.takeInt()));
        add(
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
        constant("java.util.Collections.emptyList", Collections.emptyList());
        constant("java.util.Collections.emptySet", Collections.emptySet());
        constant("java.util.Collections.emptyMap", Collections.emptyMap());
    }

    private Values() {}

    private static <T> T none(Object passedOver, T empty) {
        return empty;
    }

    /** Registers a class that has its own {@link Tag}. */
    private static <T> void box(Class<T> type, BiConsumer<T, StateWriter> put) {
        ALL.put(type, new BoxSerializer<>(type, put));
    }

    /** Writes the two's-complement bytes as a Latin-1 string, which is much faster than decimal digits. */
    private static void putWhole(BigInteger value, StateWriter to) {
        to.putText(new String(value.toByteArray(), StandardCharsets.ISO_8859_1));
    }

    private static BigInteger takeWhole(StateReader from) {
        return new BigInteger(from.takeText().getBytes(StandardCharsets.ISO_8859_1));
    }

    /** The language tag identifies most locales, but maps a few to different ones. */
    private static Locale locale(String language, String country, String variant, String tag) {
        Locale tagged = Locale.forLanguageTag(tag);
        return tagged.getLanguage().equals(language)
                        && tagged.getCountry().equals(country)
                        && tagged.getVariant().equals(variant)
                ? tagged
                : new Locale(language, country, variant);
    }

    /** Registers a class that is saved through {@code toString}, and parsed on recovery. */
    static <T> void text(Map<Class<?>, Serializer> all, Class<?> type, String name, Function<String, T> parse) {
        all.put(
                type,
                BuiltIn.<Object>value(
                        type,
                        name,
                        "=text Ljava/lang/String;",
                        (value, to) -> to.putText(value.toString()),
                        from -> parse.apply(from.takeText())));
    }

    private static <T> void add(
            Class<T> type, String fields, BiConsumer<T, StateWriter> write, Function<StateReader, T> make) {
        ALL.put(type, BuiltIn.value(type, type.getName(), fields, write, make));
    }

    private static void constant(String name, Object value) {
        ALL.put(value.getClass(), BuiltIn.value(value.getClass(), name, "", (any, to) -> {}, from -> value));
    }
}
