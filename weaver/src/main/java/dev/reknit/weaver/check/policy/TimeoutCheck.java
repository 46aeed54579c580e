package dev.reknit.weaver.check.policy;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.timeout.TimeoutNumbers;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.MethodModel;
import java.time.temporal.ChronoUnit;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/** Validates uses of {@link dev.reknit.Timeout}. */
public final class TimeoutCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues timeout = annotationUse.annotation();
        TimeoutNumbers numbers = new TimeoutNumbers(
                timeout.number("value"),
                timeout.number("betweenElements"),
                ChronoUnit.valueOf(timeout.constant("unit")));
        for (Violation each : numbers.violations()) {
            problems.error(annotationUse.declaration(), each);
        }
        Units.check(annotationUse.declaration(), problems, "unit", List.of("value", "betweenElements"));
        boolean limitsGaps = timeout.number("betweenElements") > 0;
        if (limitsGaps
                && annotationUse.guarded().equals(annotationUse.declaration().method())
                && !DeferredWork.startsLater(annotationUse.guarded(), annotationUse.index())) {
            problems.error(
                    annotationUse,
                    "betweenElements",
                    timeout.value("betweenElements"),
                    null,
                    "cannot see the elements of this result; return a publisher such as Flux, or remove it");
        }
        boolean blocking = !annotationUse.guarded().isAsynchronous()
                && !annotationUse.guarded().isSuspend();
        if (timeout.isWritten("executor")
                && (!blocking || timeout.constant("mode").equals("INTERRUPT"))) {
            problems.warning(
                    annotationUse,
                    "executor",
                    timeout.value("executor"),
                    "has no effect unless a blocking method has mode = ABANDON or DETACH; set the mode, or remove it");
        }
        if (timeout.number("value") == 0 && !limitsGaps) {
            PolicyValues.warnOfUnused(
                    annotationUse.declaration(),
                    problems,
                    "value",
                    "there is no limit",
                    "set a limit, or remove @" + timeout.writtenName());
        } else if (!timeout.constant("mode").equals("INTERRUPT")) {
            checkOtherThread(annotationUse, problems);
        } else if (blocking) {
            SharedChannels.readBy(annotationUse)
                    .ifPresent(field -> problems.warning(
                            annotationUse,
                            "interrupts the thread when the time is up, which closes the channel in " + field
                                    + " for all who use it; write mode = DETACH, or open a channel for each call"));
        }
    }

    private static void checkOtherThread(AnnotationUse annotationUse, Problems problems) {
        MethodModel method = annotationUse.guarded();
        Object found = annotationUse.annotation().value("mode");
        if (method.isAsynchronous() || method.isSuspend()) {
            if (annotationUse.annotation().constant("mode").equals("ABANDON")) {
                problems.warning(
                        annotationUse,
                        "mode",
                        found,
                        "has no effect on a method that returns a stage, whose caller never waits; remove it");
            }
            return;
        }
        if (annotationUse.isCheckpointed()) {
            problems.error(
                    annotationUse,
                    "mode",
                    found,
                    null,
                    "cannot be combined with " + annotationUse.checkpointing()
                            + ": the abandoned attempt would keep changing the state that is being restored; use"
                            + " INTERRUPT");
        }
        if (method.has(Opcodes.ACC_SYNCHRONIZED)) {
            problems.error(
                    annotationUse,
                    "mode",
                    found,
                    null,
                    "cannot be combined with synchronized: the attempt runs on another thread, which"
                            + " waits forever for a monitor that the caller holds, and keeps it when abandoned;"
                            + " lock what must be exclusive inside the method, or use INTERRUPT");
        }
        Transactions.aroundAllAttempts(annotationUse)
                .ifPresent(transactional -> problems.error(
                        annotationUse,
                        "mode",
                        found,
                        null,
                        "runs the attempt on another thread, outside the transaction of " + transactional
                                + ": its writes are not rolled back when the call fails; use INTERRUPT, or begin"
                                + " the transaction inside the method"));
    }
}
