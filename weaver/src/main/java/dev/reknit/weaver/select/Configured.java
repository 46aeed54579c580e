package dev.reknit.weaver.select;

import dev.reknit.Probe;
import dev.reknit.runtime.config.Defaults;
import dev.reknit.runtime.config.Policies;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.config.Validity;
import dev.reknit.runtime.config.Values;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.internal.MaxAttempts;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.registry.Checks;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Validates the configuration that accompanies the woven classes, by checking their annotations again with the
 * configured values. It does not affect the woven code. Immutable.
 */
public final class Configured {
    // An attribute's value comes from the first of these: an override, which is a setting that applies even if the
    // attribute is written in the annotation; the written value; a configured default; and the annotation's own
    // default. "check" reports the problems of overrides and defaults, and "values" returns the valid ones.

    /** Nothing is configured. */
    public static final Configured NONE = new Configured(List.of());

    private static final String CONFIGURED_ANNOTATION = "Ldev/reknit/Configured;";

    private static final Policies POLICIES = Policies.of(Stream.concat(
                    Stream.of(PolicyAnnotation.values())
                            .filter(each -> each.tier() != PolicyAnnotation.Tier.STATE && each.isConfigurable())
                            .<Class<? extends Annotation>>map(PolicyAnnotation::annotation),
                    Stream.of(Probe.class))
            .toList());

    private final Map<String, Setting> settings = new LinkedHashMap<>();
    /** The settings that are valid in themselves, with their parsed keys. The others are in {@code problems}. */
    private final List<ConfiguredKey> keys = new ArrayList<>();

    private final List<Problem> problems = new ArrayList<>();

    private Configured(List<Setting> settings) {
        settings.forEach(each -> this.settings.put(each.key(), each));
        for (Setting each : this.settings.values()) {
            try {
                keys.add(new ConfiguredKey(each, Validity.check(each, POLICIES)));
            } catch (SettingException refused) {
                problems.add(problem(each.origin(), "", each.key(), refused));
            }
        }
    }

    /** Parses the given settings. */
    public static Configured of(List<Setting> settings) {
        return settings.isEmpty() ? NONE : new Configured(settings);
    }

    /**
     * Returns the problems that do not depend on the classes. Each has the setting's origin in place of a class name.
     */
    public List<Problem> problems() {
        return List.copyOf(problems);
    }

    /** Returns warnings for settings that name classes which cannot be found. */
    public List<Problem> unmatched(ClassIndex index) {
        List<Problem> found = new ArrayList<>();
        for (ConfiguredKey each : keys) {
            String name = each.key().type();
            if (!name.isEmpty() && index.find(name.replace('.', '/')).isEmpty()) {
                found.add(Problem.at(
                        each.setting().origin(),
                        Problem.Severity.WARNING,
                        each.setting().key() + ": there is no class " + name + nestedClassHint(name, index)));
            }
        }
        return found;
    }

    /** Suggests the binary name if a nested class was written with a dot, as in source code; otherwise returns "". */
    private static String nestedClassHint(String name, ClassIndex index) {
        String nested = name.replace('.', '/');
        for (int slash = nested.lastIndexOf('/'); slash > 0; slash = nested.lastIndexOf('/', slash - 1)) {
            nested = nested.substring(0, slash) + '$' + nested.substring(slash + 1);
            if (index.find(nested).isPresent()) {
                return "; was " + nested.replace('/', '.') + " meant?";
            }
        }
        return "";
    }

    /** Returns the problems of a class that depend on the configuration. */
    List<Problem> check(ClassPlan plan, ClassIndex index) {
        List<Problem> found = new ArrayList<>(UnusedKeys.warnings(plan, this, index));
        if (settings.isEmpty()) {
            return found;
        }
        for (ConfiguredKey each : keys) {
            if (each.key().type().equals(plan.type().binaryName())) {
                each.check(plan, found);
            }
        }
        for (MethodPlan each : plan.methods()) {
            for (Applied applied : each.applied()) {
                if (applied.guard().tier() != PolicyAnnotation.Tier.STATE) {
                    checkPolicy(plan.type(), each.method(), applied, index, found);
                }
            }
            found.addAll(unreachablePolicies(plan.type(), each, index));
        }
        return found;
    }

    /** Returns whether a key declares the idempotency of a method or pool, or of its whole class. */
    boolean declaresIdempotency(ClassModel type, String member) {
        return sets("Idempotent", type, member);
    }

