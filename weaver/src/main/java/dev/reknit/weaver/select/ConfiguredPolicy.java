package dev.reknit.weaver.select;

import dev.reknit.runtime.config.Defaults;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.config.Values;
import dev.reknit.runtime.internal.MaxAttempts;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.registry.Checks;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.Configured.Value;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * One policy of one method, with the settings that apply to it. An attribute's value comes from the first of these:
 *
 * <ol>
 *   <li>an <i>override</i>, which is a setting that applies even if the attribute is written in the annotation;
 *   <li>the value written in the annotation;
 *   <li>a configured <i>default</i>, which may belong to the method's named configuration;
 *   <li>the annotation's own default.
 * </ol>
 *
 * @param settings all settings, by key
 */
record ConfiguredPolicy(
        Map<String, Setting> settings, ClassModel type, MethodModel method, Applied applied, ClassIndex index) {
    private static final String CONFIGURED_ANNOTATION = "Ldev/reknit/Configured;";

    /**
     * Returns the configured values by attribute. Invalid settings are ignored, because {@link #check} reports them.
     */
    Map<String, Value> validValues() {
        Map<String, Setting> overrides = overrides();
        Map<String, Value> values = new LinkedHashMap<>();
        putWithOrigins(parseOverrides(overrides, (name, refused) -> {}), overrides, values);
        // The defaults are parsed against the annotation as the overrides have changed it.
        Map<String, Object> overridden = new LinkedHashMap<>();
        values.forEach((name, value) -> overridden.put(name, value.value()));
        Defaults defaults = defaults();
        try {
            putWithOrigins(parseDefaults(defaults, applied.values().with(overridden)), defaults.settings(), values);
        } catch (SettingException refused) {
            // Only the overrides are returned.
        }
        return values;
    }

    /** A parsed value has no setting of its own if it only results from converting a duration to another unit. */
    private static void putWithOrigins(
            Map<String, Object> parsed, Map<String, Setting> byAttribute, Map<String, Value> into) {
        parsed.forEach((name, value) -> {
            Setting by = byAttribute.get(name);
            String origin = by == null ? "unit conversion" : by.origin() + " " + by.key();
            into.put(name, new Value(AnnotationValues.modelled(value), origin));
        });
    }

    /** Reports the settings that cannot be parsed, and the errors of the annotation with the configured values. */
    void check(List<Problem> found) {
        String policy = applied.values().name();
        Map<String, Setting> applicable = overrides();
        Map<String, Object> changes =
                parseOverrides(applicable, (name, refused) -> found.add(problem(policy + "." + name, refused)));
        Defaults defaults = defaults();
        applicable.putAll(defaults.settings());
        try {
            changes.putAll(parseDefaults(defaults, applied.values().with(changes)));
        } catch (SettingException refused) {
            found.add(problem(policy, refused));
        }
        if (changes.isEmpty()) {
            return;
        }
        Problems asConfigured = new Problems();
        Checks.check(new AnnotationUse(type, method, null, applied.values().with(changes), index), asConfigured);
        for (Problem each : asConfigured.all()) {
            if (each.severity() == Problem.Severity.ERROR) {
                found.add(Configured.withOrigin(each, applicable));
            }
        }
    }

    private Problem problem(String attribute, SettingException refused) {
        return Configured.problem(type.binaryName(), method.display(), attribute, refused);
    }

    // ---- finding the settings

    /** Returns the settings that override attributes, by attribute name. The first key that is set counts. */
    Map<String, Setting> overrides() {
        Target target = target();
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

    /** Returns the configured defaults, which apply to attributes that are neither written nor overridden. */
    Defaults defaults() {
        Map<String, Setting> overrides = overrides();
        return new Defaults(
                applied.values().type(),
                configurationName(),
                name -> applied.values().isWritten(name) || overrides.containsKey(name),
                this::setting);
    }

    /** Returns the name of the method's configuration; empty for none. */
    private String configurationName() {
        Optional<Declarations.Found> found = new Declarations(type, index).find(method, CONFIGURED_ANNOTATION);
        boolean isOnMethod = found.isPresent() && found.get().on() != null;
        // A setting takes precedence over @Configured, but a key of the class does not replace a method's annotation.
        for (String key : target().configurations(isOnMethod)) {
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

    private Target target() {
        return new Target(List.of(type.binaryName()), method.name(), ConfiguredKey.parameters(method));
    }

    /** Returns the setting of a key, or of the {@code maxAttempts} key that may replace it; null if neither is set. */
    private @Nullable Setting setting(String key) {
        Setting found = settings.get(key);
        return found != null ? found : settings.get(MaxAttempts.insteadOf(key));
    }

    // ---- parsing their values

    private Map<String, Object> parseOverrides(
            Map<String, Setting> overrides, BiConsumer<String, SettingException> refused) {
        AnnotationValues written = applied.values();
        return Values.parseAll(
                written.type(),
                overrides,
                written::number,
                unit -> ChronoUnit.valueOf(written.constant(unit)),
                this::findSubclass,
                refused);
    }

    private Map<String, Object> parseDefaults(Defaults defaults, AnnotationValues values) {
        return defaults.values(values::number, unit -> ChronoUnit.valueOf(values.constant(unit)), this::findSubclass);
    }

    private Type findSubclass(String name, Class<?> bound) {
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
}
