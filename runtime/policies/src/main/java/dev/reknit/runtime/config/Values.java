package dev.reknit.runtime.config;

import dev.reknit.InUnit;
import dev.reknit.runtime.internal.MaxAttempts;
import java.lang.annotation.Annotation;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Parses the text of a setting according to the attribute's type. See {@link Durations} for durations.
 *
 * @hidden Internal; not part of the API.
 */
public final class Values {
    /** MicroProfile Config's values for true. The opposites are listed too, so that other texts can be rejected. */
    private static final Set<String> TRUE = Set.of("true", "yes", "y", "on", "1");

    private static final Set<String> FALSE = Set.of("false", "no", "n", "off", "0");

    private static final Set<Class<?>> NUMBERS_AND_FLAGS = Set.of(int.class, long.class, double.class, boolean.class);

    private Values() {}

    /** Resolves class names; its result becomes the value. */
    @FunctionalInterface
    public interface Classes {
        /**
         * Finds a class.
         *
         * @param bound its required supertype
         * @throws IllegalArgumentException if there is no such class, or it is not a subtype
         */
        Object find(String name, Class<?> bound);
    }

    // ---- attributes of annotations

    /** Returns whether values of an attribute's type can be written as text. */
    static boolean canParse(Method attribute) {
        Class<?> type = attribute.getReturnType();
        Class<?> element = type.isArray() ? type.getComponentType() : type;
        boolean isTextOrClass = element == String.class || element == Class.class;
        return isTextOrClass || (!type.isArray() && (element.isEnum() || NUMBERS_AND_FLAGS.contains(element)));
    }

    /**
     * Parses the value of an attribute; an array becomes a list.
     *
     * @param units returns the effective value of a unit attribute; called if the attribute has {@link InUnit}
     * @throws SettingException if the text is not allowed
     */
    public static Object parse(Setting setting, Method attribute, Function<String, ChronoUnit> units, Classes classes) {
        try {
            String unit = SyntheticAnnotation.unitOf(attribute);
            if (unit != null) {
                String unitKey = setting.key().substring(0, setting.key().lastIndexOf('/') + 1) + unit;
                return Durations.parse(setting.value(), units.apply(unit), unitKey);
            }
            if (!canParse(attribute)) {
                throw new IllegalArgumentException("cannot be set; allowed: only in the source");
            }
            if (MaxAttempts.isKey(setting.key())) {
                return MaxAttempts.retries((Integer) parseSingle(setting.value(), attribute, classes));
            }
            return attribute.getReturnType().isArray()
                    ? parseElements(setting.value(), attribute, classes)
                    : parseSingle(setting.value(), attribute, classes);
        } catch (IllegalArgumentException refused) {
            throw new SettingException(setting, refused);
        }
    }

    /**
     * Parses the settings that override attributes of one annotation. If a duration is not a whole number of its unit,
     * a finer unit is chosen, and the other durations that share the unit are converted.
     *
     * @param settings by attribute
     * @param amounts reads a duration of the annotation
     * @param units reads a unit of the annotation
     * @param refused receives each attribute whose setting cannot be parsed; that attribute is left out of the result
     * @return the values to change, by attribute
     */
    public static Map<String, Object> parseAll(
            Class<? extends Annotation> type,
            Map<String, Setting> settings,
            ToLongFunction<String> amounts,
            Function<String, ChronoUnit> units,
            Classes classes,
            BiConsumer<String, SettingException> refused) {
        Map<String, Object> values = new LinkedHashMap<>();
        // Durations are first collected by the attribute that holds their unit, and then converted together.
        Map<String, Map<String, DurationValue>> byUnit = new LinkedHashMap<>();
        for (Map.Entry<String, Setting> each : settings.entrySet()) {
            String name = each.getKey();
            Method attribute = Policies.attribute(type, name).orElseThrow();
            String unit = SyntheticAnnotation.unitOf(attribute);
            try {
                if (unit == null) {
                    values.put(name, parse(each.getValue(), attribute, units, classes));
                } else {
                    DurationValue durationValue =
                            DurationValue.parse(each.getValue(), effectiveUnit(unit, settings, units), unit);
                    Map<String, DurationValue> ofUnit = byUnit.getOrDefault(unit, new LinkedHashMap<>());
                    ofUnit.put(name, durationValue);
                    byUnit.put(unit, ofUnit);
                }
            } catch (SettingException wrong) {
                refused.accept(name, wrong);
            }
        }
        for (Map.Entry<String, Map<String, DurationValue>> each : byUnit.entrySet()) {
            String unit = each.getKey();
            values.putAll(DurationValue.inOneUnit(
                    type, unit, effectiveUnit(unit, settings, units), each.getValue(), amounts));
        }
        return values;
    }

    private static ChronoUnit effectiveUnit(
            String name, Map<String, Setting> settings, Function<String, ChronoUnit> written) {
        Setting configured = settings.get(name);
        return configured == null ? written.apply(name) : choice(configured, ChronoUnit.class);
    }

    // ---- settings of a fixed type

    /**
     * Parses a boolean.
     *
     * @throws SettingException if the text is not allowed
     */
    public static boolean flag(Setting setting) {
        try {
            return parseFlag(setting.value().strip());
        } catch (IllegalArgumentException refused) {
            throw new SettingException(setting, String.valueOf(refused.getMessage()));
        }
    }

