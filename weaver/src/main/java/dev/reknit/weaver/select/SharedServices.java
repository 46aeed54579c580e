package dev.reknit.weaver.select;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.InjectedFields;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Type;

/**
 * Warns of the thread-safe objects that a class with state is given. Only the user knows whether such an object is a
 * service, whose changes must stay, or data.
 *
 * @param subtypes returns the known direct subtypes of a type
 */
record SharedServices(ClassPlan plan, Subject at, ConcurrentWrites threads, Function<String, Set<String>> subtypes) {

    void check(Problems problems) {
        for (FieldModel field : plan.type().fields()) {
            Type type = Type.getType(field.descriptor());
            ClassModel held = type.getSort() == Type.OBJECT && mayChange(field) && isGiven(field)
                    ? at.index().find(type.getInternalName()).orElse(null)
                    : null;
            if (held != null && !isReported(held) && mayBeService(field, held)) {
                boolean isEditable =
                        Application.of(at.index(), plan.type().name()).has(held.name());
                problems.warning(
                        WeaveCode.STATE_MAY_BE_SERVICE,
                        at,
                        "is given a " + held.binaryName() + " in " + field.name()
                                + ", which other threads may use, so a rollback can undo their changes or end the retries; if it is a service, mark "
                                + (isEditable ? "its class" : "the field")
                                + " @Ephemeral; if it is data, change it only in @Atomic methods");
            }
        }
    }

    /** Returns false for a field that is not state, or always holds the same value, lock or logger. */
    private static boolean mayChange(FieldModel field) {
        return State.has(field)
                && !(field.isFinal()
                        && isShared(Type.getType(field.descriptor()).getClassName()));
    }

    private static boolean isShared(String className) {
        return CapturableTypes.verdict(className).kind() == CapturableTypes.Kind.SHARED;
    }

    private boolean isGiven(FieldModel field) {
        List<MethodModel.FieldWrite> writes = plan.type().methods().stream()
                .flatMap(each -> each.writes().stream())
                .filter(each -> each.field().equals(field.name()))
                .toList();
        return InjectedFields.hasInjectionAnnotation(field)
                || (!writes.isEmpty() && writes.stream().allMatch(MethodModel.FieldWrite::isGiven));
    }

    /** Returns whether the warning about a durable object's argument, or about a call of the object, covers it. */
    private boolean isReported(ClassModel held) {
        return (plan.durable() != null && !RawClassFile.isPlatform(held.name()))
                || plan.problems().stream()
                        .anyMatch(each -> each.code() == WeaveCode.STATE_WRITTEN_CONCURRENTLY
                                && each.message().contains(' ' + held.simpleName() + '.'));
    }

    private boolean mayBeService(FieldModel field, ClassModel held) {
        if (isShared(held.binaryName()) || at.index().ephemerals().includes(held.name())) {
            return false;
        }
        if (RawClassFile.isPlatform(held.name())) {
            return ConcurrentWrites.isConcurrent(held.name());
        }
        if (held.isInterface()
                && !Application.of(at.index(), plan.type().name()).has(held.name())) {
            // The implementation is unknown, but a container shares its beans.
            return InjectedFields.isComponent(plan.type()) || InjectedFields.hasInjectionAnnotation(field);
        }
        return Stream.concat(
                        Stream.of(held),
                        subtypes.apply(held.name()).stream().flatMap(each -> at.index().find(each).stream()))
                .anyMatch(this::isThreadSafeWithoutAnnotations);
    }

    private boolean isThreadSafeWithoutAnnotations(ClassModel type) {
        List<ClassModel> classes = at.index().withSuperclasses(type);
        return at.index()
                        .annotation(type, PolicyAnnotation.CHECKPOINTED.descriptor())
                        .isEmpty()
                && classes.stream().flatMap(each -> each.methods().stream()).noneMatch(StateWrites::isAnnotated)
                && classes.stream().flatMap(each -> each.fields().stream()).anyMatch(SharedServices::mayChange)
                && classes.stream().anyMatch(threads::isForThreads);
    }
}
