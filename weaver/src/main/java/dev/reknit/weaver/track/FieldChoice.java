package dev.reknit.weaver.track;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.model.RawClassFile;
import java.util.List;
import java.util.function.BiPredicate;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Decides whether each field of a tracked nest is logged or copied. A field is logged if only woven code, in the nest
 * or woven for it, can write the field or expose an untracked object from it.
 *
 * @param handles whether code of the nest may write fields by reflection or handles, which no barrier sees
 * @param closed tests whether all code outside the nest that uses a package-private or protected field is woven for it
 */
record FieldChoice(ClassIndex index, boolean handles, BiPredicate<ClassModel, FieldModel> closed) {
    /** The constant pool entries that reveal field writes by reflection, handles, updaters or {@code Unsafe}. */
    private static final List<String> INDIRECT_WRITES = List.of(
            "findSetter",
            "unreflectSetter",
            "findVarHandle",
            "unreflectVarHandle",
            "()Ljava/lang/invoke/MethodHandles$Lookup;",
            "java/lang/reflect/Field",
            "java/util/concurrent/atomic/AtomicIntegerFieldUpdater",
            "java/util/concurrent/atomic/AtomicLongFieldUpdater",
            "java/util/concurrent/atomic/AtomicReferenceFieldUpdater",
            "sun/misc/Unsafe",
            "jdk/internal/misc/Unsafe");

    /** Returns a choice that logs only private fields. */
    static FieldChoice ofPrivate(ClassIndex index, boolean handles) {
        return new FieldChoice(index, handles, (type, field) -> false);
    }

    /** Returns whether a class may write fields other than by {@code putfield}. */
    static boolean usesHandles(byte[] classFile) {
        return new RawClassFile(classFile).hasTextBeginning(INDIRECT_WRITES);
    }

    /** Returns the state fields of a class that are logged, including final ones. */
    List<FieldModel> logged(ClassModel type) {
        return type.fields().stream()
                .filter(each -> State.has(each) && isLogged(type, each))
                .toList();
    }

    /** Returns the state fields of a class that are copied. */
    List<FieldModel> copied(ClassModel type) {
        return type.fields().stream()
                .filter(each -> State.has(each) && !isLogged(type, each))
                .toList();
    }

    private boolean isLogged(ClassModel type, FieldModel field) {
        if (field.isFinal()) {
            return isShared(field.descriptor()) || hasOnlyWovenUsers(type, field);
        }
        return !handles && hasOnlyWovenUsers(type, field);
    }

    private boolean hasOnlyWovenUsers(ClassModel type, FieldModel field) {
        return isPrivate(field) || (isNear(field) && closed.test(type, field));
    }

    /**
     * Returns whether a field is private. Synthetic fields, such as the outer instance and captured variables, count as
     * private, because no source code can name them.
     */
    static boolean isPrivate(FieldModel field) {
        return (field.access() & (Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC)) != 0;
    }

    /** Returns whether a field is a package-private or protected instance field. */
    static boolean isNear(FieldModel field) {
        return (field.access() & Opcodes.ACC_PUBLIC) == 0 && !isPrivate(field) && !field.isStatic();
    }

    /** Returns whether a field's declared type does not determine whether its value is tracked. */
    boolean isUncertain(FieldModel field) {
        return !field.descriptor().startsWith("[") && !isShared(field.descriptor());
    }

    /** Returns whether a field may refer, directly or indirectly, to an object that cannot report its changes. */
    boolean hasPart(ClassModel holder, FieldModel field) {
        String descriptor = field.descriptor();
        if (!isUncertain(field)) {
            return descriptor.startsWith("[");
        }
        String name = Type.getType(descriptor).getInternalName();
        return RawClassFile.isPlatform(name)
                || index.find(name)
                        .filter(each -> reportsOwnWrites(each, holder))
                        .isEmpty();
    }

    /**
     * Returns whether only a class's own, woven code can change its instances. A record is not woven, so it cannot
     * report that a mutable component was read.
     */
    private boolean reportsOwnWrites(ClassModel type, ClassModel holder) {
        if ("java/lang/Record".equals(type.superName())) {
            return type.fields().stream().allMatch(each -> each.isStatic() || isShared(each.descriptor()));
        }
        return (type.access() & Opcodes.ACC_ABSTRACT) == 0
                && "java/lang/Object".equals(type.superName())
                && type.fields().stream().filter(State::has).allMatch(FieldChoice::isPrivate)
                && (Application.isWovenAsState(type) || isWovenWith(type, holder));
    }

    /** Returns whether a class is in the same module as its holder. A class of any other module may stay unwoven. */
    private boolean isWovenWith(ClassModel type, ClassModel holder) {
        Origin origin = index.origin(type.name());
        return !origin.isOutOfReach()
                && origin.kind() != Origin.Kind.BUNDLE
                && origin.equals(index.origin(holder.name()));
    }

    /**
     * Returns whether a class has state, and all of it is in final fields of types that the runtime treats as values.
     */
    boolean hasValuesOnly(ClassModel type) {
        List<FieldModel> state = type.fields().stream().filter(State::has).toList();
        return !state.isEmpty() && state.stream().allMatch(each -> each.isFinal() && isValue(each.descriptor()));
    }

    private boolean isValue(String descriptor) {
        Type type = Type.getType(descriptor);
        return isShared(descriptor)
                && (type.getSort() != Type.OBJECT
                        || isEnum(type.getInternalName())
                        || index.find(type.getInternalName())
                                .filter(each -> (each.access() & Opcodes.ACC_FINAL) != 0)
                                .isPresent());
    }

    /** Returns whether values of a type are immutable: primitives, enums, and the types that are shared by name. */
    boolean isShared(String descriptor) {
        Type type = Type.getType(descriptor);
        return switch (type.getSort()) {
            case Type.ARRAY -> false;
            case Type.OBJECT ->
                CapturableTypes.verdict(type.getClassName()).kind() == Kind.SHARED || isEnum(type.getInternalName());
            default -> true;
        };
    }

    private boolean isEnum(String name) {
        return !RawClassFile.isPlatform(name)
                && index.find(name)
                        .filter(each -> (each.access() & Opcodes.ACC_ENUM) != 0)
                        .isPresent();
    }
}