    /** Returns whether a key sets the {@code value} of an annotation for a method or pool, or for its whole class. */
    boolean sets(String annotation, ClassModel type, String member) {
        for (ConfiguredKey each : keys) {
            if (each.key().policy().equals(annotation)
                    && each.key().attribute().equals("value")
                    && (each.key().type().isEmpty() || each.key().type().equals(type.binaryName()))
                    && (each.key().method().isEmpty() || each.key().method().equals(member))) {
                return true;
            }
        }
        return false;
    }

    /** A configured value and its origin. */
    public record Value(Object value, String origin) {}

    /**
     * Warns of policies that the configuration makes unreachable, but that are reachable with the annotation's values.
     */
    private List<Problem> unreachablePolicies(ClassModel type, MethodPlan plan, ClassIndex index) {
        List<Applied> asConfigured = new ArrayList<>();
        Map<String, Setting> applicable = new LinkedHashMap<>();
        for (Applied each : plan.applied()) {
            Map<String, Object> changes = new LinkedHashMap<>();
            values(type, plan.method(), each, index).forEach((name, value) -> changes.put(name, value.value()));
            overrideSettings(type, plan.method(), each)
                    .forEach((name, setting) -> applicable.put(setting.key(), setting));
            defaults(type, plan.method(), each, index)
                    .settings()
                    .forEach((name, setting) -> applicable.put(setting.key(), setting));
            asConfigured.add(changes.isEmpty() ? each : each.with(each.values().with(changes)));
        }
        if (applicable.isEmpty()) {
            return List.of();
        }
        List<Problem> found = new ArrayList<>(Unreached.warnings(type, plan.method(), asConfigured, index));
        found.removeAll(Unreached.warnings(type, plan.method(), plan.applied(), index));
        found.replaceAll(each -> withOrigin(each, applicable));
        return found;
    }

    /**
     * Returns the configured values of a method's policy, by attribute. Invalid values are reported in the plan
     * instead.
     */
    public Map<String, Value> values(ClassModel type, MethodModel method, Applied applied, ClassIndex index) {
        if (settings.isEmpty() || applied.guard().tier() == PolicyAnnotation.Tier.STATE) {
            return Map.of();
        }
        Map<String, Setting> applicable = overrideSettings(type, method, applied);
        Map<String, Value> values = new LinkedHashMap<>();
        // Ignore invalid settings here, because check() reports them.
        parseOverrides(applicable, applied.values(), index, (name, refused) -> {})
                .forEach((name, value) -> values.put(name, value(value, applicable.get(name))));
        Map<String, Object> overrides = new LinkedHashMap<>();
        values.forEach((name, value) -> overrides.put(name, value.value()));
        Defaults defaults = defaults(type, method, applied, index);
        try {
            parseDefaults(defaults, applied.values().with(overrides), index)
                    .forEach((name, value) ->
                            values.put(name, value(value, defaults.settings().get(name))));
        } catch (SettingException refused) {
            // Ignore the invalid values here, because check() reports them.
        }
        return values;
    }

    private static Value value(Object value, @Nullable Setting by) {
        return new Value(
                AnnotationValues.modelled(value), by == null ? "unit conversion" : by.origin() + " " + by.key());
    }

    /** Parses the overrides and defaults of a policy, and repeats the check of its annotation with those values. */
    private void checkPolicy(
            ClassModel type, MethodModel method, Applied applied, ClassIndex index, List<Problem> found) {
        Map<String, Setting> applicable = overrideSettings(type, method, applied);
        Map<String, Object> changes = parseOverrides(
                applicable,
                applied.values(),
                index,
                (name, refused) -> found.add(problem(
                        type.binaryName(), method.display(), applied.values().name() + "." + name, refused)));
        Defaults defaults = defaults(type, method, applied, index);
        applicable.putAll(defaults.settings());
        try {
            changes.putAll(parseDefaults(defaults, applied.values().with(changes), index));
        } catch (SettingException refused) {
            found.add(problem(
                    type.binaryName(), method.display(), applied.values().name(), refused));
        }
        if (!changes.isEmpty()) {
            Problems asConfigured = new Problems();
            AnnotationValues values = applied.values().with(changes);
            Checks.check(new Subject(type, method, null, values, index), asConfigured);
            for (Problem each : asConfigured.all()) {
                if (each.severity() == Problem.Severity.ERROR) {
                    found.add(withOrigin(each, applicable));
                }
            }
        }
    }

    /** Returns the configured defaults, which apply to attributes that are neither written nor overridden. */
    private Defaults defaults(ClassModel type, MethodModel method, Applied applied, ClassIndex index) {
        Map<String, Setting> overrides = overrideSettings(type, method, applied);
        return new Defaults(
                applied.values().type(),
                configurationName(type, method, index),
                name -> applied.values().isWritten(name) || overrides.containsKey(name),
                this::setting);
    }

