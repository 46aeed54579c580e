package dev.reknit.weaver.select;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.MethodModel;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An annotation that takes effect on a member.
 *
 * @param source where it is declared
 * @param inheritedFrom the origin of an inherited or composed annotation: the binary name of the supertype, the method
 *     that declares it if any, and {@code @} plus the name of the composed annotation if any; otherwise null
 * @param rule the location of the rule that added it; null if it is not from a rule
 * @param fromRules the location of the rule that set each attribute, for the values that come from rules
 */
public record Applied(
        PolicyAnnotation guard,
        AnnotationValues values,
        Source source,
        @Nullable String inheritedFrom,
        @Nullable String rule,
        Map<String, String> fromRules) {
    /** Where an annotation is declared. */
    public enum Source {
        /** On the method. */
        METHOD,
        /** On the class, or on a superclass. */
        CLASS,
        /** On the field. */
        FIELD,
        /** In a rule. */
        RULE
    }

    /** Makes a defensive copy of the map. */
    public Applied {
        fromRules = Map.copyOf(fromRules);
    }

    /** Returns whether the annotation is on a class or interface, and not on a method that the member implements. */
    boolean isOfType() {
        return source == Source.CLASS && (inheritedFrom == null || inheritedFrom.indexOf('(') < 0);
    }

    /** Returns whether this is {@code @Idempotent(false)}. A value of the wrong type counts, so that it is reported. */
    boolean forbidsRepeats() {
        return guard == PolicyAnnotation.IDEMPOTENT
                && !Boolean.TRUE.equals(values.written().values().getOrDefault("value", true));
    }

    /** Creates an instance to which no rule contributes. */
    static Applied plain(
            PolicyAnnotation guard, AnnotationValues values, Source source, @Nullable String inheritedFrom) {
        return new Applied(guard, values, source, inheritedFrom, null, Map.of());
    }

    /** Returns a copy with different values. */
    Applied with(AnnotationValues others) {
        return new Applied(guard, others, source, inheritedFrom, rule, fromRules);
    }

    /** Whether the annotation is on the method itself after weaving. */
    public boolean isOn(MethodModel method) {
        return isFromRules() || method.annotation(guard.descriptor()).isPresent();
    }

    /**
     * Returns whether a rule contributed to the annotation, in which case the annotation must be written to the method.
     */
    public boolean isFromRules() {
        return rule != null || !fromRules.isEmpty();
    }

    /** Returns a problem of this policy so that it names the rule which added the policy, if a rule did. */
    Problem withRule(Problem problem) {
        return rule == null ? problem : problem.by(rule);
    }
}
