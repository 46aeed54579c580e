package dev.reknit.weaver.check;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.model.AnnotationValues;
import java.util.List;

/** Checks attributes that specify a time unit. */
public final class Units {
    private Units() {}

    /**
     * Warns if a unit is set but none of the amounts that use it is set, because the unit then silently rescales their
     * default values.
     */
    public static void warn(Subject subject, Problems problems, String unit, List<String> amounts) {
        AnnotationValues values = subject.annotation();
        if (values.isWritten(unit) && !isAnyWritten(values, amounts)) {
            String amount = amounts.get(0);
            problems.warning(
                    WeaveCode.ATTRIBUTE_UNIT_WITHOUT_VALUE,
                    subject,
                    unit,
                    values.value(unit),
                    "is the unit of the default " + amount + " = " + values.value(amount) + "; write " + amount
                            + " as well");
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
