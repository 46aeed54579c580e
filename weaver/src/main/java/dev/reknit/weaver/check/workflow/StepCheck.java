package dev.reknit.weaver.check.workflow;

import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.state.StateWalk;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.WorkflowMethods;

/** Checks {@link dev.reknit.Step}. */
public final class StepCheck implements Check {

    @Override
    public void check(Subject subject, Problems problems) {
        MethodModel method = subject.guarded();
        checkResult(subject, problems);
        String undo = subject.annotation().text("undo");
        if (!undo.isEmpty()
                && !new RecordedMethods(subject.type(), subject.index()).inheritsUndo(method, undo)
                && subject.type().methods().stream().noneMatch(each -> WorkflowMethods.undoes(each, method))) {
            problems.error(
                    subject,
                    "undo",
                    undo,
                    "a method of this class with the step's parameters, and optionally an Optional of its result",
                    "names no matching method");
        }
    }

    /** Rejects a result that cannot be recorded. */
    static void checkResult(Subject subject, Problems problems) {
        MethodModel method = subject.guarded();
        if (method.isAsynchronous() || method.isSuspend() || DeferredWork.isGuarded(method, subject.index())) {
            problems.error(subject, "cannot record an asynchronous result; return the value itself");
        } else if (new RecordedMethods(subject.type(), subject.index()).recordsResult(method)) {
            checkValue(subject, "the result", Signatures.result(method), problems);
        }
    }

    static void checkValue(Subject subject, String path, TypeUse type, Problems problems) {
        StateWalk.recorded(subject.types(), path, type).forEach(each -> each.report(subject, problems));
    }
}
