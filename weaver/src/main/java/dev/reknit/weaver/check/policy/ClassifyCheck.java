package dev.reknit.weaver.check.policy;

import dev.reknit.Classify;
import dev.reknit.runtime.Violation;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import net.bytebuddy.jar.asm.Type;

/** Validates uses of {@link Classify}. */
public final class ClassifyCheck implements Check {
    @Override
    public void check(AnnotationUse at, Problems problems) {
        if (at.field() != null && at.field().annotation(Marks.REDUNDANT).isEmpty()) {
            problems.error(at, "is on a field that is not @Redundant; put it on the guarded methods");
        }
        long cap = at.annotation().number("maxRetryAfter");
        if (cap < 0) {
            problems.error(at.declaration(), new Violation("maxRetryAfter", Long.toString(cap), "0 or more"));
        }
        Units.check(at.declaration(), problems, "maxRetryAfterUnit", List.of("maxRetryAfter"));
        for (Type each : at.annotation().types("value")) {
            ClassModel type = at.index().find(each.getInternalName()).orElse(null);
            String unusable = type == null ? null : FallbackHandlers.unusable(type);
            if (unusable != null) {
                problems.error(at.declaration(), "value", each, "a concrete class", unusable);
            }
        }
        checkPredicate(at, problems, "failIf");
        checkPredicate(at, problems, "retryIf");
    }

    private static void checkPredicate(AnnotationUse at, Problems problems, String attribute) {
        String name = at.annotation().text(attribute);
        if (name.isEmpty() || !at.hierarchy().isComplete()) {
            return;
        }
        boolean isStatic =
                at.field() != null ? at.field().isStatic() : at.guarded().isStatic();
        for (Hierarchy.Located each : at.hierarchy().methods(name)) {
            MethodModel method = each.method();
            if (method.parameters().length == 1
                    && method.result().equals(Type.BOOLEAN_TYPE)
                    && (!isStatic || method.isStatic())) {
                return;
            }
        }
        problems.error(
                at,
                attribute,
                name,
                null,
                "names no predicate; declare " + (isStatic ? "static " : "") + "boolean " + name
                        + "(exception or result)");
    }
}
