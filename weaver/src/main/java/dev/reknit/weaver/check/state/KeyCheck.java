package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Validates {@link dev.reknit.Key} on a field. A key parameter is validated only by the check of the policy that uses
 * the key.
 */
public final class KeyCheck implements Check {
    private static final String KINDS = "String, UUID, whole numbers, char, enums";
    private static final Set<String> CLASSES = Set.of(
            "java/lang/String",
            "java/util/UUID",
            "java/lang/Byte",
            "java/lang/Short",
            "java/lang/Character",
            "java/lang/Integer",
            "java/lang/Long");

    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        FieldModel field = annotationUse.field();
        if (field == null) {
            return;
        }
        boolean mayBeInherited = (annotationUse.type().access() & Opcodes.ACC_ABSTRACT) != 0;
        if (!mayBeInherited && !DurableCheck.isDurable(annotationUse)) {
            problems.error(
                    annotationUse,
                    "is on a field of a class that is not @Checkpointed at class level; annotate the"
                            + " class, or remove this");
        }
        if (field.isStatic() || !field.isFinal()) {
            problems.error(
                    annotationUse,
                    "is on a field that is " + (field.isStatic() ? "static" : "not final")
                            + ", but a key must identify one object and never change; make it a final instance"
                            + " field");
        }
        if (!isKey(annotationUse, Type.getType(field.descriptor()))) {
            problems.error(
                    annotationUse,
                    "is on a " + Type.getType(field.descriptor()).getClassName()
                            + ", which has no unique string form; use one of " + KINDS);
        }
        checkSingleKey(annotationUse, field, problems);
    }

    private static boolean isKey(AnnotationUse annotationUse, Type type) {
        return switch (type.getSort()) {
            case Type.BYTE, Type.SHORT, Type.CHAR, Type.INT, Type.LONG -> true;
            case Type.OBJECT ->
                CLASSES.contains(type.getInternalName())
                        || annotationUse
                                .index()
                                .find(type.getInternalName())
                                .filter(each -> (each.access() & Opcodes.ACC_ENUM) != 0)
                                .isPresent();
            default -> false;
        };
    }

    /** Rejects a second key. It is reported on the later field of a class, or on the subclass's field. */
    private static void checkSingleKey(AnnotationUse annotationUse, FieldModel field, Problems problems) {
        for (ClassModel type : annotationUse.hierarchy().classes()) {
            for (FieldModel each : type.fields()) {
                if (type == annotationUse.type() && each.name().equals(field.name())) {
                    break;
                }
                if (each.annotation(Marks.KEY).isPresent()) {
                    problems.error(
                            annotationUse,
                            "is on a second field, beside " + type.simpleName() + "." + each.name()
                                    + "; use one key, combining both if necessary");
                    return;
                }
            }
        }
    }
}
