package dev.reknit.weaver.check.workflow;

import dev.reknit.Idempotent;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.state.StateWalk;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.WorkflowMethods;
import java.util.Comparator;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Type;

/** Checks {@link dev.reknit.Step}. */
public final class StepCheck implements Check {

    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        MethodModel method = annotationUse.guarded();
        checkResult(annotationUse, problems);
        checkDurableCalls(annotationUse, problems);
        String undo = annotationUse.annotation().text("undo");
        RecordedMethods recorded = new RecordedMethods(annotationUse.type(), annotationUse.index());
        if (undo.isEmpty() || recorded.inheritsUndo(method, undo)) {
            return;
        }
        MethodModel found = annotationUse.type().methods().stream()
                .filter(each -> WorkflowMethods.undoes(each, method))
                .max(Comparator.comparingInt(each -> Type.getArgumentCount(each.descriptor())))
                .orElse(null);
        if (found == null) {
            problems.error(
                    annotationUse,
                    "undo",
                    undo,
                    "a method of this class with the step's parameters, and then an Optional of its result or a boolean",
                    "names no matching method");
        } else if (!recorded.isAtomic(method) && !takesOutcome(found, method)) {
            String parameter = method.descriptor().endsWith(")V")
                    ? "boolean, which is then false"
                    : "Optional, which then lacks the result";
            problems.error(
                    annotationUse,
                    "is also undone after it has failed, because a timeout may hide a success, and " + undo
                            + " cannot tell; give " + undo + " a last parameter " + parameter);
        }
    }

    /** Rejects a plain step or undo method that reaches a journaled or atomic method, which a crash would repeat. */
    private static void checkDurableCalls(AnnotationUse step, Problems problems) {
        Declarations declarations = new Declarations(step.type(), step.index());
        if (step.type().isWoven()
                || isAtomic(step)
                || declarations
                        .find(step.guarded(), Type.getDescriptor(Idempotent.class))
                        .isPresent()) {
            return;
        }
        WorkflowCalls calls = new WorkflowCalls(step);
        Predicate<AnnotationUse> isPlainCall = each -> !RecordedMethods.isWorkflow(each.guarded());
        calls.reachDirectly(calls.of(step), isPlainCall.and(calls::isOfApplication)).stream()
                .flatMap(each -> calls.target(each.use).stream())
                .filter(isPlainCall.and(StepCheck::isAtomic))
                .findFirst()
                .ifPresent(each -> problems.error(
                        step,
                        "calls " + each.guarded().name() + ", which a crash would repeat; annotate "
                                + step.guarded().name()
                                + " with @Atomic, so that the call commits with its record, or with"
                                + " @Idempotent if a repetition is harmless"));
    }

    private static boolean isAtomic(AnnotationUse method) {
        return new RecordedMethods(method.type(), method.index()).isAtomic(method.guarded());
    }

    /** The {@code Optional} of a step without a result is always empty. */
    private static boolean takesOutcome(MethodModel undo, MethodModel step) {
        return Type.getArgumentCount(undo.descriptor()) > Type.getArgumentCount(step.descriptor())
                && (undo.descriptor().contains("Z)") || !step.descriptor().endsWith(")V"));
    }

    /** Rejects a result that cannot be recorded. */
    static void checkResult(AnnotationUse annotationUse, Problems problems) {
        MethodModel method = annotationUse.guarded();
        if (method.isAsynchronous() || method.isSuspend() || DeferredWork.isGuarded(method, annotationUse.index())) {
            problems.error(annotationUse, "cannot record an asynchronous result; return the value itself");
        } else if (new RecordedMethods(annotationUse.type(), annotationUse.index()).recordsResult(method)) {
            checkValue(annotationUse, "the result", Signatures.result(method), problems);
        }
    }

    static void checkValue(AnnotationUse annotationUse, String path, TypeUse type, Problems problems) {
        StateWalk.recorded(annotationUse.types(), path, type).forEach(each -> each.report(annotationUse, problems));
    }
}
