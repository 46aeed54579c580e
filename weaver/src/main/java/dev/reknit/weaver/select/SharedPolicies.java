package dev.reknit.weaver.select;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects methods of a class that call each other and share a bulkhead or a rate limit. A bulkhead from
 * one class-level annotation is exempt, as a retry is in {@link NestedRetries}: the runtime applies it once.
 */
final class SharedPolicies {
    private SharedPolicies() {}

    /** Returns a warning for each method and policy whose state a called method shares. */
    static List<Problem> warnings(ClassModel type, List<MethodPlan> methods, ClassIndex index) {
        Problems problems = new Problems();
        for (MethodPlan outer : methods) {
            for (Applied outerPolicy : outer.applied()) {
                String consequence = consequence(outerPolicy.guard());
                List<MethodPlan> called = consequence.isEmpty() || !isShared(outerPolicy.values())
                        ? List.of()
                        : OwnCalls.nearest(type, outer.method(), sharing(outerPolicy, outer, methods));
                if (!called.isEmpty()) {
                    problems.warning(
                            new AnnotationUse(type, outer.method(), null, outerPolicy.values(), index),
                            "calls " + called.get(0).method().display() + ", " + consequence);
                }
            }
        }
        return problems.all();
    }

    private static String consequence(PolicyAnnotation policy) {
        return switch (policy) {
            case BULKHEAD ->
                "which shares its bulkhead: the inner call uses the permit of the outer one; annotate only one of them";
            case RATE_LIMIT ->
                "which shares its rate limit: one call takes permits twice, and can be rejected halfway; annotate only one of them";
            default -> "";
        };
    }

    private static boolean isShared(AnnotationValues values) {
        return !name(values).isEmpty() || values.constant("scope").equals("CLASS");
    }

    /** Returns the other methods that share the state of a policy, by name and descriptor. */
    private static Map<String, MethodPlan> sharing(Applied outerPolicy, MethodPlan outer, List<MethodPlan> methods) {
        Map<String, MethodPlan> found = new HashMap<>();
        for (MethodPlan each : methods) {
            Applied other = each.applied(outerPolicy.guard());
            if (each != outer
                    && other != null
                    && isShared(other.values())
                    && name(other.values()).equals(name(outerPolicy.values()))
                    && !isAppliedOnce(outerPolicy, other)) {
                found.put(OwnCalls.key(each.method()), each);
            }
        }
        return found;
    }

    private static boolean isAppliedOnce(Applied outer, Applied inner) {
        return outer.guard() != PolicyAnnotation.RATE_LIMIT
                && outer.source() == Applied.Source.CLASS
                && inner.source() == Applied.Source.CLASS
                && outer.values().equals(inner.values());
    }

    private static String name(AnnotationValues values) {
        return values.text("name").strip();
    }
}
