package dev.reknit.weaver.report;

import dev.reknit.runtime.state.fields.FieldRole;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.AnnotationValues;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The weave report of one class. Immutable.
 *
 * @param className its binary name
 * @param guards each guarded member with its plan
 * @param problems the errors and warnings, without the duplicates that arise from checking a class annotation for each
 *     method
 * @param rules the locations of the rules that selected a method
 * @param state the fields of its objects that checkpointed calls restore, and how; empty if none do
 * @param durable the durability settings; null if the class is not durable
 * @param declared the abstract methods of an interface, whose policies apply to its implementations
 * @param roles the instance fields that {@code state} omits, and the fields of the unwoven classes in the state
 */
public record ClassReport(
        String className,
        List<Guarded> guards,
        List<Problem> problems,
        Set<String> rules,
        List<StateField> state,
        @Nullable DurableObjects durable,
        List<Guarded> declared,
        List<Role> roles) {

    /** The role of a field. The name of another class's field begins with the name of that class. */
    public record Role(String field, FieldRole role) {}

    /** Creates a report without roles. */
    public ClassReport(
            String className,
            List<Guarded> guards,
            List<Problem> problems,
            Set<String> rules,
            List<StateField> state,
            @Nullable DurableObjects durable,
            List<Guarded> declared) {
        this(className, guards, problems, rules, state, durable, declared, List.of());
    }

    /** Returns a copy with different roles. */
    public ClassReport withRoles(List<Role> others) {
        return new ClassReport(className, guards, problems, rules, state, durable, declared, others);
    }

    /** Creates the report of a class without abstract guarded methods. */
    public ClassReport(
            String className,
            List<Guarded> guards,
            List<Problem> problems,
            Set<String> rules,
            List<StateField> state,
            @Nullable DurableObjects durable) {
        this(className, guards, problems, rules, state, durable, List.of());
    }

    /** Creates the report of a class without rules or state. */
    public ClassReport(String className, List<Guarded> guards, List<Problem> problems) {
        this(className, guards, problems, Set.of(), List.of(), null);
    }

    /** Returns a copy with different problems. */
    public ClassReport withProblems(List<Problem> others) {
        return new ClassReport(className, guards, others, rules, state, durable, declared, roles);
    }

    /** Makes defensive copies of the collections. */
    public ClassReport {
        rules = Set.copyOf(rules);
        guards = List.copyOf(guards);
        declared = List.copyOf(declared);
        problems = List.copyOf(new LinkedHashSet<>(problems));
        state = List.copyOf(state);
        roles = List.copyOf(roles);
    }

    /** Whether there is nothing to report. */
    boolean isEmpty() {
        return guards.isEmpty()
                && declared.isEmpty()
                && problems.isEmpty()
                && state.isEmpty()
                && roles.isEmpty()
                && durable == null;
    }

    /**
     * A guarded method or field.
     *
     * @param member the name used in messages: {@code fetch(String)} for a method, or the plain name for a field
     * @param plan the member's policies, outermost first
     */
    public record Guarded(String member, List<PolicyInPlan> plan) {
        /** Returns whether the member is a method rather than a field. */
        boolean isMethod() {
            return member.endsWith(")");
        }
    }

    /**
     * A policy of a plan.
     *
     * @param name the annotation
     * @param attributes the explicit attributes in source order, followed by those that only the configuration sets
     * @param source where it is declared: {@code method}, {@code class}, {@code field} or {@code rule}
     * @param inheritedFrom the origin of an inherited or composed policy: the binary name of the supertype, the method
     *     that declares it if any, and {@code @} plus the name of the composed annotation if any; otherwise null
     * @param rule the location of the rule; null if no rule added the policy
     */
    public record PolicyInPlan(
            String name,
            List<Attribute> attributes,
            String source,
            @Nullable String inheritedFrom,
            @Nullable String rule) {
        /**
         * The policy of an annotation.
         *
         * @param origins the origin of each attribute value that was set somewhere other than in the policy's
         *     declaration
         */
        public static PolicyInPlan of(
                AnnotationValues annotation,
                String source,
                @Nullable String inheritedFrom,
                @Nullable String rule,
                Map<String, String> origins) {
            List<Attribute> attributes = new ArrayList<>();
            for (String each : annotation.written().values().keySet()) {
                attributes.add(
                        new Attribute(each, annotation.value(each), annotation.isDefault(each), origins.get(each)));
            }
            return new PolicyInPlan(annotation.name(), attributes, source, inheritedFrom, rule);
        }
    }

    /**
     * An attribute that was set explicitly.
     *
     * @param value the value, in the form that {@link dev.reknit.weaver.model.AnnotationModel#values()} uses
     * @param isDefault whether the value equals the attribute's default
     * @param origin the rule ({@code reknit.rules:3}) or the setting ({@code reknit.properties:7 KEY}) that set the
     *     value; null if the policy's declaration set it
     */
    public record Attribute(
            String name,
            Object value,
            boolean isDefault,
            @Nullable String origin) {}
}
