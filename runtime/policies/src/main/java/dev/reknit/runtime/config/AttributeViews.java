package dev.reknit.runtime.config;

import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.internal.PolicyOptions.Option;
import dev.reknit.runtime.internal.ResilientParts;
import dev.reknit.runtime.time.Nanos;
import dev.reknit.runtime.view.PolicyView;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes the attributes of an annotation for display: the text of each value, and where the value comes from. */
final class AttributeViews {
    private AttributeViews() {}

    /**
     * Returns the attributes of an effective annotation and the options that are set for it, sorted by name. A duration
     * includes its unit, since a setting may have converted the attribute that holds the unit.
     *
     * @param origins the settings that have applied, by keys such as {@code Retry/delay}
     * @param written the names of the attributes that the code sets
     */
    static PolicyView of(Annotation inForce, Map<String, Setting> origins, Set<String> written) {
        Class<? extends Annotation> type = inForce.annotationType();
        String policy = type.getSimpleName();
        List<PolicyView.Value> values = new ArrayList<>();
        for (Method each : type.getDeclaredMethods()) {
            if (!DurationValue.attributesIn(type, each.getName()).isEmpty()) {
                continue;
            }
            Object value = SyntheticAnnotation.read(each, inForce);
            Setting setting = origins.get(policy + '/' + each.getName());
            String origin = setting != null ? setting.origin() : origin(each, written);
            String unit = SyntheticAnnotation.unitOf(each);
            if (unit != null && value instanceof Long amount && amount > 0) {
                Method unitAttribute = Policies.attribute(type, unit).orElseThrow();
                value = Nanos.text(Nanos.of(amount, (ChronoUnit) SyntheticAnnotation.read(unitAttribute, inForce)));
                Setting ofUnit = origins.get(policy + '/' + unit);
                origin += ofUnit == null || ofUnit.origin().equals(origin) ? "" : ", unit from " + ofUnit.origin();
            }
            values.add(new PolicyView.Value(each.getName(), text(value), origin));
        }
        if (!origins.isEmpty()) {
            for (Option each : PolicyOptions.of(policy)) {
                Setting setting = origins.get(policy + '/' + each.name());
                if (setting != null) {
                    values.add(new PolicyView.Value(each.name(), setting.value(), setting.origin()));
                }
            }
        }
        values.sort(Comparator.comparing(PolicyView.Value::attribute));
        return new PolicyView(policy, values);
    }

    private static String origin(Method attribute, Set<String> written) {
        if (written.contains(attribute.getName())) {
            return "code";
        }
        return written.contains(ResilientParts.MARKER) ? "default of @Resilient" : "default";
    }

    /** Returns a view of each policy that a setting has disabled. */
    static List<PolicyView> disabled(Map<String, Setting> origins) {
        List<PolicyView> views = new ArrayList<>();
        new TreeMap<>(origins).forEach((key, setting) -> {
            if (key.endsWith('/' + Key.ENABLED)) {
                PolicyView.Value off = new PolicyView.Value(Key.ENABLED, "false", setting.origin());
                views.add(new PolicyView(key.substring(0, key.indexOf('/')), List.of(off)));
            }
        });
        return views;
    }

    /** Returns the text of an attribute's value. The elements of an array are separated by commas. */
    private static String text(Object value) {
        if (value instanceof Object[] elements) {
            return Arrays.stream(elements).map(AttributeViews::text).collect(Collectors.joining(", "));
        }
        if (value instanceof Class<?> type) {
            return type.getName();
        }
        return value instanceof Enum<?> constant ? constant.name() : value.toString();
    }
}
