package dev.reknit.weaver.check.policy;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.budget.BudgetNumbers;
import dev.reknit.runtime.hedge.HedgeNumbers;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/** Validates uses of {@link dev.reknit.Hedge}. */
public final class HedgeCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues hedge = annotationUse.annotation();
        HedgeNumbers numbers = new HedgeNumbers(
                hedge.number("delay"),
                hedge.real("quantile"),
                new BudgetNumbers(hedge.real("budgetRatio"), hedge.real("budgetFloor")));
        for (Violation each : numbers.violations()) {
            problems.error(annotationUse.declaration(), each);
        }
        Units.check(annotationUse.declaration(), problems, "delayUnit", List.of("delay"));
        BudgetNumbersCheck.warnWithoutBudget(annotationUse.declaration(), problems);
        MethodModel method = annotationUse.guarded();
        ReadOnceTypes.warn(annotationUse, problems, /* rewinds= */ false, "no hedged attempt is started");
        if (annotationUse.isOwn() && annotationUse.declares("Ldev/reknit/Idempotent;", "value", false)) {
            problems.error(
                    annotationUse,
                    "cannot be combined with @Idempotent(false), which forbids a second attempt; remove @Hedge");
        }
        if (annotationUse.isCheckpointed()) {
            problems.error(
                    annotationUse,
                    "cannot be combined with " + annotationUse.checkpointing()
                            + ": attempts on one object exclude each other, so the second would only begin when"
                            + " the first has ended; remove one of the two");
        }
        if (method.has(Opcodes.ACC_SYNCHRONIZED)) {
            problems.error(
                    annotationUse,
                    "cannot be combined with synchronized: the second attempt would only begin when the"
                            + " first has ended; lock what must be exclusive inside the method");
        }
        if (method.isAsynchronous() || method.isSuspend()) {
            warnOfThreads(annotationUse, problems);
        } else if (!hedge.constant("mode").equals("DETACH")) {
            SharedChannels.readBy(annotationUse)
                    .ifPresent(field -> problems.warning(
                            annotationUse,
                            "interrupts the slower attempt, which closes the channel in " + field
                                    + " for all who use it; open a channel for each call"));
        }
        Transactions.aroundAllAttempts(annotationUse)
                .ifPresent(transactional -> problems.error(
                        annotationUse,
                        "runs its second attempt on another thread, outside the transaction of " + transactional
                                + ": its writes are not rolled back when the call fails; begin the transaction"
                                + " inside the method"));
    }

    private static void warnOfThreads(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues hedge = annotationUse.annotation();
        for (String each : List.of("mode", "executor")) {
            boolean set = each.equals("mode") ? hedge.constant(each).equals("ABANDON") : hedge.isWritten(each);
            if (set) {
                problems.warning(
                        annotationUse,
                        each,
                        hedge.value(each),
                        "has no effect on a method that returns a stage, whose caller never waits; remove it");
            }
        }
    }
}
