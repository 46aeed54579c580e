package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.FailureLists;
import dev.reknit.weaver.check.Problems;
import java.util.List;

/** Validates uses of {@link dev.reknit.Redundant}. The rules differ for fields, methods and classes. */
public final class RedundantCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        FailureLists failures = new FailureLists(annotationUse, problems, "failOn", "skipOn");
        failures.checkNotEmpty();
        failures.checkContradictions();
        if (annotationUse.field() == null && annotationUse.method() == null) {
            new RedundantClass(annotationUse, problems).check();
            return;
        }
        for (String each : List.of("replicas", "standby")) {
            if (annotationUse.annotation().isWritten(each)) {
                problems.error(
                        annotationUse,
                        each,
                        annotationUse.annotation().value(each),
                        null,
                        "is for classes; annotate the class, or remove it");
            }
        }
        if (annotationUse.field() != null) {
            new RedundantField(annotationUse, problems, annotationUse.field()).check();
        } else {
            new RecoveryBlock(annotationUse, problems).check();
        }
    }
}