    /** Returns the setting of a key, or of the {@code maxAttempts} key that may replace it; null if neither is set. */
    private @Nullable Setting setting(String key) {
        Setting found = settings.get(key);
        return found != null ? found : settings.get(MaxAttempts.insteadOf(key));
    }

    /** Returns the name of a method's configuration; empty for none. */
    private String configurationName(ClassModel type, MethodModel method, ClassIndex index) {
        Optional<Declarations.Found> found = new Declarations(type, index).find(method, CONFIGURED_ANNOTATION);
        // A setting takes precedence over @Configured, but a key of the class does not replace a method's annotation.
        for (String key : target(type, method)
                .configurations(found.isPresent() && found.get().on() != null)) {
            Setting setting = settings.get(key);
            if (setting != null) {
                return setting.value().strip();
            }
        }
        return found.map(Declarations.Found::annotation)
                .or(() -> index.annotation(type, CONFIGURED_ANNOTATION).map(ClassIndex.OnClass::annotation))
                .map(each -> String.valueOf(each.values().get("value")).strip())
                .orElse("");
    }

    private static Map<String, Object> parseDefaults(Defaults defaults, AnnotationValues values, ClassIndex index) {
        return defaults.values(
                values::number,
                unit -> ChronoUnit.valueOf(values.constant(unit)),
                (name, bound) -> findSubclass(name, bound, index));
    }

    private static Target target(ClassModel type, MethodModel method) {
        return new Target(List.of(type.binaryName()), method.name(), ConfiguredKey.parameters(method));
    }

    /** Returns the settings that override the attributes of a method's policy, by attribute name. */
    private Map<String, Setting> overrideSettings(ClassModel type, MethodModel method, Applied applied) {
        Target target = target(type, method);
        boolean onClass = applied.source() == Applied.Source.CLASS;
        Map<String, Setting> applicable = new LinkedHashMap<>();
        for (Method each : applied.values().type().getDeclaredMethods()) {
            for (String key : target.keys(applied.values().name(), each.getName(), onClass)) {
                Setting setting = setting(key);
                if (setting != null) {
                    applicable.put(each.getName(), setting);
                    break;
                }
            }
        }
        return applicable;
    }

    private static Map<String, Object> parseOverrides(
            Map<String, Setting> applicable,
            AnnotationValues written,
            ClassIndex index,
            BiConsumer<String, SettingException> refused) {
        return Values.parseAll(
                written.type(),
                applicable,
                written::number,
                unit -> ChronoUnit.valueOf(written.constant(unit)),
                (name, bound) -> findSubclass(name, bound, index),
                refused);
    }

    private static Type findSubclass(String name, Class<?> bound, ClassIndex index) {
        String internal = name.replace('.', '/');
        if (index.find(internal).isEmpty()) {
            throw new IllegalArgumentException("there is no class " + name + "; allowed: binary names of subclasses of "
                    + bound.getName() + ", such as com.acme.Foo$Inner");
        }
        if (!index.isSubtype(internal, Type.getInternalName(bound)).orElse(true)) {
            throw new IllegalArgumentException(name + " is not a " + bound.getName() + "; allowed: subclasses of that");
        }
        return Type.getObjectType(internal);
    }

    private static Problem problem(String className, String member, String attribute, SettingException refused) {
        return new Problem(
                refused.isDoubtful() ? Problem.Severity.WARNING : Problem.Severity.ERROR,
                className,
                member,
                attribute,
                null,
                null,
                String.valueOf(refused.getMessage()),
                refused.isDoubtful() ? WeaveCode.ATTRIBUTE_VALUE_AMBIGUOUS : null);
    }

    /** Appends the setting of the problem's attribute to its message, or all settings if that attribute has none. */
    private static Problem withOrigin(Problem problem, Map<String, Setting> applicable) {
        Setting own =
                applicable.get(problem.attribute().substring(problem.attribute().indexOf('.') + 1));
        String origins = own != null
                ? own.toString()
                : applicable.values().stream().map(Setting::toString).collect(Collectors.joining(", "));
        return new Problem(
                problem.severity(),
                problem.className(),
                problem.member(),
                problem.attribute(),
                problem.found(),
                problem.allowed(),
                problem.message() + ", with " + origins,
                problem.code());
    }

    /** Returns the policy with a simple name, or null if there is none. */
    static @Nullable PolicyAnnotation guard(String policy) {
        for (PolicyAnnotation each : PolicyAnnotation.values()) {
            if (each.annotation().getSimpleName().equals(policy)) {
                return each;
            }
        }
        return null;
    }
}
