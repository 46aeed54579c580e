package dev.reknit.spring;

import dev.reknit.runtime.view.PoolView;
import dev.reknit.runtime.view.StoreView;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Redacts the runtime's views for HTTP. Numbers, states and names from the source code are shown. Any other string,
 * such as a store's location or a pool member's name, may contain a password, a host or a customer, and is hidden.
 */
final class Disclosure {
    private static final String HIDDEN = "******";
    private static final Set<String> FROM_SOURCE = Set.of(
            "name", "type", "method", "field", "store", "state", "role", "strategy", "attribute", "value", "from");

    /** Matches the key after the name of a per-key breaker, but not the brackets of an array parameter. */
    private static final Pattern KEY = Pattern.compile("\\[(?!](?:\\[])*[,)]).*", Pattern.DOTALL);

    private Disclosure() {}

    /**
     * Returns the components of a view, by name.
     *
     * @param all whether to show all values
     */
    static Map<String, @Nullable Object> of(Record view, boolean all) {
        Map<String, @Nullable Object> shown = new LinkedHashMap<>();
        for (RecordComponent each : view.getClass().getRecordComponents()) {
            shown.put(
                    each.getName(),
                    of(view, each.getName(), ReflectionUtils.invokeMethod(each.getAccessor(), view), all));
        }
        if (view instanceof StoreView store) {
            shown.put("objects", store.objects().size());
        }
        return shown;
    }

    private static @Nullable Object of(Record view, String component, @Nullable Object value, boolean all) {
        if (value instanceof Record part) {
            return of(part, all);
        }
        if (value instanceof Collection<?> several) {
            return several.stream().map(each -> of(view, component, each, all)).toList();
        }
        if (all || !(value instanceof String text)) {
            return value;
        }
        if (view instanceof PoolView.Member || !FROM_SOURCE.contains(component)) {
            return HIDDEN;
        }
        return !component.equals("name") ? text : view instanceof StoreView ? store(text) : breaker(text);
    }

    /** Returns the name of a breaker without its key. */
    static String breaker(String name) {
        return KEY.matcher(name).replaceFirst("");
    }

    /** Returns whether a name selects a breaker. The name may omit the breaker's key and parameters. */
    static boolean selects(String asked, String breaker) {
        return breaker(breaker).equals(asked) || breaker(breaker).startsWith(asked + "(");
    }

    /** Returns the name of a store without the object's identity, which a shared store appends. */
    static String store(String name) {
        return name.split("/", 2)[0];
    }
}
