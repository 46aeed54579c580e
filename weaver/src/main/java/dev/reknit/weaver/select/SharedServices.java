package dev.reknit.weaver.select;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.OwnsStateCheck;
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
import java.util.function.Predicate;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Asks whether the thread-safe objects in the fields of a class with state are services, whose changes must stay, or
 * data. The runtime asks about those objects of libraries that the declared types do not show.
 *
 * @param subtypes returns the known direct subtypes of a type
 */
record SharedServices(ClassPlan plan, AnnotationUse at, StateWrites writes, Function<String, Set<String>> subtypes) {
    /** Rejects the meters that a durable class would save. A rollback would reset their counts of failures. */
    static void checkSavedMeters(AnnotationUse at, Problems problems) {
        for (FieldModel field : at.type().fields()) {
            String held = undeclaredType(field, at);
            if (held != null && isMeter(held, at)) {
                ask("would save a", held, field, at, problems);
            }
        }
    }

    private static boolean isMeter(String name, AnnotationUse at) {
        return CapturableTypes.isMeter(name.replace('/', '.'))
                || (!RawClassFile.isPlatform(name)
                        && at.index().find(name).stream()
                                .flatMap(each -> each.supertypes().stream())
                                .anyMatch(each -> isMeter(each, at)));
    }

    /** Rejects the thread-safe objects of the JDK that a class is given. Those that it creates are its data. */
    static void checkGiven(AnnotationUse at, Problems problems) {
        for (FieldModel field : at.type().fields()) {
            String held = undeclaredType(field, at);
            if (held != null
                    && ConcurrentWrites.isConcurrent(held)
                    && !isShared(held.replace('/', '.'))
                    && isGiven(field, at.type())) {
                ask("is given a", held, field, at, problems);
            }
        }
    }

    /** Rejects the thread-safe objects of libraries, and warns of the application's own that the class is given. */
    void check(Predicate<String> isCopiedLibrary, Problems problems) {
        // A durable object owns all that it saves, and a subclass may declare that it owns its state.
        boolean needsDeclarations = plan.durable() == null
                && (plan.type().access() & Opcodes.ACC_ABSTRACT) == 0
                && subtypes.apply(plan.type().name()).isEmpty();
        for (FieldModel field : plan.type().fields()) {
            String name = undeclaredType(field, at);
            ClassModel held = name == null ? null : at.index().find(name).orElse(null);
            if (held == null || isNoData(held)) {
                continue;
            }
            if (!isGiven(field, plan.type())) { // A library's object that is given may be a container's bean.
                if (needsDeclarations && isCopiedLibrary.test(held.name()) && isThreadSafe(held)) {
                    ask("has a", held.name(), field, at, problems);
                }
            } else if (plan.durable() == null && mayBeService(held)) {
                problems.warning(
                        WeaveCode.STATE_MAY_BE_SERVICE,
                        at,
                        "is given a " + held.binaryName() + " in " + field.name()
                                + ", which other threads may use, so a rollback can undo their changes or end the"
                                + " retries; if it is a service, mark its class @Ephemeral; if it is data, change it"
                                + " only in @Atomic methods");
            }
        }
    }

    private static void ask(String verb, String held, FieldModel field, AnnotationUse at, Problems problems) {
        problems.error(
                at,
                verb + " thread-safe " + held.replace('/', '.') + " in " + field.name() + "; "
                        + CapturableTypes.SERVICE_OR_DATA);
    }

    /** Returns the internal name of the type of a state field, or null if the field needs no further declaration. */
    private static @Nullable String undeclaredType(FieldModel field, AnnotationUse at) {
        Type type = Type.getType(field.descriptor());
        return type.getSort() == Type.OBJECT
                        && mayChange(field)
                        && field.annotation(OwnsStateCheck.ANNOTATION).isEmpty()
                        && at.index()
                                .annotation(at.type(), OwnsStateCheck.ANNOTATION)
                                .isEmpty()
                ? type.getInternalName()
                : null;
    }

    /** Returns whether the objects of a type are values, loggers, meters or the like, which no call copies. */
    private boolean isNoData(ClassModel type) {
        return isShared(type.binaryName())
                || CapturableTypes.isMeter(type.binaryName())
                || type.name().equals("java/lang/Enum")
                || type.name().equals("java/lang/Throwable")
                || at.index().ephemerals().includes(type.name())
                || type.supertypes().stream()
                        .flatMap(each -> at.index().find(each).stream())
                        .anyMatch(this::isNoData);
    }

    /** The part of the runtime's test that needs no object: a library's class that has state, and synchronizes. */
    private boolean isThreadSafe(ClassModel type) {
        List<ClassModel> classes = at.index().withSuperclasses(type).stream()
                .filter(each -> !RawClassFile.isPlatform(each.name()))
                .toList();
        return classes.stream().anyMatch(this::hasConcurrentContents)
                || (classes.stream().flatMap(each -> each.fields().stream()).anyMatch(SharedServices::mayChange)
                        && classes.stream().anyMatch(this::synchronizes));
    }

    /** A library's collection may keep its contents in a transient field. */
    private boolean hasConcurrentContents(ClassModel type) {
        return (at.types().is(type.name(), "java/util/Collection") || at.types().is(type.name(), "java/util/Map"))
                && type.fields().stream()
                        .anyMatch(each -> each.role().isRolledBack()
                                && each.isFinal()
                                && ConcurrentWrites.isConcurrent(
                                        each.descriptor().substring(1)));
    }

    private boolean synchronizes(ClassModel type) {
        boolean isSerializable = at.types().is(type.name(), "java/io/Serializable");
        return type.fields().stream()
                        .filter(each -> each.role().isSaved())
                        .anyMatch(each -> each.descriptor().startsWith("Ljava/util/concurrent/locks/")
                                || (each.isFinal()
                                        && ConcurrentWrites.isConcurrent(
                                                each.descriptor().substring(1)))
                                || ((each.access() & Opcodes.ACC_VOLATILE) != 0 && !isSerializable))
                || type.methods().stream()
                        .filter(each -> !each.isStatic())
                        .anyMatch(each -> each.has(Opcodes.ACC_SYNCHRONIZED)
                                || writes
                                        .accessesIn(type)
                                        .getOrDefault(each.name() + each.descriptor(), List.of())
                                        .stream()
                                        .anyMatch(access -> access.monitor != null));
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

    private static boolean isGiven(FieldModel field, ClassModel type) {
        List<MethodModel.FieldWrite> writes = type.methods().stream()
                .flatMap(each -> each.writes().stream())
                .filter(each -> each.field().equals(field.name()))
                .toList();
        return InjectedFields.hasInjectionAnnotation(field)
                || (!writes.isEmpty() && writes.stream().allMatch(MethodModel.FieldWrite::isGiven));
    }

    private boolean mayBeService(ClassModel held) {
        if (!Application.of(at.index(), plan.type().name()).has(held.name())) {
            return false;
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
                && classes.stream().anyMatch(new ConcurrentWrites(plan, at.index(), writes)::isForThreads);
    }
}
