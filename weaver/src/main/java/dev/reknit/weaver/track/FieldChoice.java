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
 * Decides how each state field of a tracked nest is rolled back. A field is <i>logged</i> if all code that uses it has
 * barriers, which write its old value to the undo log. Any other field is <i>copied</i> in advance. A final field has
 * no old value; it counts as logged if its value is immutable, or if barriers see each read that hands the value out.
 *
 * <p>The class also answers what the declared type of a field says about its values.
 *
 * @param hasIndirectWrites whether code of the nest may write fields by reflection or handles, which no barrier sees
 * @param areOutsideUsersWoven tests whether all code outside the nest that uses a package-private or protected field
 *     gets barriers for it
 */
record FieldChoice(
        ClassIndex index, boolean hasIndirectWrites, BiPredicate<ClassModel, FieldModel> areOutsideUsersWoven) {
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

    /** Returns an instance for a caller that only asks about declared types, which do not depend on a nest. */
    static FieldChoice forTypeQueries(ClassIndex index) {
        return new FieldChoice(index, /* hasIndirectWrites= */ false, (type, field) -> false);
    }

    /** Returns whether a class may write fields other than by {@code putfield}. */
    static boolean mayWriteIndirectly(byte[] classFile) {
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

    /** Returns the transient fields of a class that are copied. Those of a library's resource are not rolled back. */
    List<FieldModel> copiedTransients(ClassModel type) {
        return type.fields().stream()
                .filter(each -> State.isNotStored(each) && !index.weavesLibrary() && !isLogged(type, each))
                .toList();
    }

    private boolean isLogged(ClassModel type, FieldModel field) {
        if (field.isFinal()) {
            return needsNoCopy(field.descriptor()) || hasOnlyWovenUsers(type, field);
        }
        return !hasIndirectWrites && hasOnlyWovenUsers(type, field);
    }

    private boolean hasOnlyWovenUsers(ClassModel type, FieldModel field) {
        return isPrivate(field) || (isPackagePrivateOrProtected(field) && areOutsideUsersWoven.test(type, field));
    }

    /**
     * Returns whether a field is private. Synthetic fields, such as the outer instance and captured variables, count as
     * private, because no source code can name them.
     */
    static boolean isPrivate(FieldModel field) {
        return (field.access() & (Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC)) != 0;
    }

    /** Returns whether a field is a package-private or protected instance field. */
    static boolean isPackagePrivateOrProtected(FieldModel field) {
        return (field.access() & Opcodes.ACC_PUBLIC) == 0 && !isPrivate(field) && !field.isStatic();
    }

    // ---- what a declared type says about its values

    /**
     * Returns whether only the runtime can tell if a field's value is tracked. That holds for every mutable type except
     * arrays, which never are.
     */
    boolean isTrackingUncertain(FieldModel field) {
        return isTrackingUncertain(field.descriptor());
    }

    boolean isTrackingUncertain(String descriptor) {
        return !descriptor.startsWith("[") && !needsNoCopy(descriptor);
    }

    /** Returns whether a field may refer, directly or indirectly, to an object that cannot report its changes. */
    boolean mayReachUntracked(ClassModel holder, FieldModel field) {
        String descriptor = field.descriptor();
        if (descriptor.startsWith("[")) {
            return true;
        }
        if (needsNoCopy(descriptor)) {
            return false;
        }
        String name = Type.getType(descriptor).getInternalName();
        ClassModel type =
                RawClassFile.isPlatform(name) ? null : index.find(name).orElse(null);
        return type == null || !reportsOwnWrites(type, holder);
    }

    /**
     * Returns whether only a class's own, woven code can change its instances. A record is not woven, so it cannot
     * report that a mutable component was read.
     */
    private boolean reportsOwnWrites(ClassModel type, ClassModel holder) {
        if ("java/lang/Record".equals(type.superName())) {
            return type.fields().stream().allMatch(each -> each.isStatic() || needsNoCopy(each.descriptor()));
        }
        // The fields of an abstract class, or of one with a superclass, are not all the fields that its objects have.
        return (type.access() & Opcodes.ACC_ABSTRACT) == 0
                && "java/lang/Object".equals(type.superName())
                && type.fields().stream().filter(State::has).allMatch(FieldChoice::isPrivate)
                && (Application.isWovenAsState(type) || isWovenWith(type, holder));
    }

    /**
     * Returns whether a class is certain to be woven with its holder, because both come from the same module, jar or
     * folder. That does not hold for a bundle, a jar that also contains the libraries of the application.
     */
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

    /** Mirrors the runtime, which trusts the declared type of a field only if no subclass can add mutable state. */
    private boolean isValue(String descriptor) {
        Type type = Type.getType(descriptor);
        return needsNoCopy(descriptor)
                && (type.getSort() != Type.OBJECT
                        || isEnum(type.getInternalName())
                        || index.find(type.getInternalName())
                                .filter(each -> (each.access() & Opcodes.ACC_FINAL) != 0)
                                .isPresent());
    }

    /**
     * Returns whether a rollback keeps values of a type by reference: primitives, enums, and the types that the runtime
     * knows to be immutable, like {@code String}, or never to be state, like a lock.
     */
    boolean needsNoCopy(String descriptor) {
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
