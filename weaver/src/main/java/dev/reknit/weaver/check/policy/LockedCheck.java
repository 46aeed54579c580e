package dev.reknit.weaver.check.policy;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.lock.LockNumbers;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import java.util.List;

/** Validates uses of {@link dev.reknit.Locked}. */
public final class LockedCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues locked = annotationUse.annotation();
        for (Violation each :
                new LockNumbers(locked.text("value"), locked.number("maxWait")).violations(locked.number("minHold"))) {
            problems.error(annotationUse.declaration(), each);
        }
        Scopes.checkScope(annotationUse, problems);
        Scopes.checkKeyType(annotationUse, true, problems);
        Units.check(annotationUse.declaration(), problems, "maxWaitUnit", List.of("maxWait"));
    }
}
