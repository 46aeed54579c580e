package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationModel.EnumValue;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Warns of annotations on a fallback method that Spring's proxy cannot intercept. Any aspect may select methods by an
 * annotation, so the check has no list of them. It reports each one that is visible at run time, and that cannot be
 * written on a variable or a type use, as those about nullness or injection can.
 */
final class FallbackAdvice {
    private static final Set<String> PLACES_OF_ADVICE = Set.of("METHOD", "CONSTRUCTOR", "TYPE", "ANNOTATION_TYPE");

    private FallbackAdvice() {}

    static void warn(AnnotationUse at, Problems problems, MethodModel fallback) {
        String modifier = fallback.isStatic()
                ? "static"
                : fallback.has(Opcodes.ACC_PRIVATE) ? "private" : fallback.has(Opcodes.ACC_FINAL) ? "final" : "";
        if (modifier.isEmpty() || !problems.wantsHints()) {
            return;
        }
        List<String> names = new ArrayList<>();
        for (AnnotationModel each : fallback.annotations()) {
            String type = Type.getType(each.descriptor()).getInternalName();
            if (!type.startsWith("java/")
                    && !type.startsWith("kotlin/")
                    && !Marks.isOurs(type)
                    && at.index()
                            .find(type)
                            .filter(FallbackAdvice::mayStandForAdvice)
                            .isPresent()) {
                names.add("@" + type.substring(Math.max(type.lastIndexOf('/'), type.lastIndexOf('$')) + 1));
            }
        }
        if (!names.isEmpty() && at.hasStarter()) {
            problems.warning(
                    at,
                    FallbackMethods.ATTRIBUTE,
                    fallback.name(),
                    fallback.display() + " is " + modifier + ", so Spring applies no advice for its "
                            + String.join(", ", names) + "; remove the modifier " + modifier);
        }
    }

    private static boolean mayStandForAdvice(ClassModel annotation) {
        return constants(annotation, "Ljava/lang/annotation/Retention;").contains("RUNTIME")
                && PLACES_OF_ADVICE.containsAll(constants(annotation, "Ljava/lang/annotation/Target;"));
    }

    /** Returns the enum constants in the value of a meta-annotation; empty if the type lacks it. */
    private static List<String> constants(ClassModel annotation, String meta) {
        Object value = annotation
                .annotation(meta)
                .map(each -> each.values().get("value"))
                .orElse(List.of());
        return (value instanceof List<?> several ? several : List.of(value))
                .stream()
                        .filter(EnumValue.class::isInstance)
                        .map(each -> ((EnumValue) each).name())
                        .toList();
    }
}
