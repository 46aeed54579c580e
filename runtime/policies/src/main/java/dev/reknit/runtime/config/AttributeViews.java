package dev.reknit.runtime.config;

import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.internal.PolicyOptions.Option;
import dev.reknit.runtime.view.PolicyView;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes the attributes of an annotation for display: the text of each value, and where the value comes from. */
final class AttributeViews {
    private AttributeViews() {}

    /**
     * Returns the attributes of an effective annotation and the options that are set for it, sorted by name.
     *
     * @param origins the settings that have applied, by keys such as {@code Retry/delay}
     */
    static PolicyView of(Annotation inForce, Map<String, Setting> origins) {
        String policy = inForce.annotationType().getSimpleName();
        List<PolicyView.Value> values = new ArrayList<>();
        for (Method each : inForce.annotationType().getDeclaredMethods()) {
            Object value = SyntheticAnnotation.read(each, inForce);
            String origin = origin(each, value, origins.get(policy + '/' + each.getName()));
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

    private static String origin(Method attribute, Object value, @Nullable Setting setting) {
        if (setting != null) {
            return setting.origin();
        }
        return Objects.deepEquals(value, attribute.getDefaultValue()) ? "default" : "code";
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
