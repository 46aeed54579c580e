package dev.reknit.weaver.check;

import dev.reknit.weaver.model.AnnotationValues;
import java.util.List;

/** Checks attributes that specify a time unit. */
public final class Units {
    private Units() {}

    /**
     * Rejects a unit that is set without any of its amounts, because it would silently rescale the default of the
     * first. A default of 1 is no such mistake: it stands for one of the unit.
     */
    public static void check(AnnotationUse annotationUse, Problems problems, String unit, List<String> amounts) {
        AnnotationValues values = annotationUse.annotation();
        if (!values.isWritten(unit) || values.isDefault(unit) || isAnyWritten(values, amounts)) {
            return;
        }
        String amount = amounts.get(0);
        String message = "is the unit of the default " + amount + " = " + values.value(amount) + "; write " + amount
                + " as well";
        if (values.number(amount) > 1) {
            problems.error(annotationUse, unit, values.value(unit), null, message);
        } else if (values.number(amount) == 0) {
            problems.warning(annotationUse, unit, values.value(unit), message);
        }
    }

    private static boolean isAnyWritten(AnnotationValues values, List<String> attributes) {
        for (String each : attributes) {
            if (values.isWritten(each)) {
                return true;
            }
        }
        return false;
    }
}
