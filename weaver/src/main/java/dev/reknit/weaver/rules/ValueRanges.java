package dev.reknit.weaver.rules;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.registry.Checks;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.PolicyAnnotation;
import java.lang.reflect.Method;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Validates a rule's attribute values before any method is known, by checking them on a dummy method that permits
 * everything. Attributes that name members (fallback methods, alternates) are checked later, with the class.
 */
final class ValueRanges {
    private static final MethodModel ANY_METHOD = new MethodModel(
            Opcodes.ACC_PUBLIC,
            "any",
            "()Ljava/lang/Object;",
            null,
            List.of("java/lang/Exception"),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of());
    private static final ClassModel ANY_CLASS = new ClassModel(
            Opcodes.V17,
            Opcodes.ACC_PUBLIC,
            Opcodes.ACC_PUBLIC,
            "Any",
            null,
            "java/lang/Object",
            List.of(),
            List.of(),
            List.of(),
            List.of(ANY_METHOD),
            List.of(),
            ClassModel.Nest.ALONE,
            List.of(),
            false,
            List.of());

    private ValueRanges() {}

    static void check(AnnotationModel policy) {
        for (PolicyAnnotation each : PolicyAnnotation.values()) {
            if (each.descriptor().equals(policy.descriptor()) && isAboutValuesAlone(each)) {
                check(new AnnotationValues(each.annotation(), policy));
            }
        }
    }

    private static boolean isAboutValuesAlone(PolicyAnnotation guard) {
        return guard != PolicyAnnotation.FALLBACK && guard != PolicyAnnotation.REDUNDANT;
    }

    /**
     * Returns whether a problem occurs regardless of which method the rule selects. That does not hold for a problem
     * with a string attribute, because strings name members or keys, nor for a problem with an attribute that this rule
     * omits, because it may be set elsewhere.
     */
    private static boolean isAboutValuesAlone(AnnotationValues values, Problem problem) {
        String attribute = problem.attribute().substring(problem.attribute().indexOf('.') + 1);
        for (Method each : values.type().getDeclaredMethods()) {
            if (each.getName().equals(attribute) && values.isWritten(attribute)) {
                Class<?> type = each.getReturnType();
                return type.isPrimitive() || type == Class[].class;
            }
        }
        return false;
    }

    private static void check(AnnotationValues values) {
        Problems problems = new Problems();
        Checks.check(new AnnotationUse(ANY_CLASS, ANY_METHOD, null, values, new ClassIndex(name -> null)), problems);
        for (Problem each : problems.all()) {
            if (each.severity() == Problem.Severity.ERROR && isAboutValuesAlone(values, each)) {
                String found = each.found() == null ? "" : " = " + each.found();
                String allowed = each.allowed() == null ? "" : "; allowed: " + each.allowed();
                throw new RuleException(each.attribute() + found + ": " + each.message() + allowed);
            }
        }
    }
}
