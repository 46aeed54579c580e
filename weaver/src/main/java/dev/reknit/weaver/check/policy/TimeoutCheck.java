package dev.reknit.weaver.check.policy;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.timeout.TimeoutNumbers;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.MethodModel;
import java.time.temporal.ChronoUnit;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/** Validates uses of {@link dev.reknit.Timeout}. */
public final class TimeoutCheck implements Check {
    @Override
    public void check(Subject subject, Problems problems) {
        AnnotationValues timeout = subject.annotation();
        TimeoutNumbers numbers =
                new TimeoutNumbers(timeout.number("value"), ChronoUnit.valueOf(timeout.constant("unit")));
        for (Violation each : numbers.violations()) {
            problems.error(subject.declaration(), each);
        }
        Units.check(subject.declaration(), problems, "unit", List.of("value"));
        boolean blocking =
                !subject.guarded().isAsynchronous() && !subject.guarded().isSuspend();
        if (timeout.isWritten("executor")
                && (!blocking || timeout.constant("mode").equals("INTERRUPT"))) {
            problems.warning(
                    subject,
                    "executor",
                    timeout.value("executor"),
                    "has no effect unless a blocking method has mode = ABANDON or DETACH; set the mode, or remove it");
        }
        if (timeout.number("value") == 0) {
            PolicyValues.warnOfUnused(
                    subject.declaration(),
                    problems,
                    "value",
                    "there is no limit",
                    "set a limit, or remove @" + timeout.writtenName());
        } else if (!timeout.constant("mode").equals("INTERRUPT")) {
            checkOtherThread(subject, problems);
        } else if (blocking) {
            SharedChannels.readBy(subject)
                    .ifPresent(field -> problems.warning(
                            subject,
                            "interrupts the thread when the time is up, which closes the channel in " + field
                                    + " for all who use it; write mode = DETACH, or open a channel for each call"));
        }
    }

    private static void checkOtherThread(Subject subject, Problems problems) {
        MethodModel method = subject.guarded();
        Object found = subject.annotation().value("mode");
        if (method.isAsynchronous() || method.isSuspend()) {
            if (subject.annotation().constant("mode").equals("ABANDON")) {
                problems.warning(
                        subject,
                        "mode",
                        found,
                        "has no effect on a method that returns a stage, whose caller never waits; remove it");
            }
            return;
        }
        if (subject.isCheckpointed()) {
            problems.error(
                    subject,
                    "mode",
                    found,
                    null,
                    "cannot be combined with " + subject.checkpointing()
                            + ": the abandoned attempt would keep changing the state that is being restored; use"
                            + " INTERRUPT");
        }
        if (method.has(Opcodes.ACC_SYNCHRONIZED)) {
            problems.error(
                    subject,
                    "mode",
                    found,
                    null,
                    "cannot be combined with synchronized: the attempt runs on another thread, which"
                            + " waits forever for a monitor that the caller holds, and keeps it when abandoned;"
                            + " lock what must be exclusive inside the method, or use INTERRUPT");
        }
        Transactions.aroundAllAttempts(subject)
                .ifPresent(transactional -> problems.error(
                        subject,
                        "mode",
                        found,
                        null,
                        "runs the attempt on another thread, outside the transaction of " + transactional
                                + ": its writes are not rolled back when the call fails; use INTERRUPT, or begin"
                                + " the transaction inside the method"));
    }
}
