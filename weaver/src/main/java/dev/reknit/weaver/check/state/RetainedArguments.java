package dev.reknit.weaver.check.state;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.InjectedFields;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Checks the constructor arguments that a durable object keeps as state. Recovery overwrites them, which is right for
 * data, but not for a setting or a service. For a final field, the class has to declare which it is.
 */
final class RetainedArguments {
    /** The types that stay as constructed, or are filled whatever their arguments are. */
    private static final Set<String> UNAMBIGUOUS_TYPES = Set.of(
            "Ldev/reknit/runtime/durable/Outbox;",
            "Ljava/util/Comparator;",
            "Ljava/time/Clock;",
            "Ljava/time/InstantSource;");

    private final AnnotationUse at;
    private final Problems problems;

    RetainedArguments(AnnotationUse at, Problems problems) {
        this.at = at;
        this.problems = problems;
    }

    void check() {
        boolean isRecord = (at.type().access() & Opcodes.ACC_RECORD) != 0; // It has another error.
        List<String> undeclared = isRecord || at.annotation().flag("recoverFinals") ? List.of() : ambiguousFinals();
        if (!undeclared.isEmpty()) {
            problems.error(
                    at,
                    "sets the final field " + String.join(", ", undeclared)
                            + " from a constructor argument, a property or a static variable, and recovery would replace that value by"
                            + " the saved one; mark a setting or a service @Ephemeral, and declare that the others"
                            + " are data with @Checkpointed(recoverFinals = true)");
        }
        for (FieldModel each : at.type().fields()) {
            if (State.has(each)
                    && each.annotation(Marks.KEY).isEmpty()
                    && !undeclared.contains(each.name())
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

    /** Returns the final fields that may be settings or services. A durable superclass is checked by itself. */
    private List<String> ambiguousFinals() {
        List<String> names = new ArrayList<>();
        for (ClassModel level : at.index().withSuperclasses(at.type())) {
            if (RawClassFile.isPlatform(level.name())
                    || (!level.name().equals(at.type().name()) && isDurable(at, level))) {
                continue;
            }
            InputDerivedFields given = InputDerivedFields.of(level, at.index());
            for (FieldModel each : level.fields()) {
                if (given.all().contains(each.name())
                        && !given.containers().contains(each.name())
                        && isAmbiguous(level, each)) {
                    names.add(each.name());
                }
            }
        }
        return names;
    }

    private boolean isAmbiguous(ClassModel level, FieldModel field) {
        if (!field.isFinal()
                || !State.has(field)
                || !State.isData(field)
                || UNAMBIGUOUS_TYPES.contains(field.descriptor())) {
            return false;
        }
        Type type = Type.getType(field.descriptor());
        ClassModel held = type.getSort() == Type.OBJECT
                ? at.index().find(type.getInternalName()).orElse(null)
                : null;
        return held == null
                || !(isDurable(at, held)
                        || at.index().ephemerals().includes(held.name())
                        || InjectedFields.isComponent(held)
                        || (mayBeInjected(level) && mayChange(at, type, true)));
    }

    /** Returns whether a container may supply the arguments of a class. Only the runtime knows which are beans. */
    private boolean mayBeInjected(ClassModel level) {
        return InjectedFields.hasInjectedConstructor(level)
                || at.index()
                        .find("org/springframework/beans/factory/BeanFactory")
                        .isPresent();
    }

    private static boolean isDurable(AnnotationUse at, ClassModel type) {
        return DurableCheck.isDurable(new AnnotationUse(type, null, null, at.annotation(), at.index()));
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
    static boolean mayChange(AnnotationUse at, Type type, boolean isInFinalField) {
        if (type.getSort() != Type.OBJECT || type.getInternalName().startsWith("java/")) {
            return false;
        }
        ClassModel found = at.index().find(type.getInternalName()).orElse(null);
        if (found == null
                || !found.permitted().isEmpty()
                || "java/lang/Record".equals(found.superName())
                || (found.access() & Opcodes.ACC_ENUM) != 0
                || isDurable(at, found)) {
            return false;
        }
        return !isInFinalField
                || found.isInterface()
                || found.fields().stream().anyMatch(each -> State.has(each) && !isValue(at, each));
    }

    private static boolean isValue(AnnotationUse at, FieldModel field) {
        Type type = Type.getType(field.descriptor());
        return field.isFinal()
                && (field.descriptor().length() == 1
                        || field.descriptor().equals("Ljava/lang/String;")
                        || (type.getSort() == Type.OBJECT && at.types().is(type.getInternalName(), "java/lang/Enum")));
    }
}
