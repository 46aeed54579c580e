package dev.reknit.weaver.check.state;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.backup.BackedUpFactory;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.internal.Redaction;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import java.util.ArrayList;
import java.util.List;

/** Validates uses of {@link dev.reknit.BackedUp}. */
public final class BackedUpCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues backedUp = annotationUse.annotation();
        List<Violation> violations =
                new ArrayList<>(BackedUpFactory.violations(backedUp.texts("value"), backedUp.number("maxWait")));
        if (violations.isEmpty()) {
            backedUp.texts("value").forEach(each -> checkPath("value", each, violations));
        }
        if (!backedUp.text("to").isEmpty()) {
            checkPath("to", backedUp.text("to"), violations);
        }
        for (Violation each : violations) {
            problems.error(annotationUse.declaration(), each);
        }
        Units.check(annotationUse.declaration(), problems, "maxWaitUnit", List.of("maxWait"));
        if (annotationUse.hasPolicy("Ldev/reknit/Hedge;")) {
            problems.error(
                    annotationUse,
                    "cannot be combined with @Hedge: two attempts would write the same files; remove one"
                            + " of the two");
        }
    }

    /**
     * Checks a path's syntax only. Anything that depends on the target machine is checked when the method is called.
     */
    private static void checkPath(String attribute, String value, List<Violation> violations) {
        if (Locations.isNeverAPath(value)) {
            violations.add(
                    new Violation(attribute, "\"" + Redaction.of(value) + "\"", "a local path, without variables"));
        }
    }
}
