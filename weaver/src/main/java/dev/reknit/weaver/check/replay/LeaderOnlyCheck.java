package dev.reknit.weaver.check.replay;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.lock.LockNumbers;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;

/** Validates uses of {@link dev.reknit.LeaderOnly}. */
public final class LeaderOnlyCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        for (Violation each : new LockNumbers(annotationUse.annotation().text("value"), 0)
                .violations(annotationUse.annotation().number("minHold"))) {
            problems.error(annotationUse.declaration(), each);
        }
        if (!Signatures.hasNoResult(annotationUse.guarded())) {
            problems.error(
                    annotationUse,
                    "is for methods without a result, since calls are skipped unless this process is the"
                            + " leader; make it void, and wait for any asynchronous work in the method. With @Locked, every"
                            + " process would run it in turn");
        }
    }
}
