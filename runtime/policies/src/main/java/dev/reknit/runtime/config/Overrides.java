package dev.reknit.runtime.config;

import dev.reknit.TimeoutException;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.internal.ForeignFailures;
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
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the settings for one method. All policies of a plan use the same instance, so that they see one state
 * of the configuration. Not thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class Overrides {
    /** The marker for a configuration that is not consulted at all, as opposed to a configuration that is empty. */
    private static final Settings IGNORED = Settings.of(List.of());

    private final Settings settings;
    private final Target target;
    private final Method method;
    private final Class<?> bean;
    private final Policies policies;
    private final BiConsumer<Setting, Setting> beaten;
    private final List<Setting> used = new ArrayList<>();

    /** Where attributes were set, by policy and attribute. */
    private final Map<String, Setting> origins = new HashMap<>();

    private final List<Supplier<Optional<Overridden>>> overridden = new ArrayList<>();

    /** The name of the method's configuration; empty for none. */
    private String configuration = "";

    /**
     * A value written in an annotation that a setting replaces with a different one.
     *
     * @param attribute such as {@code Retry.maxRetries}
     */
    public record Overridden(Setting by, String attribute, String written) {}

    Overrides(Settings settings, Method method, Class<?> bean, Policies policies) {
        this(settings, Target.of(method, bean), method, bean, policies, (setting, by) -> {});
    }

    /**
     * Creates an instance that reports shadowed settings.
     *
     * @param target the name by which keys address the method
     * @param beaten receives a shadowed setting, and the more specific setting from a lower-priority source that
     *     shadows it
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

    /** Returns an instance without settings. */
    public static Overrides none(Method method, Class<?> bean) {
        return new Overrides(IGNORED, method, bean, Policies.of(List.of()));
    }

    /**
     * Selects the named configuration, unless a key selects another. Call it before {@link #apply}.
     *
     * @param written the name that the code gives; empty for none
     * @param onMethod whether it is given on the method itself
     * @return the problem, if the selected configuration has no settings
     */
    public Optional<String> select(String written, boolean onMethod) {
        Setting setting = settings.isEmpty() ? null : find(target.configurations(onMethod));
        configuration = (setting == null ? written : setting.value()).strip();
        String prefix = Defaults.CONFIGS + configuration + "/";
        if (configuration.isEmpty()
                || settings == IGNORED
                || settings.hasPrefix(prefix)
                || settings.hasPrefix(Compatibility.IMPORTED + configuration + "/")) {
            return Optional.empty();
        }
        List<String> known = settings.all().stream()
                .map(Setting::key)
                .filter(each -> each.startsWith(Defaults.CONFIGS))
                .map(each -> each.split("/", -1)[2])
                .toList();
        return Optional.of("\"" + configuration + "\" has no settings; add keys such as " + prefix
                + "Retry/maxRetries, or fix the name" + Key.meant(configuration, known));
    }

    /**
     * Returns an annotation as configured.
     *
     * @param written the annotation in the class
     * @return the same object if no setting affects it; null if it is disabled
     * @throws SettingException if a value cannot be parsed
     */
    public <A extends Annotation> @Nullable A apply(A written) {
        return apply(written, method.isAnnotationPresent(written.annotationType()));
    }

    /**
     * Applies the overrides to an annotation whose location is known.
     *
     * @param onMethod whether it is on the method itself; if not, the keys of the class apply too
     */
    public <A extends Annotation> @Nullable A apply(A written, boolean onMethod) {
        return apply(written, onMethod, () -> SyntheticAnnotation.explicit(written));
    }

    /**
     * Applies overrides to an annotation, and then defaults to the attributes that are neither written nor overridden.
     *
     * @param explicit gives the names of the written attributes; called only if needed
     */
    public <A extends Annotation> @Nullable A apply(A written, boolean onMethod, Supplier<Set<String>> explicit) {
        if (settings.isEmpty()) {
            return written;
        }
        String policy = written.annotationType().getSimpleName();
        Compatibility library = compatibility();
        String instance = library == Compatibility.NONE ? "" : instance(written);
        String selected = configuration.isEmpty() ? instance : configuration;
        Setting enabled = find(target.switches(policy, selected));
        if (enabled != null && !Values.flag(enabled)) {
            return null;
        }
        Map<String, Object> changes = changes(written, policy, name -> target.keys(policy, name, !onMethod));
        changes.forEach((name, value) -> overridden.add(
                () -> explicit.get().contains(name) ? overridden(written, name, value) : Optional.empty()));
        return withDefaults(
                changes.isEmpty() ? written : SyntheticAnnotation.of(written, changes),
                new Defaults(
                        written.annotationType(),
                        selected,
                        name -> origins.containsKey(policy + '/' + name)
                                || explicit.get().contains(name),
                        key -> settings.find(List.of(key)),
                        imported(library, policy, instance)));
    }

    /**
     * Returns the library whose defaults apply.
     *
     * @throws SettingException if the setting names none
     */
    public Compatibility compatibility() {
        return Validity.compatibility(find(List.of(Compatibility.KEY)));
    }

    /** Returns the name that selects a policy's imported settings: its own, or else that of the configuration. */
    private String instance(Annotation written) {
        Method attribute = Policies.attribute(written.annotationType(), "name").orElse(null);
        String name = attribute == null ? "" : String.valueOf(SyntheticAnnotation.read(attribute, written));
        if (name.startsWith("#") || name.startsWith("@") || name.startsWith("${")) {
            throw new IllegalArgumentException(written.annotationType().getSimpleName() + ".name = \"" + name
                    + "\" on " + bean.getName() + "." + target.method()
                    + ": expressions are not evaluated; write a constant name, or use scope = KEY");
        }
        return name.isEmpty() ? configuration : name;
    }

    private Function<String, @Nullable Setting> imported(Compatibility library, String policy, String instance) {
        if (library == Compatibility.NONE) {
            return key -> null;
        }
        // The settings of an instance include those that it inherits.
        boolean known =
                !instance.isEmpty() && settings.hasPrefix(Compatibility.IMPORTED + instance + "/" + policy + "/");
        String prefix = Compatibility.IMPORTED + (known ? instance : Compatibility.ANY_NAME) + "/";
        return key -> {
            Setting found = settings.find(List.of(prefix + key));
            String value = found == null ? library.defaultOf(key) : null;
            return value == null ? found : new Setting(key, value, "default of " + library.text());
        };
    }

    /** Returns whether a key that names this method or its class sets an attribute of an annotation. */
    public boolean isNamedFor(Class<? extends Annotation> type) {
        return !settings.isEmpty()
                && Arrays.stream(type.getDeclaredMethods())
                        .map(each -> target.keys(type.getSimpleName(), each.getName(), true))
                        .anyMatch(keys -> settings.find(named(keys)) != null);
    }

    /** Applies only the keys that name this method or its class; returns null if one of them disables the annotation. */
    public <A extends Annotation> @Nullable A applyNamed(A annotation) {
        if (settings.isEmpty()) {
            return annotation;
        }
        String policy = annotation.annotationType().getSimpleName();
        Setting enabled = find(named(target.keys(policy, Key.ENABLED, true)));
        if (enabled != null && !Values.flag(enabled)) {
            return null;
        }
        Map<String, Object> changes = changes(annotation, policy, name -> named(target.keys(policy, name, true)));
        return changes.isEmpty() ? annotation : SyntheticAnnotation.of(annotation, changes);
    }

    /** Drops the last of the keys of an attribute, which applies to the whole application. */
    private static List<String> named(List<String> keys) {
        return keys.subList(0, keys.size() - 1);
    }

    /**
     * Returns an annotation that exists only in the configuration, not in the code; null if the configuration sets none
     * of its attributes.
     */
    public <A extends Annotation> @Nullable A unwritten(Class<A> type) {
        if (settings.isEmpty()) {
            return null;
        }
        A defaults = SyntheticAnnotation.of(type, Map.of());
        A configured = apply(defaults, false, Set::of);
        return configured == defaults ? null : configured;
    }

    private <A extends Annotation> A withDefaults(A annotation, Defaults defaults) {
        Class<? extends Annotation> type = annotation.annotationType();
        if (defaults.settings().isEmpty()) {
            return annotation;
        }
        used.addAll(defaults.settings().values());
        defaults.settings().forEach((name, setting) -> origins.put(type.getSimpleName() + '/' + name, setting));
        Map<String, Object> values = defaults.values(
                name -> (Long) read(annotation, name), name -> (ChronoUnit) read(annotation, name), this::load);
        values.replaceAll((name, value) -> value instanceof List<?> elements
                ? array(Policies.attribute(type, name).orElseThrow(), elements)
                : value);
        return SyntheticAnnotation.of(annotation, values);
    }

    /** Returns the written values that {@link #apply} has replaced so far. */
    public List<Overridden> overridden() {
        return overridden.stream().flatMap(each -> each.get().stream()).toList();
    }

    private Optional<Overridden> overridden(Annotation written, String name, Object value) {
        String policy = written.annotationType().getSimpleName();
        Object before = read(written, name);
        return Optional.ofNullable(origins.get(policy + '/' + name))
                .filter(by -> !Objects.deepEquals(before, value))
                .map(by -> new Overridden(by, policy + "." + name, text(before)));
    }

    private static Object read(Annotation annotation, String name) {
        return SyntheticAnnotation.read(
                Policies.attribute(annotation.annotationType(), name).orElseThrow(), annotation);
    }

    private Map<String, Object> changes(Annotation written, String policy, Function<String, List<String>> keys) {
        Map<String, Setting> settings = new LinkedHashMap<>();
        for (Method each : written.annotationType().getDeclaredMethods()) {
            Setting setting = find(keys.apply(each.getName()));
            if (setting != null) {
                settings.put(each.getName(), setting);
            }
        }
        Class<? extends Annotation> type = written.annotationType();
        List<SettingException> refused = new ArrayList<>();
        Map<String, Object> changes = Values.parseAll(
                type,
                settings,
                name -> (Long) read(written, name),
                name -> (ChronoUnit) read(written, name),
                this::load,
                (name, wrong) -> refused.add(wrong));
        SettingException.throwAny(refused);
        settings.forEach((name, setting) -> origins.put(policy + '/' + name, setting));
        changes.replaceAll((name, value) -> value instanceof List<?> elements
                ? array(Policies.attribute(type, name).orElseThrow(), elements)
                : value);
        return changes;
    }

    /** Returns the values of an effective annotation, each with its origin. */
    public PolicyView view(Annotation inForce) {
        return view(inForce, origins);
    }

    /** Returns the values of an annotation that no setting affects. */
    public static PolicyView viewAsWritten(Annotation written) {
        return view(written, Map.of());
    }

    private static PolicyView view(Annotation inForce, Map<String, Setting> origins) {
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

    private Class<?> load(String name, Class<?> bound) {
        Class<?> found;
        try {
            found = Class.forName(name, false, bean.getClassLoader());
        } catch (ClassNotFoundException | LinkageError missing) {
            String policy = ForeignFailures.policy(name);
            throw new IllegalArgumentException(
                    "there is no class " + name
                            + (policy == null
                                    ? ""
                                    : ", and @" + policy + " throws "
                                            + ForeignFailures.thrownBy(policy).getName())
                            + "; allowed: binary names of subclasses of " + bound.getName()
                            + ", such as com.acme.Foo$Inner",
                    missing);
        }
        if (!bound.isAssignableFrom(found)) {
            throw new IllegalArgumentException(name + " is not a " + bound.getName() + "; allowed: subclasses of that");
        }
        return found;
    }

    /**
     * Converts configured elements to the array of an attribute. A list that names the JDK's timeout exception also
     * gets the exception of {@code @Timeout}, as settings written for other libraries expect.
     */
    private static Object array(Method attribute, List<?> configured) {
        List<Object> elements = new ArrayList<>(configured);
        if (elements.contains(java.util.concurrent.TimeoutException.class)
                && !elements.contains(TimeoutException.class)) {
            elements.add(TimeoutException.class);
        }
        Object array = Array.newInstance(attribute.getReturnType().getComponentType(), elements.size());
        for (int i = 0; i < elements.size(); i++) {
            Array.set(array, i, elements.get(i));
        }
        return array;
    }

    /**
     * Returns the configured order of a method's policies, outermost first.
     *
     * @param standard the names of its policies in the default order
     * @throws SettingException if the setting omits one of them, repeats a name, or has an unknown one; it may name
     *     policies that the method lacks
     */
    public List<String> order(List<String> standard) {
        Setting setting = settings.isEmpty() ? null : find(target.orders(configuration));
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

    /** Lists the settings that have applied so far, for messages; empty if there are none. */
    public String usedSettings() {
        return used.stream().map(Setting::toString).collect(Collectors.joining(", "));
    }

    /** Returns whether any setting has applied so far. */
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
