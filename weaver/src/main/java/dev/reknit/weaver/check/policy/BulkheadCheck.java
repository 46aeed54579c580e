package dev.reknit.weaver.check.policy;

import dev.reknit.Bulkhead;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.bulkhead.BulkheadNumbers;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import java.util.List;

/** Validates uses of {@link Bulkhead}. */
public final class BulkheadCheck implements Check {
    @Override
    public void check(Subject subject, Problems problems) {
        AnnotationValues bulkhead = subject.annotation();
        BulkheadNumbers numbers = new BulkheadNumbers(
                (int) bulkhead.number("value"),
                (int) bulkhead.number("waitingTaskQueue"),
                bulkhead.number("maxWait"),
                bulkhead.number("gracePeriod"));
        List<Violation> violations = numbers.violations();
        for (Violation each : violations) {
            problems.error(subject.declaration(), each);
        }
        Scopes.checkNamed(subject, problems);
        Scopes.checkKeyType(subject, false, problems);
        if (violations.isEmpty()) {
            warnOfNoEffect(subject, numbers, problems);
        }
    }

    private static void warnOfNoEffect(Subject subject, BulkheadNumbers numbers, Problems problems) {
        AnnotationValues bulkhead = subject.annotation();
        Subject declaration = subject.declaration();
        if (numbers.maxWait() > 0 && numbers.waitingTaskQueue() == 0) {
            problems.warning(
                    declaration,
                    "maxWait",
                    numbers.maxWait(),
                    "has no effect with waitingTaskQueue = 0, which disables the queue; set waitingTaskQueue");
        } else if (subject.isOwn()
                && bulkhead.isWritten("waitingTaskQueue")
                && numbers.waitingTaskQueue() > 0
                && numbers.maxWait() == 0
                && !subject.guarded().isAsynchronous()
                && !DeferredWork.isGuarded(subject.guarded(), subject.index())) {
            problems.warning(
                    subject,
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
