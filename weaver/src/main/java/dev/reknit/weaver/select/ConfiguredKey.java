package dev.reknit.weaver.select;

import dev.reknit.runtime.config.Key;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.Spelling;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Type;

/** A setting whose key names a class that is woven. */
record ConfiguredKey(Setting setting, Key key) {
    private static final String GUARD = "Ldev/reknit/runtime/Guard;";

    /** Validates the key against the class, and adds any problems. */
    void check(ClassPlan plan, List<Problem> found) {
        ClassModel type = plan.type();
        if (key.mayNamePool()
                && type.field(key.method())
                        .flatMap(each -> each.annotation(PolicyAnnotation.REDUNDANT.descriptor()))
                        .isPresent()) {
            return; // The key names a @Redundant field, not a method.
        }
        List<MethodModel> named = type.methods().stream()
                .filter(each -> key.method().isEmpty() || each.name().equals(key.method()))
                .toList();
        List<MethodModel> matching = named.stream()
                .filter(each -> key.parameters().isEmpty() || parameters(each).equals(key.parameters()))
                .toList();
        if (named.isEmpty()) {
            // The key may name a method inherited from a class that is not available, or a Guard.
            if ("java/lang/Object".equals(type.superName()) && !hasGuards(type)) {
                found.add(problem(type, "there is no method " + key.method() + spellingSuggestion(type)));
            }
        } else if (matching.isEmpty()) {
            found.add(problem(
                    type,
                    "there is no method " + key.method() + key.parameters() + "; there is: "
                            + named.stream()
                                    .map(each -> each.name() + parameters(each))
                                    .collect(Collectors.joining(" "))));
        } else if (!key.policy().isEmpty() && !mayHavePolicy(plan, matching)) {
            found.add(problem(
                    type,
                    key.method().isEmpty()
                            ? "there is no @" + key.policy()
                                    + " on the class; name the method in the key, since method annotations are"
                                    + " configured individually"
                            : "there is no @" + key.policy() + " on " + key.method()
                                    + "; annotate it, or remove the key"));
        }
    }

    /** Whether the class has {@code Guard} fields, whose names are known only at run time. */
    private static boolean hasGuards(ClassModel type) {
        return type.fields().stream().anyMatch(each -> each.descriptor().equals(GUARD));
    }

    /**
     * Returns whether the policy may be declared on the class or method that the key names. A class may inherit the
     * policy, and a class-level {@code enabled} key also applies to method annotations.
     */
    private boolean mayHavePolicy(ClassPlan plan, List<MethodModel> methods) {
        PolicyAnnotation policy = Configured.guard(key.policy());
        if (policy == null || policy.tier() == PolicyAnnotation.Tier.QUALIFIER) {
            return true; // Only keys of policies are checked here. A qualifier can be configured without an annotation.
        }
        boolean isOnClassOrInherited =
                plan.type().annotation(policy.descriptor()).isPresent()
                        || !"java/lang/Object".equals(plan.type().superName());
        if (isOnClassOrInherited) {
            return true;
        }
        boolean ofClassAlone = key.method().isEmpty() && !key.attribute().equals(Key.ENABLED);
        boolean isPlanned = plan.methods().stream()
                .filter(each -> methods.contains(each.method()))
                .flatMap(each -> each.applied().stream())
                .anyMatch(each -> each.guard() == policy && (!ofClassAlone || each.source() == Applied.Source.CLASS));
        // The plan omits some annotated methods, such as those with errors.
        return isPlanned
                || (!ofClassAlone
                        && methods.stream()
                                .anyMatch(each ->
                                        each.annotation(policy.descriptor()).isPresent()));
    }

    private String spellingSuggestion(ClassModel type) {
        Stream<String> known = type.methods().stream().map(MethodModel::name);
        return Spelling.nearest(key.method(), known)
                .map(each -> ", was " + each + " meant?")
                .orElse("");
    }

    private Problem problem(ClassModel type, String reason) {
        return new Problem(
                Problem.Severity.ERROR,
                type.binaryName(),
                key.method(),
                key.policy().isEmpty() ? key.attribute() : key.policy() + "." + key.attribute(),
                null,
                null,
                setting + ": " + reason);
    }

    /** Formats the parameter list as it appears in configuration keys. */
    static String parameters(MethodModel method) {
        return Stream.of(method.parameters()).map(Type::getClassName).collect(Collectors.joining(",", "(", ")"));
    }
}
