package dev.reknit.weaver.check.state;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Warns of a constructor argument that a durable object keeps as state. The argument may be a service, or shared with
 * other objects, yet recovery overwrites it with the saved contents, or replaces it with a copy.
 */
final class GivenObjects {
    private static final String KEY = "Ldev/reknit/Key;";

    private final Subject at;
    private final Problems problems;

    GivenObjects(Subject at, Problems problems) {
        this.at = at;
        this.problems = problems;
    }

    void check() {
        for (FieldModel each : at.type().fields()) {
            if (State.has(each)
                    && each.annotation(KEY).isEmpty()
                    && isGiven(at.type(), each)
                    && mayChange(at, Type.getType(each.descriptor()), each.isFinal())) {
                problems.warning(
                        WeaveCode.STATE_ARGUMENT_OVERWRITTEN,
                        at,
                        "keeps in " + each.name()
                                + " a constructor argument, which recovery overwrites with the saved state; mark"
                                + " the field @Ephemeral if it is a service, or create the object in the"
                                + " constructor if it is state");
            }
        }
    }

    /** Returns whether a constructor assigns one of its arguments to a field. */
    static boolean isGiven(ClassModel type, FieldModel field) {
        for (MethodModel each : type.methods()) {
            boolean gives = each.name().equals("<init>")
                    && each.writes().stream()
                            .anyMatch(write -> write.isGiven() && write.field().equals(field.name()));
            if (gives) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a type is a mutable class outside the JDK that is not durable itself. */
    static boolean mayChange(Subject at, Type type, boolean isInFinalField) {
        if (type.getSort() != Type.OBJECT || type.getInternalName().startsWith("java/")) {
            return false;
        }
        ClassModel found = at.index().find(type.getInternalName()).orElse(null);
        if (found == null
                || !found.permitted().isEmpty()
                || "java/lang/Record".equals(found.superName())
                || (found.access() & Opcodes.ACC_ENUM) != 0
                || DurableCheck.isDurable(new Subject(found, null, null, at.annotation(), at.index()))) {
            return false;
        }
        return !isInFinalField
                || found.isInterface()
                || found.fields().stream().anyMatch(each -> State.has(each) && !isValue(each));
    }

    private static boolean isValue(FieldModel field) {
        return field.isFinal()
                && (field.descriptor().length() == 1 || field.descriptor().equals("Ljava/lang/String;"));
    }
}
