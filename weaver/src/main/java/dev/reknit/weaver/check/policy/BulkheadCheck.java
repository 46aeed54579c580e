package dev.reknit.weaver.check.policy;

import dev.reknit.Bulkhead;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.bulkhead.BulkheadNumbers;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import java.util.List;

/** Validates uses of {@link Bulkhead}. */
public final class BulkheadCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues bulkhead = annotationUse.annotation();
        BulkheadNumbers numbers = new BulkheadNumbers(
                (int) bulkhead.number("value"),
                (int) bulkhead.number("waitingTaskQueue"),
                bulkhead.number("maxWait"),
                bulkhead.number("gracePeriod"));
        List<Violation> violations = numbers.violations();
        for (Violation each : violations) {
            problems.error(annotationUse.declaration(), each);
        }
        Scopes.checkNamed(annotationUse, problems);
        Scopes.checkTenantValues(annotationUse, problems);
        Scopes.checkKeyType(annotationUse, false, problems);
        if (violations.isEmpty()) {
            warnOfNoEffect(annotationUse, numbers, problems);
        }
    }

    private static void warnOfNoEffect(AnnotationUse annotationUse, BulkheadNumbers numbers, Problems problems) {
        AnnotationValues bulkhead = annotationUse.annotation();
        AnnotationUse declaration = annotationUse.declaration();
        if (numbers.maxWait() > 0 && numbers.waitingTaskQueue() == 0) {
            problems.warning(
                    declaration,
                    "maxWait",
                    numbers.maxWait(),
                    "has no effect with waitingTaskQueue = 0, which disables the queue; set waitingTaskQueue");
        } else if (annotationUse.isOwn()
                && bulkhead.isWritten("waitingTaskQueue")
                && numbers.waitingTaskQueue() > 0
                && numbers.maxWait() == 0
                && !annotationUse.guarded().isAsynchronous()
                && !DeferredWork.isGuarded(annotationUse.guarded(), annotationUse.index())) {
            problems.warning(
                    annotationUse,
                    "waitingTaskQueue",
                    numbers.waitingTaskQueue(),
                    "has no effect with maxWait = 0 on a method that does not return a stage; set maxWait");
        }
        if (bulkhead.flag("adaptive") && numbers.value() == 1) {
            problems.warning(
                    declaration,
                    "adaptive",
                    true,
                    "has no effect with value = 1, the lowest possible limit; raise value, the upper bound");
        }
        Units.check(declaration, problems, "maxWaitUnit", List.of("maxWait"));
        Units.check(declaration, problems, "gracePeriodUnit", List.of("gracePeriod"));
    }
}
