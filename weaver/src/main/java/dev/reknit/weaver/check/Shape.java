package dev.reknit.weaver.check;

import dev.reknit.weaver.model.AnnotationModel.EnumValue;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.AttributeTypes;
import java.lang.reflect.Method;
import java.util.List;

/**
 * Whether an annotation in a class file has the attributes that its type declares. Compilers see to it; a class that was
 * compiled against another version of the annotation, or written by a tool, may have others. What the type does not
 * declare counts for nothing, as in reflection.
 */
final class Shape {
    private static final String CURE = "; compile the class against the version of Reknit that weaves it";

    private Shape() {}

    /** Whether every value is of its attribute's type and none is missing; what is not is an error. */
    static boolean fits(Subject subject, Problems problems) {
        return fits(subject, subject.annotation(), "", problems);
    }

    /** Checks another annotation that the subject relies on; errors name its attributes after the prefix. */
    static boolean fits(Subject subject, AnnotationValues annotation, String prefix, Problems problems) {
        boolean fits = true;
        for (Method each : annotation.type().getDeclaredMethods()) {
            Object value = annotation.written().values().get(each.getName());
            if (value == null && each.getDefaultValue() == null) {
                fits = false;
                problems.error(subject, prefix + each.getName(), null, null, "is missing" + CURE);
            } else if (value != null && !AttributeTypes.fits(each.getReturnType(), value)) {
                fits = false;
                problems.error(
                        subject,
                        prefix + each.getName(),
                        kind(value),
                        each.getReturnType().getSimpleName(),
                        "is of another type in the class file" + CURE);
            }
        }
        return fits;
    }

    /** A value as a message shows it; only what is short, for it may be anything. */
    private static String kind(Object value) {
        if (value instanceof EnumValue constant) {
            return constant.name();
        }
        return value instanceof List<?> ? "an array" : "a " + value.getClass().getSimpleName();
    }
}