    /**
     * Parses a whole number.
     *
     * @throws SettingException if the text is not a whole number, or the number is out of range
     */
    public static int number(Setting setting, int least, int most) {
        try {
            int number = Integer.parseInt(setting.value().strip());
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException malformed) {
            // The exception below reports the malformed number.
        }
        throw new SettingException(setting, "allowed: a whole number from " + least + " to " + most);
    }

    /**
     * Parses a duration with a unit.
     *
     * @throws SettingException if the text is not a duration
     */
    public static Duration duration(Setting setting) {
        if (setting.value().strip().matches("[+]?[0-9.]*[1-9][0-9.]*")) {
            throw new SettingException(setting, "has no unit; allowed: a duration such as 500ms, 60s or 1h");
        }
        try {
            return Duration.ofNanos(Durations.parse(setting.value(), ChronoUnit.NANOS, setting.key()));
        } catch (IllegalArgumentException malformed) {
            throw new SettingException(setting, "not a duration; allowed: a duration such as 500us or 2ms");
        }
    }

    /**
     * Parses a constant of an enum type, ignoring case.
     *
     * @throws SettingException if the text names no constant
     */
    public static <E extends Enum<E>> E choice(Setting setting, Class<E> type) {
        try {
            return type.cast(parseConstant(setting.value().strip(), type));
        } catch (IllegalArgumentException refused) {
            throw new SettingException(setting, String.valueOf(refused.getMessage()));
        }
    }

    // ---- parsing text; these methods throw IllegalArgumentException, and their callers add the setting

    private static Object parseSingle(String text, Method attribute, Classes classes) {
        Class<?> type = attribute.getReturnType();
        if (type == String.class) {
            return text;
        }
        if (type == Class.class) {
            return classes.find(text.strip(), bound(attribute.getGenericReturnType()));
        }
        if (type == boolean.class) {
            return parseFlag(text.strip());
        }
        if (type.isEnum()) {
            return parseConstant(text.strip(), type);
        }
        String plain = text.strip();
        // A shortcut for plain digits. The casts keep an int from being widened to a long.
        if (type != double.class && !plain.isEmpty() && Texts.digits(plain) == plain.length()) {
            int number = Integer.parseInt(plain);
            return type == int.class ? (Object) number : (Object) (long) number;
        }
        return parseNumber(Numerals.plain(text), type);
    }

    private static List<Object> parseElements(String text, Method attribute, Classes classes) {
        List<Object> elements = new ArrayList<>();
        boolean ofClasses = attribute.getReturnType().getComponentType() == Class.class;
        for (String each : split(text)) {
            elements.add(ofClasses ? classes.find(each, bound(attribute.getGenericReturnType())) : each);
        }
        return elements;
    }

    /** Splits a text at commas; an empty text has no elements. */
    static List<String> split(String text) {
        List<String> elements = new ArrayList<>();
        if (!text.isBlank()) {
            for (String each : text.split(",", -1)) {
                elements.add(each.strip());
            }
        }
        return elements;
    }

    private static boolean parseFlag(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (!TRUE.contains(lower) && !FALSE.contains(lower)) {
            throw new IllegalArgumentException("allowed: true or false");
        }
        return TRUE.contains(lower);
    }

    private static Object parseConstant(String text, Class<?> type) {
        List<String> names = new ArrayList<>();
        for (Object each : type.getEnumConstants()) {
            String name = ((Enum<?>) each).name();
            if (name.equalsIgnoreCase(text)) {
                return each;
            }
            names.add(name);
        }
        throw new IllegalArgumentException("allowed: " + String.join(", ", names));
    }

    private static Object parseNumber(String text, Class<?> type) {
        if (type != double.class) {
            Numerals.refuseThousands(text);
        }
        try {
            BigDecimal number = new BigDecimal(text);
            if (type == double.class) {
                return number.doubleValue();
            }
            // A huge exponent would take practically forever to expand.
            if (Math.abs((long) number.scale()) > 20) {
                throw new ArithmeticException("out of range");
            }
            if (type == int.class) {
                return number.intValueExact();
            }
            return number.longValueExact();
        } catch (NumberFormatException malformed) {
            throw new IllegalArgumentException(
                    "allowed: " + (type == double.class ? "a number such as 0.5" : "a whole number")
                            + Numerals.meant(text),
                    malformed);
        } catch (ArithmeticException inexact) {
            throw new IllegalArgumentException("allowed: " + allowed(type), inexact);
        }
    }

    private static String allowed(Class<?> type) {
        if (type == double.class) {
            return "a number such as 0.5";
        }
        return "a whole number"
                + (type == int.class ? " from " + Integer.MIN_VALUE + " to " + Integer.MAX_VALUE : " of 64 bits");
    }

    /** Returns the {@code T} of {@code Class<? extends T>}, or of an array of that type. */
    private static Class<?> bound(Type type) {
        Type of = type instanceof GenericArrayType array ? array.getGenericComponentType() : type;
        if (of instanceof ParameterizedType parameterized
                && parameterized.getActualTypeArguments()[0] instanceof WildcardType wildcard) {
            Type upper = wildcard.getUpperBounds()[0];
            if (upper instanceof ParameterizedType generic) {
                return (Class<?>) generic.getRawType();
            }
            return upper instanceof Class<?> plain ? plain : Object.class;
        }
        return Object.class;
    }
}
