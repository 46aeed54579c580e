package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.FailureLists;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import java.util.List;

/** Validates uses of {@link dev.reknit.Redundant}. The rules differ for fields, methods and classes. */
public final class RedundantCheck implements Check {
    @Override
    public void check(Subject subject, Problems problems) {
        FailureLists failures = new FailureLists(subject, problems, "failOn", "skipOn");
        failures.checkNotEmpty();
        failures.checkContradictions();
        if (subject.field() == null && subject.method() == null) {
            new RedundantClass(subject, problems).check();
            return;
        }
        for (String each : List.of("replicas", "standby")) {
            if (subject.annotation().isWritten(each)) {
                problems.error(
                        subject,
                        each,
                        subject.annotation().value(each),
                        null,
                        "is for classes; annotate the class, or remove it");
            }
        }
        if (subject.field() != null) {
            new RedundantField(subject, problems, subject.field()).check();
        } else {
            new RecoveryBlock(subject, problems).check();
        }
    }
}
