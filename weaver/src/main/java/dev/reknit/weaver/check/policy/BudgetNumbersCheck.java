package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationValues;
import java.util.List;

/** Checks the attributes that configure a retry budget. */
final class BudgetNumbersCheck {
    private BudgetNumbersCheck() {}

    /** Warns if budget attributes are set without naming a budget. */
    static void warnWithoutBudget(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues values = annotationUse.annotation();
        if (values.text("budget").isEmpty()) {
            for (String each : List.of("budgetRatio", "budgetFloor")) {
                if (values.isWritten(each)) {
                    problems.warning(
                            annotationUse,
                            each,
                            values.value(each),
                            "has no effect without a budget; name one, such as budget = \"inventory\"");
                }
            }
        }
    }
}
