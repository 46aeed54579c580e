package dev.reknit.weaver.check;

import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.WorkflowMethods;
import java.util.List;
import net.bytebuddy.jar.asm.Type;

/** Checks {@link dev.reknit.Step}. */
final class StepCheck implements Check {
    private static final List<String> UNSAVEABLE = List.of(
            "Ljava/util/stream/",
            "Ljava/util/function/",
            "Ljava/util/Iterator;",
            "Ljava/io/InputStream;",
            "Ljava/io/OutputStream;",
            "Ljava/io/Reader;",
            "Ljava/io/Writer;",
            "Ljava/sql/Connection;",
            "Ljava/sql/ResultSet;");

    @Override
    public void check(Subject subject, Problems problems) {
        MethodModel method = subject.guarded();
        checkResult(subject, problems);
        String undo = subject.annotation().text("undo");
        if (!undo.isEmpty()
                && subject.isOwn()
                && subject.type().methods().stream().noneMatch(each -> WorkflowMethods.undoes(each, method))) {
            problems.error(
                    subject,
                    "undo",
                    undo,
                    "a method of this class with the step's parameters, and optionally an Optional of its result",
                    "names no matching method");
        }
    }

    /** Refuses a result that cannot be recorded. */
    static void checkResult(Subject subject, Problems problems) {
        MethodModel method = subject.guarded();
        if (method.isAsynchronous() || method.isSuspend() || DeferredWork.isGuarded(method, subject.index())) {
            problems.error(subject, "cannot record an asynchronous result; return the value itself");
        } else {
            checkValue(subject, method.result(), problems);
        }
    }

    static void checkValue(Subject subject, Type type, Problems problems) {
        if (UNSAVEABLE.stream().anyMatch(type.getDescriptor()::startsWith)) {
            problems.error(
                    subject, "cannot record a " + type.getClassName() + "; use data, such as a record or a list");
        }
    }
}
