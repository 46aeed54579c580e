package dev.reknit.weaver;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.select.Applied;
import dev.reknit.weaver.select.ClassPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Detects classes that AspectJ has already woven with Reknit's aspect; weaving them again would guard each call twice.
 * They are recognized by the aspect's name in their constant pool. Their annotations are still checked.
 */
final class LeftToAspectJ {
    private static final String ASPECT = "dev/reknit/aspectj/ReknitAspect";

    private LeftToAspectJ() {}

    /** Whether AspectJ has woven a class. */
    static boolean isWovenByIt(byte[] classFile) {
        return new RawClassFile(classFile).hasTextBeginning(ASPECT);
    }

    /**
     * Returns the plan unchanged, or an empty plan with a warning if AspectJ has woven the class. For a durable class
     * the warning is an error, because AspectJ cannot save its objects.
     */
    static ClassPlan unless(byte[] classFile, ClassPlan plan) {
        if (plan.isEmpty() || !isWovenByIt(classFile)) {
            return plan;
        }
        Applied first = Stream.of(
                        Stream.ofNullable(plan.durable()),
                        plan.methods().stream().flatMap(each -> each.applied().stream()),
                        plan.fields().stream().map(ClassPlan.FieldPlan::applied))
                .flatMap(each -> each)
                .findFirst()
                .orElseThrow();
        List<Problem> problems = new ArrayList<>(plan.problems());
        problems.add(new Problem(
                plan.durable() == null ? Problem.Severity.WARNING : Problem.Severity.ERROR,
                plan.type().binaryName(),
                "",
                first.values().writtenName(),
                null,
                null,
                "left to AspectJ, whose aspect dev.reknit.aspectj.ReknitAspect is woven into the class"
                        + " already; use either it or Reknit's weaver",
                WeaveCode.ANNOTATION_LEFT_TO_ASPECTJ));
        return new ClassPlan(plan.type(), List.of(), List.of(), problems, plan.rules());
    }
}
