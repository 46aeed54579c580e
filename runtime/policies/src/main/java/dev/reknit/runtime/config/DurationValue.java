package dev.reknit.runtime.config;

import dev.reknit.runtime.time.Nanos;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The value of a duration attribute. Negative values are markers or mistakes, and are never converted. */
record DurationValue(long value, ChronoUnit unit) {
    /**
     * Parses a setting.
     *
     * @param unit the unit of a plain number
     * @throws SettingException if the text is no duration
     */
    static DurationValue parse(Setting setting, ChronoUnit unit, String unitName) {
        String unitKey = setting.key().substring(0, setting.key().lastIndexOf('/') + 1) + unitName;
        try {
            return new DurationValue(Durations.parse(setting.value(), unit, unitKey), unit);
        } catch (IllegalArgumentException notWhole) {
            try {
                return new DurationValue(Durations.parse(setting.value(), ChronoUnit.NANOS, unitKey), ChronoUnit.NANOS);
            } catch (IllegalArgumentException malformed) {
                throw new SettingException(setting, notWhole);
            }
        }
    }

    /**
     * Converts all durations that share a unit attribute to one unit, which is finer than the current unit if one of
     * the durations needs that.
     *
     * @param set the durations that are configured
     * @param written reads any other duration, in the current unit
     * @return the attributes to change, including the unit attribute if it changes
     */
    static Map<String, Object> inOneUnit(
            Class<? extends Annotation> type,
            String unitName,
            ChronoUnit current,
            Map<String, DurationValue> set,
            ToLongFunction<String> written) {
        Map<String, DurationValue> all = new LinkedHashMap<>(set);
        for (String name : attributesIn(type, unitName)) {
            if (!all.containsKey(name)) {
                all.put(name, new DurationValue(written.applyAsLong(name), current));
            }
        }
        ChronoUnit common = commonUnit(all.values(), current);
        Map<String, Object> values = new LinkedHashMap<>();
        for (Map.Entry<String, DurationValue> each : (common == current ? set : all).entrySet()) {
            values.put(each.getKey(), each.getValue().in(common));
        }
        if (common != current) {
            values.put(unitName, common);
        }
        return values;
    }

    private static ChronoUnit commonUnit(Collection<DurationValue> durationValues, ChronoUnit preferred) {
        for (ChronoUnit unit : List.of(preferred, ChronoUnit.SECONDS, ChronoUnit.MILLIS)) {
            boolean whole = true;
            for (DurationValue each : durationValues) {
                whole = whole && each.isWholeIn(unit);
            }
            if (whole) {
                return unit;
            }
        }
        return ChronoUnit.NANOS;
    }

    /** Returns the names of an annotation's duration attributes that use the given unit attribute. */
    static List<String> attributesIn(Class<? extends Annotation> type, String unitName) {
        List<String> names = new ArrayList<>();
        for (Method each : type.getDeclaredMethods()) {
            if (unitName.equals(SyntheticAnnotation.unitOf(each))) {
                names.add(each.getName());
            }
        }
        return names;
    }

    private boolean isWholeIn(ChronoUnit other) {
        return value < 0 || unit == other || Nanos.of(value, unit) % Nanos.of(1, other) == 0;
    }

    private long in(ChronoUnit other) {
        return value < 0 || unit == other ? value : Nanos.of(value, unit) / Nanos.of(1, other);
    }
}
