package dev.reknit.weaver.select;

import dev.reknit.Probe;
import dev.reknit.runtime.config.Policies;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.SettingValidation;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the configuration that accompanies the woven classes, by checking their annotations again with the
 * configured values. It does not affect the woven code. This class parses the keys of the settings, and
 * {@link ConfiguredPolicy} applies them to one policy of one method. Immutable.
 */
public final class Configured {
    /** Nothing is configured. */
    public static final Configured NONE = new Configured(List.of());

    /** The settings are not known, as under the agent. */
    public static final Configured UNKNOWN = new Configured(List.of());

    private static final Policies POLICIES = Policies.of(Stream.concat(
                    Stream.of(PolicyAnnotation.values())
                            .filter(each -> each.tier() != PolicyAnnotation.Tier.STATE && each.isConfigurable())
                            .<Class<? extends Annotation>>map(PolicyAnnotation::annotation),
                    Stream.of(Probe.class))
            .toList());

    /** All settings, by key. */
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    /** The settings that are valid in themselves, with their parsed keys. The others are in {@code problems}. */
    private final List<ConfiguredKey> keys = new ArrayList<>();

    private final List<Problem> problems = new ArrayList<>();

    /** A configured value and its origin. */
    public record Value(Object value, String origin) {}

    private Configured(List<Setting> settings) {
        settings.forEach(each -> this.settings.put(each.key(), each));
        for (Setting each : this.settings.values()) {
            try {
                keys.add(new ConfiguredKey(each, SettingValidation.check(each, POLICIES)));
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

    /** Returns warnings for the names of ephemerals and constants that match nothing, once for each index. */
    public static List<Problem> unmatchedEphemerals(ClassIndex index) {
        return Stream.concat(
                        unmatched(index.ephemerals().takeUnmatched(), WeaveCode.EPHEMERAL_UNMATCHED),
                        unmatched(index.constants().takeUnmatched(), WeaveCode.CONSTANT_UNMATCHED))
                .toList();
    }

    private static Stream<Problem> unmatched(List<String> messages, WeaveCode code) {
        return messages.stream()
                .map(each -> new Problem(Problem.Severity.WARNING, SourceProbe.FILE, "", "", null, null, each, code));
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
        List<Problem> found = new ArrayList<>(UnusedKeys.problems(plan, this, index));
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
                    new ConfiguredPolicy(settings, plan.type(), each.method(), applied, index).check(found);
                }
            }
            found.addAll(unreachablePolicies(plan.type(), each, index));
        }
        return found;
    }

    /**
     * Warns of policies that the configuration makes unreachable, but that are reachable with the annotation's values.
     */
    private List<Problem> unreachablePolicies(ClassModel type, MethodPlan plan, ClassIndex index) {
        List<Applied> asConfigured = new ArrayList<>();
        Map<String, Setting> applicable = new LinkedHashMap<>();
        for (Applied each : plan.applied()) {
            Map<String, Object> changes = new LinkedHashMap<>();
            values(type, plan.method(), each, index).forEach((name, value) -> changes.put(name, value.value()));
            ConfiguredPolicy policy = new ConfiguredPolicy(settings, type, plan.method(), each, index);
            policy.overrides().forEach((name, setting) -> applicable.put(setting.key(), setting));
            policy.defaults().settings().forEach((name, setting) -> applicable.put(setting.key(), setting));
            asConfigured.add(changes.isEmpty() ? each : each.with(each.values().with(changes)));
        }
        if (applicable.isEmpty()) {
            return List.of();
        }
        List<Problem> found = new ArrayList<>(UnreachablePolicies.warnings(type, plan.method(), asConfigured, index));
        found.removeAll(UnreachablePolicies.warnings(type, plan.method(), plan.applied(), index));
        found.replaceAll(each -> withOrigin(each, applicable));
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

    /**
     * Returns the configured values of a method's policy, by attribute. Invalid values are reported in the plan
     * instead.
     */
    public Map<String, Value> values(ClassModel type, MethodModel method, Applied applied, ClassIndex index) {
        if (settings.isEmpty() || applied.guard().tier() == PolicyAnnotation.Tier.STATE) {
            return Map.of();
        }
        return new ConfiguredPolicy(settings, type, method, applied, index).validValues();
    }

    /** Converts an invalid setting to an error, or a doubtful one to a warning. */
    static Problem problem(String className, String member, String attribute, SettingException refused) {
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
    static Problem withOrigin(Problem problem, Map<String, Setting> applicable) {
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
