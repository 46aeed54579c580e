package dev.reknit.runtime.config;

import dev.reknit.TimeoutException;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.internal.ForeignFailures;
import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.internal.PolicyOptions.Kind;
import dev.reknit.runtime.internal.PolicyOptions.Option;
import dev.reknit.runtime.internal.ResilientParts;
import dev.reknit.runtime.view.PolicyView;
import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the settings for one method. All policies of a plan use the same instance, so that they see one state
 * of the configuration. Not thread-safe.
 *
 * <p>An attribute takes the first of these values that exists:
 *
 * <ol>
 *   <li>an <i>override</i>, whose key is specific to the method or its class, or global, as {@code Retry/delay} is;
 *   <li>the value that is written in the code;
 *   <li>a <i>default</i>: of the method's <i>named configuration</i> ({@code reknit/configs/<name>/Retry/delay}), or
 *       else for all methods ({@code reknit/defaults/Retry/delay});
 *   <li>a setting that is <i>imported</i> from another <i>library</i> ({@link Compatibility}), or that library's own
 *       default. Such a library groups its settings under names, its <i>instances</i>.
 * </ol>
 *
 * <p>The usual order of calls is {@link #select}, which chooses the named configuration; then {@link #apply} and
 * {@link #options} for each annotation; then {@link #order}. These record the settings that they use, which
 * {@link #view} and {@link #usedSettings} report afterwards.
 *
 * @hidden Internal; not part of the API.
 */
public final class Overrides {
    // findAndRecord() is for a setting that takes effect as soon as it is found. settings.find() only reads: it tests
    // whether a key exists, or finds a candidate that is recorded later if it is chosen.

    /** The marker for a configuration that is not consulted at all, as opposed to a configuration that is empty. */
    private static final Settings IGNORED = Settings.of(List.of());

    private final Settings settings;
    private final Target target;
    private final Method method;

    /** The receiver's class, whose loader finds the classes that settings name. */
    private final Class<?> bean;

    private final Policies policies;

    /** Reports the settings that a more specific key shadows; null to ignore them. */
    private final @Nullable Configuration reporter;

    /** The settings that have applied so far. */
    private final List<Setting> used = new ArrayList<>();

    /** The setting that has changed each attribute or option, by keys such as {@code Retry/delay}. */
    private final Map<String, Setting> origins = new HashMap<>();

    /** The instances that {@link #importAs} has chosen in place of the names in the annotations. */
    private final Map<String, String> instanceByPolicy = new HashMap<>();

    private boolean changesLists;

    /** The named configuration that {@link #select} has chosen; empty for none. */
    private String configurationName = "";

    Overrides(Settings settings, Method method, Class<?> bean, Policies policies) {
        this(settings, Target.of(method, bean), method, bean, policies, /* reporter= */ null);
    }

    /**
     * Creates an instance that reports shadowed settings.
     *
     * @param target the name by which keys address the method
     * @param reporter reports the shadowed settings; null to ignore them
     */
    Overrides(
            Settings settings,
            Target target,
            Method method,
            Class<?> bean,
            Policies policies,
            @Nullable Configuration reporter) {
        this.reporter = reporter;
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

    // ---- applying the settings

    /**
     * Selects the named configuration, unless a key selects another. Call it before {@link #apply}.
     *
     * @param written the name that the code gives; empty for none
     * @param onMethod whether it is given on the method itself
     * @return the problem, if the selected configuration has no settings
     */
    public Optional<String> select(String written, boolean onMethod) {
        Setting setting = settings.isEmpty() ? null : findAndRecord(target.configurations(onMethod));
        configurationName = (setting == null ? written : setting.value()).strip();
        String prefix = Defaults.CONFIGS + configurationName + "/";
        if (configurationName.isEmpty()
                || settings == IGNORED
                || settings.hasPrefix(prefix)
                || settings.hasPrefix(Compatibility.IMPORTED + configurationName + "/")) {
            return Optional.empty();
        }
        return Optional.of("\"" + configurationName + "\" has no settings; add keys such as " + prefix
                + "Retry/maxRetries, or fix the name" + Key.suggestion(configurationName, configurationNames()));
    }

    private List<String> configurationNames() {
        return settings.all().stream()
                .map(Setting::key)
                .filter(each -> each.startsWith(Defaults.CONFIGS))
                .map(each -> each.split("/", -1)[2])
                .toList();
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
     * @param explicit gives the names of the written attributes; called only if needed. If the annotation is one of the
     *     policies that {@code @Resilient} stands for, the set also contains {@link ResilientParts#MARKER}
     */
    public <A extends Annotation> @Nullable A apply(A written, boolean onMethod, Supplier<Set<String>> explicit) {
        if (settings.isEmpty()) {
            return written;
        }
        FormerSettings.checkProcess(settings);
        String policy = written.annotationType().getSimpleName();
        Compatibility library = library();
        String instance = library == null ? "" : instanceName(written);
        String configuration = configurationFor(instance);
        Setting enabled = findAndRecord(target.switches(policy, configuration));
        if (enabled != null && !Values.flag(enabled)) {
            origins.put(policy + '/' + Key.ENABLED, enabled);
            return null;
        }
        // First apply the overrides. Afterwards, "overriding" knows which attributes are set and take no default.
        Applied overriding = new Applied(written, explicit);
        Map<String, Object> changes = overriding.findChanges(onMethod, /* onlySpecific= */ false);
        A overridden = changes.isEmpty() ? written : SyntheticAnnotation.of(written, changes);
        // Then apply the defaults. A library always has some; Reknit's own need a key that names the policy.
        boolean hasSourceOfDefaults = settings.hasPrefix(Defaults.PREFIX) || !configuration.isEmpty();
        boolean mayHaveDefaults = library != null || (hasSourceOfDefaults && mayMention(policy));
        if (!mayHaveDefaults) {
            return overridden;
        }
        Function<String, @Nullable Setting> imported =
                library == null || isPartOfResilient(explicit) ? null : importedLookup(library, policy, instance);
        Defaults defaults = new Defaults(
                written.annotationType(), configuration, /* isSet= */ overriding, new Lookup(settings), imported);
        return withDefaults(overridden, defaults);
    }

    /** Returns the named configuration of a policy: that of the method, or else the one named like its instance. */
    private String configurationFor(String instance) {
        return configurationName.isEmpty() ? instance : configurationName;
    }

    private <A extends Annotation> A withDefaults(A annotation, Defaults defaults) {
        Class<? extends Annotation> type = annotation.annotationType();
        if (defaults.settings().isEmpty()) {
            return annotation;
        }
        used.addAll(defaults.settings().values());
        for (Map.Entry<String, Setting> each : defaults.settings().entrySet()) {
            origins.put(type.getSimpleName() + '/' + each.getKey(), each.getValue());
        }
        Attributes attributes = new Attributes(annotation);
        Map<String, Object> values =
                defaults.values(/* amounts= */ attributes, /* units= */ attributes, /* classes= */ attributes);
        return SyntheticAnnotation.of(annotation, withArrays(type, values));
    }

    /**
     * Returns an annotation that exists only in the configuration, not in the code; null if the configuration sets none
     * of its attributes.
     */
    public <A extends Annotation> @Nullable A unwritten(Class<A> type) {
        if (!mayMention(type.getSimpleName())) {
            return null;
        }
        A blank = SyntheticAnnotation.of(type, Map.of());
        // apply() returns the same object if no setting affects it.
        A configured = apply(blank, /* onMethod= */ false, Set::of);
        return configured == blank ? null : configured;
    }

    /**
     * Returns the values of the {@link PolicyOptions} that are set for an annotation, by name. An option is a setting
     * of a policy for which its annotation has no attribute. The parameters are those of {@link #apply}.
     *
     * @throws SettingException if a value cannot be parsed
     */
    public Map<String, Object> options(Annotation written, boolean onMethod, Supplier<Set<String>> explicit) {
        String policy = written.annotationType().getSimpleName();
        Compatibility library = settings.isEmpty() ? null : library();
        if (library == null && !mayMention(policy)) {
            return Map.of();
        }
        String instance = library == null ? "" : instanceName(written);
        String configuration = configurationFor(instance);
        Map<String, Object> values = new HashMap<>();
        for (Option each : PolicyOptions.of(policy)) {
            // Only flags have keys of Reknit's own.
            Setting found = each.kind() == Kind.FLAG ? ownSetting(policy, each.name(), onMethod, configuration) : null;
            if (found == null && library != null && mayImport(policy, each, onMethod, configuration, explicit)) {
                found = importedLookup(library, policy, instance).apply(policy + "/" + each.name());
            }
            if (found != null) {
                used.add(found);
                origins.put(policy + '/' + each.name(), found);
                boolean isPredicate = each.kind() == Kind.IMPORTED_TEST;
                values.put(each.name(), isPredicate ? ImportedPredicate.parse(found, this::load) : Values.flag(found));
            }
        }
        return values;
    }

    /** Returns whether {@link #options} has found a flag to be true. */
    public boolean isSet(String policy, String flag) {
        Setting found = origins.get(policy + '/' + flag);
        return found != null && Values.flag(found);
    }

    /** Returns whether an option may be imported: neither the code nor Reknit's keys set the related attribute. */
    private boolean mayImport(
            String policy, Option option, boolean onMethod, String configuration, Supplier<Set<String>> explicit) {
        return !isPartOfResilient(explicit)
                && !explicit.get().contains(option.attribute())
                && ownSetting(policy, option.attribute(), onMethod, configuration) == null;
    }

    /** Returns the setting of an attribute or option among Reknit's own keys; null if there is none. */
    private @Nullable Setting ownSetting(String policy, String name, boolean onMethod, String configuration) {
        List<String> keys = new ArrayList<>(overrideKeys(policy, name, onMethod));
        if (!configuration.isEmpty()) {
            keys.add(Defaults.CONFIGS + configuration + "/" + policy + "/" + name);
        }
        keys.add(Defaults.PREFIX + policy + "/" + name);
        return settings.find(keys);
    }

    /**
     * Returns the configured order of a method's policies, outermost first.
     *
     * @param standard the names of its policies in the default order
     * @throws SettingException if the setting omits one of them, repeats a name, or has an unknown one; it may name
     *     policies that the method lacks
     */
    public List<String> order(List<String> standard) {
        Setting setting = settings.isEmpty() ? null : findAndRecord(target.orders(configurationName));
        if (setting == null) {
            return standard;
        }
        List<String> order = PolicyOrderParser.parse(setting, policies);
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

    /** Returns false only if no key names a policy, given by the simple name of its annotation. */
    public boolean mayMention(String policy) {
        return settings.mayMention(policy);
    }

    /**
     * Returns the keys that override an attribute, the most specific first. The keys of the class apply only to an
     * annotation that is not on the method itself.
     */
    private List<String> overrideKeys(String policy, String attribute, boolean onMethod) {
        return target.keys(policy, attribute, /* onClass= */ !onMethod);
    }

    /** Returns the setting of the first key that has one, records its use, and reports a setting that it shadows. */
    private @Nullable Setting findAndRecord(List<String> keys) {
        Setting found = settings.find(keys);
        if (found != null) {
            used.add(found);
            Setting shadowed = settings.beaten(keys, found);
            if (shadowed != null && reporter != null) {
                reporter.shadowed(shadowed, found, bean, target);
            }
        }
        return found;
    }

    // ---- only the keys that name the method or its class; "named" here is unrelated to named configurations

    /** Returns whether a key that names this method or its class sets an attribute of an annotation. */
    public boolean isNamedFor(Class<? extends Annotation> type) {
        return !settings.isEmpty()
                && Arrays.stream(type.getDeclaredMethods())
                        .map(each -> specificKeys(type.getSimpleName(), each.getName()))
                        .anyMatch(keys -> settings.find(keys) != null);
    }

    /**
     * Applies only the keys that name this method or its class; returns null if one of them disables the annotation.
     */
    public <A extends Annotation> @Nullable A applyNamed(A annotation) {
        if (settings.isEmpty()) {
            return annotation;
        }
        String policy = annotation.annotationType().getSimpleName();
        Setting enabled = findAndRecord(specificKeys(policy, Key.ENABLED));
        if (enabled != null && !Values.flag(enabled)) {
            return null;
        }
        Map<String, Object> changes =
                new Applied(annotation, Set::of).findChanges(/* onMethod= */ false, /* onlySpecific= */ true);
        return changes.isEmpty() ? annotation : SyntheticAnnotation.of(annotation, changes);
    }

    /** Returns the keys of the method and its class for an attribute, without the global key, which is the last. */
    private List<String> specificKeys(String policy, String attribute) {
        List<String> keys = overrideKeys(policy, attribute, /* onMethod= */ false);
        return keys.subList(0, keys.size() - 1);
    }

    // ---- imported settings

    /** Makes a policy take the imported settings of a given instance. Call it before {@link #apply}. */
    public void importAs(String policy, String name) {
        instanceByPolicy.put(policy, name);
    }

    /**
     * Returns the library whose defaults apply.
     *
     * @throws SettingException if the setting names none
     */
    public Compatibility compatibility() {
        return SettingValidation.compatibility(findAndRecord(List.of(Compatibility.KEY)));
    }

    /**
     * Like {@link #compatibility}, but returns null for Reknit's own defaults. Without the setting, it and its callers
     * do not load {@link Compatibility}.
     */
    private @Nullable Compatibility library() {
        Compatibility library = settings.find(List.of(Compatibility.KEY)) == null ? null : compatibility();
        return library == null || library == Compatibility.NONE ? null : library;
    }

    /** Returns whether the defaults of Resilience4j apply. */
    public boolean followsResilience4j() {
        Compatibility library = library();
        return library != null && library == Compatibility.RESILIENCE4J;
    }

    /** Returns whether an annotation is a part of {@code @Resilient}, and so takes no imported settings. */
    private static boolean isPartOfResilient(Supplier<Set<String>> explicit) {
        return explicit.get().contains(ResilientParts.MARKER);
    }

    /** Returns the instance whose imported settings a policy takes: its own name, or else that of the configuration. */
    private String instanceName(Annotation written) {
        Method attribute = Policies.attribute(written.annotationType(), "name").orElse(null);
        String name = attribute == null ? "" : String.valueOf(SyntheticAnnotation.read(attribute, written));
        if (name.startsWith("#") || name.startsWith("@") || name.startsWith("${")) {
            throw new IllegalArgumentException(written.annotationType().getSimpleName() + ".name = \"" + name
                    + "\" on " + bean.getName() + "." + target.method()
                    + ": expressions are not evaluated; write a constant name, or use scope = KEY");
        }
        return name.isEmpty() ? configurationName : name;
    }

    /** Returns a lookup of a policy's imported settings, which falls back on the defaults of the library. */
    private Function<String, @Nullable Setting> importedLookup(Compatibility library, String policy, String name) {
        String instance = instanceByPolicy.getOrDefault(policy, name);
        // The settings of an instance include those that it inherits.
        boolean hasOwnSettings =
                !instance.isEmpty() && settings.hasPrefix(Compatibility.IMPORTED + instance + "/" + policy + "/");
        String prefix = Compatibility.IMPORTED + (hasOwnSettings ? instance : Compatibility.ANY_NAME) + "/";
        return key -> {
            Setting found = settings.find(List.of(prefix + key));
            String value = found == null ? library.defaultOf(key) : null;
            return value == null ? found : new Setting(key, value, "default of " + library.text());
        };
    }

    // ---- what has been applied

    /** Returns whether any setting has applied so far. */
    public boolean isUsed() {
        return !used.isEmpty();
    }

    /** Returns whether an override or a default has set an attribute so far. */
    public boolean hasSet(String policy, String attribute) {
        return origins.containsKey(policy + '/' + attribute);
    }

    List<Setting> used() {
        return used;
    }

    /** Lists the settings that have applied so far, for messages; empty if there are none. */
    public String usedSettings() {
        return used.stream().map(Setting::toString).collect(Collectors.joining(", "));
    }

    /** Returns whether a setting has replaced a list, such as that of the exceptions to retry. */
    public boolean changesLists() {
        return changesLists;
    }

    /** Returns the values of an effective annotation with their origins, given the attributes that the code sets. */
    public PolicyView view(Annotation inForce, Set<String> written) {
        return AttributeViews.of(inForce, origins, written);
    }

    /** Returns the policies that a setting has disabled. */
    public List<PolicyView> disabled() {
        return AttributeViews.disabled(origins);
    }

    // ---- converting values

    /** Replaces each list among the values by the array that its attribute needs. */
    private Map<String, Object> withArrays(Class<? extends Annotation> type, Map<String, Object> values) {
        for (Map.Entry<String, Object> each : values.entrySet()) {
            if (each.getValue() instanceof List<?> elements) {
                changesLists = true;
                each.setValue(array(Policies.attribute(type, each.getKey()).orElseThrow(), elements));
            }
        }
        return values;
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

    private static Object read(Annotation annotation, String name) {
        return SyntheticAnnotation.read(
                Policies.attribute(annotation.annotationType(), name).orElseThrow(), annotation);
    }

    private Class<?> load(String name, Class<?> bound) {
        Class<?> found;
        try {
            found = Class.forName(name, false, bean.getClassLoader());
        } catch (ClassNotFoundException | LinkageError missing) {
            throw new IllegalArgumentException(
                    "there is no class " + name + foreignFailureHint(name) + "; allowed: binary names of subclasses of "
                            + bound.getName() + ", such as com.acme.Foo$Inner",
                    missing);
        }
        if (!bound.isAssignableFrom(found)) {
            throw new IllegalArgumentException(name + " is not a " + bound.getName() + "; allowed: subclasses of that");
        }
        return found;
    }

    /** Names Reknit's counterpart of another library's exception; empty for any other class. */
    private static String foreignFailureHint(String className) {
        String policy = ForeignFailures.policy(className);
        return policy == null
                ? ""
                : ", and @" + policy + " throws "
                        + ForeignFailures.thrownBy(policy).getName();
    }

    // ---- callbacks of Defaults and Values, which are classes because lambdas would slow down the first call

    /**
     * The overrides of one annotation. As a predicate, it accepts the attributes that are written or overridden, and so
     * take no default.
     */
    private final class Applied implements Predicate<String> {
        private final Annotation written;
        private final String policy;
        private final Supplier<Set<String>> explicit;

        Applied(Annotation written, Supplier<Set<String>> explicit) {
            this.written = written;
            this.policy = written.annotationType().getSimpleName();
            this.explicit = explicit;
        }

        /**
         * Finds, records and parses the settings, and returns the values to change.
         *
         * @param onMethod whether the annotation is on the method itself
         * @param onlySpecific whether to use only the {@link #specificKeys}
         */
        Map<String, Object> findChanges(boolean onMethod, boolean onlySpecific) {
            if (!mayMention(policy)) {
                return Map.of();
            }
            Class<? extends Annotation> type = written.annotationType();
            Map<String, Setting> found = new LinkedHashMap<>();
            for (Method each : type.getDeclaredMethods()) {
                String name = each.getName();
                Setting setting =
                        findAndRecord(onlySpecific ? specificKeys(policy, name) : overrideKeys(policy, name, onMethod));
                if (setting != null) {
                    found.put(name, setting);
                }
            }
            if (!found.isEmpty()) {
                // One object serves as all callbacks of the parser.
                Attributes attributes = new Attributes(written);
                Map<String, Object> values = Values.parseAll(
                        type,
                        found,
                        /* amounts= */ attributes,
                        /* units= */ attributes,
                        /* classes= */ attributes,
                        /* refused= */ attributes);
                SettingException.throwAny(attributes.refused);
                for (Map.Entry<String, Setting> each : found.entrySet()) {
                    origins.put(policy + '/' + each.getKey(), each.getValue());
                }
                return withArrays(type, values);
            }
            return Map.of();
        }

        @Override
        public boolean test(String attribute) {
            return hasSet(policy, attribute) || explicit.get().contains(attribute);
        }
    }

    /** Gives the parser the durations and units of an annotation, loads its classes, and collects its errors. */
    private final class Attributes
            implements ToLongFunction<String>,
                    Function<String, ChronoUnit>,
                    Values.Classes,
                    BiConsumer<String, SettingException> {
        private final Annotation annotation;
        private final List<SettingException> refused = new ArrayList<>();

        Attributes(Annotation annotation) {
            this.annotation = annotation;
        }

        @Override
        public long applyAsLong(String duration) {
            return (Long) read(annotation, duration);
        }

        @Override
        public ChronoUnit apply(String unit) {
            return (ChronoUnit) read(annotation, unit);
        }

        @Override
        public Object find(String name, Class<?> bound) {
            return load(name, bound);
        }

        @Override
        public void accept(String attribute, SettingException wrong) {
            refused.add(wrong);
        }
    }

    /** Finds the setting of a single key, without recording its use. */
    private record Lookup(Settings settings) implements Function<String, @Nullable Setting> {
        @Override
        public @Nullable Setting apply(String key) {
            return settings.find(List.of(key));
        }
    }
}
