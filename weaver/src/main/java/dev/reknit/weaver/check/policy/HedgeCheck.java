package dev.reknit.weaver.check.policy;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.budget.BudgetNumbers;
import dev.reknit.runtime.hedge.HedgeNumbers;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/** Validates uses of {@link dev.reknit.Hedge}. */
public final class HedgeCheck implements Check {
    @Override
    public void check(Subject subject, Problems problems) {
        AnnotationValues hedge = subject.annotation();
        HedgeNumbers numbers = new HedgeNumbers(
                hedge.number("delay"),
                hedge.real("quantile"),
                new BudgetNumbers(hedge.real("budgetRatio"), hedge.real("budgetFloor")));
        for (Violation each : numbers.violations()) {
            problems.error(subject.declaration(), each);
        }
        Units.check(subject.declaration(), problems, "delayUnit", List.of("delay"));
        BudgetNumbersCheck.warnWithoutBudget(subject.declaration(), problems);
        MethodModel method = subject.guarded();
        ReadOnceTypes.warn(subject, problems, /* rewinds= */ false, "no hedged attempt is started");
        if (subject.isOwn() && subject.declares("Ldev/reknit/Idempotent;", "value", false)) {
            problems.error(
                    subject,
                    "cannot be combined with @Idempotent(false), which forbids a second attempt; remove @Hedge");
        }
        if (subject.isCheckpointed()) {
            problems.error(
                    subject,
                    "cannot be combined with " + subject.checkpointing()
                            + ": attempts on one object exclude each other, so the second would only begin when"
                            + " the first has ended; remove one of the two");
        }
        if (method.has(Opcodes.ACC_SYNCHRONIZED)) {
            problems.error(
                    subject,
                    "cannot be combined with synchronized: the second attempt would only begin when the"
                            + " first has ended; lock what must be exclusive inside the method");
        }
        if (method.isAsynchronous() || method.isSuspend()) {
            warnOfThreads(subject, problems);
        } else if (!hedge.constant("mode").equals("DETACH")) {
            SharedChannels.readBy(subject)
                    .ifPresent(field -> problems.warning(
                            subject,
                            "interrupts the slower attempt, which closes the channel in " + field
                                    + " for all who use it; open a channel for each call"));
        }
        Transactions.aroundAllAttempts(subject)
                .ifPresent(transactional -> problems.error(
                        subject,
                        "runs its second attempt on another thread, outside the transaction of " + transactional
                                + ": its writes are not rolled back when the call fails; begin the transaction"
                                + " inside the method"));
    }

    private static void warnOfThreads(Subject subject, Problems problems) {
        AnnotationValues hedge = subject.annotation();
        for (String each : List.of("mode", "executor")) {
            boolean set = each.equals("mode") ? hedge.constant(each).equals("ABANDON") : hedge.isWritten(each);
            if (set) {
                problems.warning(
                        subject,
                        each,
                        hedge.value(each),
                        "has no effect on a method that returns a stage, whose caller never waits; remove it");
            }
        }
    }
}
