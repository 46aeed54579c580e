package dev.reknit.runtime.config;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the attributes that an annotation leaves out: from a named configuration, else from {@code reknit/defaults}.
 * The runtime and the weaver share it.
 *
 * <p>A duration and its unit are separate attributes, but must not come from different places. A unit set here
 * therefore only interprets plain numbers under the same prefix, and the result is converted to the annotation's unit.
 *
 * @hidden Internal; not part of the API.
 */
public final class Defaults {
    /** The prefix of defaults for all methods. */
    public static final String PREFIX = "reknit/defaults/";

    /** The prefix of named configurations, followed by the name and a slash. */
    public static final String CONFIGS = "reknit/configs/";

    private final Class<? extends Annotation> type;
    private final Function<String, @Nullable Setting> lookup;
    private final Map<String, Setting> settings = new TreeMap<>();

    /**
     * Finds the settings for one use of an annotation.
     *
     * @param configuration the name of the method's configuration; empty for none
     * @param isSet whether an attribute is written or overridden; called only for attributes that have a setting
     * @param lookup finds the setting of a key
     */
    public Defaults(
            Class<? extends Annotation> type,
            String configuration,
            Predicate<String> isSet,
            Function<String, @Nullable Setting> lookup) {
        this(type, configuration, isSet, lookup, null);
    }

    /**
     * Finds the settings, and takes those that are missing from another library's.
     *
     * @param imported finds the other library's setting for a key such as {@code Retry/delay}; null without one
     */
    Defaults(
            Class<? extends Annotation> type,
            String configuration,
            Predicate<String> isSet,
            Function<String, @Nullable Setting> lookup,
            @Nullable Function<String, @Nullable Setting> imported) {
        this.type = type;
        this.lookup = lookup;
        for (Method each : type.getDeclaredMethods()) {
            String suffix = type.getSimpleName() + "/" + each.getName();
            Setting named = configuration.isEmpty() ? null : lookup.apply(CONFIGS + configuration + "/" + suffix);
            Setting ofReknit = named != null ? named : lookup.apply(PREFIX + suffix);
            Setting found = ofReknit != null || imported == null ? ofReknit : imported.apply(suffix);
            if (found != null
                    && DurationValue.attributesIn(type, each.getName()).isEmpty()
                    && !isSet.test(each.getName())) {
                settings.put(each.getName(), found);
            }
        }
    }

    /** Returns the settings that apply, by attribute. */
    public Map<String, Setting> settings() {
        return settings;
    }

    /**
     * Returns the values to change, by attribute, as {@link Values#parse} gives them.
     *
     * @param amounts reads a duration of the annotation
     * @param units reads a unit of the annotation
     * @throws SettingException if a value cannot be parsed
     */
    public Map<String, Object> values(
            ToLongFunction<String> amounts, Function<String, ChronoUnit> units, Values.Classes classes) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Map.Entry<String, Setting> each : settings.entrySet()) {
            String name = each.getKey();
            String unit = SyntheticAnnotation.unitOf(attribute(name));
            if (unit == null) {
                values.put(name, Values.parse(each.getValue(), attribute(name), units, classes));
            } else {
                values.putAll(durations(unit, units.apply(unit), amounts));
            }
        }
        return values;
    }

    private Map<String, Object> durations(String unitName, ChronoUnit current, ToLongFunction<String> amounts) {
        Map<String, DurationValue> set = new LinkedHashMap<>();
        for (String name : DurationValue.attributesIn(type, unitName)) {
            Setting setting = settings.get(name);
            if (setting != null) {
                set.put(name, DurationValue.parse(setting, plainUnit(setting, unitName), unitName));
            }
        }
        return DurationValue.inOneUnit(type, unitName, current, set, amounts);
    }

    /** Returns the unit of a plain number: the one set under the same prefix, or else the attribute's default. */
    private ChronoUnit plainUnit(Setting setting, String unitName) {
        Setting configured =
                lookup.apply(setting.key().substring(0, setting.key().lastIndexOf('/') + 1) + unitName);
        return configured != null
                ? Values.choice(configured, ChronoUnit.class)
                : SyntheticAnnotation.defaults(type).get(unitName) instanceof ChronoUnit unit
                        ? unit
                        : ChronoUnit.MILLIS;
    }

    private Method attribute(String name) {
        return Policies.attribute(type, name).orElseThrow();
    }
}
