package dev.reknit.runtime.config;

import dev.reknit.runtime.view.PolicyView;
import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What is configured for one method at one time. All policies of a plan are to be asked of one, so that the plan is made
 * of one state of the configuration. For one thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class Overrides {
    private final Settings settings;
    private final Target target;
    private final Method method;
    private final Class<?> bean;
    private final Policies policies;
    private final BiConsumer<Setting, Setting> beaten;
    private final List<Setting> used = new ArrayList<>();

    /** Where attributes were set, by policy and attribute. */
    private final Map<String, Setting> origins = new HashMap<>();

    Overrides(Settings settings, Method method, Class<?> bean, Policies policies) {
        this(settings, Target.of(method, bean), method, bean, policies, (setting, by) -> {});
    }

    /**
     * The same, where somebody is told of settings without effect.
     *
     * @param target what keys call it
     * @param beaten takes such a setting, and the more specific one that wins over it though its source is weaker
     */
    Overrides(
            Settings settings,
            Target target,
            Method method,
            Class<?> bean,
            Policies policies,
            BiConsumer<Setting, Setting> beaten) {
        this.beaten = beaten;
        this.settings = settings;
        this.target = target;
        this.method = method;
        this.bean = bean;
        this.policies = policies;
    }

    /** As if nothing were configured. */
    public static Overrides none(Method method, Class<?> bean) {
        return new Overrides(Settings.of(List.of()), method, bean, Policies.of(List.of()));
    }

    /**
     * An annotation as configured.
     *
     * @param written as it stands in the class
     * @return the same object if nothing is configured for it; null if it is switched off
     * @throws SettingException if a value that is set for it cannot be parsed
     */
    public <A extends Annotation> @Nullable A apply(A written) {
        return apply(written, method.isAnnotationPresent(written.annotationType()));
    }

    /**
     * The same, where it is known on what it stands.
     *
     * @param onMethod whether on the method itself; if not, keys of the class concern it, too
     */
    public <A extends Annotation> @Nullable A apply(A written, boolean onMethod) {
        if (settings.isEmpty()) {
            return written;
        }
        String policy = written.annotationType().getSimpleName();
        Setting enabled = find(target.switches(policy));
        if (enabled != null && !Values.flag(enabled)) {
            return null;
        }
        Map<String, Object> changes = changes(written, policy, !onMethod);
        return changes.isEmpty() ? written : SyntheticAnnotation.of(written, changes);
    }

    private Map<String, Object> changes(Annotation written, String policy, boolean onClass) {
        Map<String, Setting> settings = new LinkedHashMap<>();
        for (Method each : written.annotationType().getDeclaredMethods()) {
            Setting setting = find(target.keys(policy, each.getName(), onClass));
            if (setting != null) {
                settings.put(each.getName(), setting);
            }
        }
        Map<String, Object> changes = new LinkedHashMap<>();
        List<SettingException> refused = new ArrayList<>();
        settings.forEach((name, setting) -> {
            Method attribute =
                    Policies.attribute(written.annotationType(), name).orElseThrow();
            try {
                Object value =
                        Values.parse(setting, attribute, unit -> unit(written, unit, settings.get(unit)), this::load);
                changes.put(name, value instanceof List<?> elements ? array(attribute, elements) : value);
                origins.put(policy + '/' + name, setting);
            } catch (SettingException wrong) {
                refused.add(wrong);
            }
        });
        SettingException.throwAny(refused);
        return changes;
    }

    /** The values of an annotation that is in force, and where each was set. */
    public PolicyView view(Annotation inForce) {
        String policy = inForce.annotationType().getSimpleName();
        List<PolicyView.Value> values = new ArrayList<>();
        for (Method each : inForce.annotationType().getDeclaredMethods()) {
            Object value = SyntheticAnnotation.read(each, inForce);
            Setting setting = origins.get(policy + '/' + each.getName());
            String from = setting != null
                    ? setting.origin()
                    : Objects.deepEquals(value, each.getDefaultValue()) ? "default" : "code";
            values.add(new PolicyView.Value(each.getName(), text(value), from));
        }
        values.sort(Comparator.comparing(PolicyView.Value::attribute));
        return new PolicyView(policy, values);
    }

    private static String text(Object value) {
        if (value instanceof Object[] elements) {
            return Arrays.stream(elements).map(Overrides::text).collect(Collectors.joining(", "));
        }
        return value instanceof Class<?> type
                ? type.getName()
                : value instanceof Enum<?> one ? one.name() : value.toString();
    }

    /** The unit in force: what is configured, else what was written. */
    private ChronoUnit unit(Annotation written, String name, @Nullable Setting configured) {
        Method attribute = Policies.attribute(written.annotationType(), name).orElseThrow();
        return (ChronoUnit)
                (configured == null
                        ? SyntheticAnnotation.read(attribute, written)
                        : Values.parse(configured, attribute, unit -> ChronoUnit.NANOS, this::load));
    }

    private Class<?> load(String name, Class<?> bound) {
        Class<?> found;
        try {
            found = Class.forName(name, false, bean.getClassLoader());
        } catch (ClassNotFoundException | LinkageError missing) {
            throw new IllegalArgumentException(
                    "there is no class " + name + "; allowed: binary names of subclasses of " + bound.getName()
                            + ", such as com.acme.Foo$Inner",
                    missing);
        }
        if (!bound.isAssignableFrom(found)) {
            throw new IllegalArgumentException(name + " is not a " + bound.getName() + "; allowed: subclasses of that");
        }
        return found;
    }

    private static Object array(Method attribute, List<?> elements) {
        Object array = Array.newInstance(attribute.getReturnType().getComponentType(), elements.size());
        for (int i = 0; i < elements.size(); i++) {
            Array.set(array, i, elements.get(i));
        }
        return array;
    }

    /**
     * The order of a method's policies, outermost first.
     *
     * @param standard the names of its policies in the order that holds if none is configured
     * @throws SettingException if the order that is configured leaves out one of them, names one twice, or one that
     *     does not exist; it may name policies that the method does not have
     */
    public List<String> order(List<String> standard) {
        Setting setting = settings.isEmpty() ? null : find(target.orders());
        if (setting == null) {
            return standard;
        }
        List<String> order = Orders.parse(setting, policies);
        List<String> missing =
                standard.stream().filter(each -> !order.contains(each)).toList();
        if (!missing.isEmpty()) {
            throw new SettingException(
                    setting,
                    String.join(", ", missing) + (missing.size() == 1 ? " is" : " are")
                            + " missing; allowed: each policy of the method once, outermost first: "
                            + String.join(", ", standard));
        }
        return order.stream().filter(standard::contains).toList();
    }

    /** What has been found so far: a sentence for messages; empty if nothing is configured. */
    public String usedSettings() {
        return used.stream().map(Setting::toString).collect(Collectors.joining(", "));
    }

    /** Whether anything that was asked of this is configured. */
    public boolean isUsed() {
        return !used.isEmpty();
    }

    List<Setting> used() {
        return used;
    }

    private @Nullable Setting find(List<String> keys) {
        Setting found = settings.find(keys);
        if (found != null) {
            used.add(found);
            Setting inVain = settings.beaten(keys, found);
            if (inVain != null) {
                beaten.accept(inVain, found);
            }
        }
        return found;
    }
}
