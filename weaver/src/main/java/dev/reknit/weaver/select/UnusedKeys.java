package dev.reknit.weaver.select;

import dev.reknit.Key;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Finds {@link Key} parameters that no policy of their method uses. Calls with different keys would share a limit, so
 * that is an error, unless settings that the weaver cannot see may supply the scope. The set-up of the policies then
 * decides.
 */
final class UnusedKeys {
    private static final Set<PolicyAnnotation> SCOPED = Set.of(
            PolicyAnnotation.CIRCUIT_BREAKER,
            PolicyAnnotation.RATE_LIMIT,
            PolicyAnnotation.BULKHEAD,
            PolicyAnnotation.LOCKED);

    private static final String UNUSED = "is used by no policy, so calls with different keys share their limits and"
            + " locks; write scope = KEY in @RateLimit, @Bulkhead, @CircuitBreaker or @Locked, or remove @Key";

    private UnusedKeys() {}

    static List<Problem> problems(ClassPlan plan, Configured configured, ClassIndex index) {
        Problems problems = new Problems();
        ClassModel type = plan.type();
        for (MethodModel method : type.methods()) {
            if (!method.keys().isEmpty()
                    && !method.isInitializer()
                    && !method.has(Opcodes.ACC_SYNTHETIC)
                    && !method.has(Opcodes.ACC_ABSTRACT)
                    && isUnused(plan, method, configured, index)) {
                AnnotationValues key = new AnnotationValues(Key.class, new AnnotationModel(Marks.KEY, Map.of()));
                AnnotationUse annotationUse = new AnnotationUse(type, method, null, key, index);
                // Spring has settings of its own. Without a limit or lock, a custom policy may use the key.
                if (configured == Configured.UNKNOWN
                        || annotationUse.hasStarter()
                        || scoped(plan, method).isEmpty()) {
                    problems.warning(WeaveCode.ATTRIBUTE_INEFFECTIVE, annotationUse, UNUSED);
                } else {
                    problems.error(annotationUse, UNUSED);
                }
            }
        }
        return problems.all();
    }

    private static List<Applied> scoped(ClassPlan plan, MethodModel method) {
        return plan.methods().stream()
                .filter(each -> each.method() == method)
                .flatMap(each -> each.applied().stream())
                .filter(each -> SCOPED.contains(each.guard()))
                .toList();
    }

    private static boolean isUnused(ClassPlan plan, MethodModel method, Configured configured, ClassIndex index) {
        ClassModel type = plan.type();
        List<Applied> scoped = scoped(plan, method);
        if (method.annotation(PolicyAnnotation.WORKFLOW.descriptor()).isPresent()) {
            return false;
        }
        if (scoped.isEmpty()) {
            // A pool routes calls by the key of an interface method, and implementations may repeat that @Key
            // annotation.
            boolean mayBePooled = type.isInterface() || !type.interfaces().isEmpty();
            return !mayBePooled
                    && plan.problems().stream().noneMatch(each -> each.severity() == Problem.Severity.ERROR);
        }
        return scoped.stream()
                .noneMatch(each -> each.values().constant("scope").equals("KEY")
                        || configured.values(type, method, each, index).containsKey("scope"));
    }
}
