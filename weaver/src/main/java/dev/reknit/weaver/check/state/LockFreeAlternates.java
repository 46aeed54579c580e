package dev.reknit.weaver.check.state;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.Hierarchy.Located;
import dev.reknit.weaver.check.MemberAccesses;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Finds the alternates of an atomic method that need none of its locks, because they neither write a field of its
 * object or arguments, nor obtain a reference to mutable state from one. A query that yields a value, such as
 * {@code prices.get(name)}, obtains none. The search follows each call that names one of their types. An alternate that
 * it cannot follow needs the locks. Not thread-safe.
 */
public final class LockFreeAlternates {
    /** The methods of the JDK's collections and atomics that return a primitive, an element, or a copy. */
    private static final Set<String> QUERIES =
            Set.of("size", "isEmpty", "contains", "containsKey", "get", "getOrDefault", "peek", "sum", "copyOf");

    /** A generic signature whose type arguments, the first group, are plain classes. */
    private static final Pattern OF_PLAIN_CLASSES = Pattern.compile("L[^;<]+<((?:L[^;<]+;)+)>;");

    private final ClassIndex index;
    private final Types types;

    /** The classes of the objects that the method locks. */
    private final List<String> locked = new ArrayList<>();

    private LockFreeAlternates(ClassModel type, MethodModel method, ClassIndex index) {
        this.index = index;
        this.types = new Types(index);
        locked.add(type.name());
        for (Type each : method.parameters()) {
            if (each.getSort() == Type.OBJECT && !RawClassFile.isPlatform(each.getInternalName())) {
                locked.add(each.getInternalName());
            }
        }
    }

    /** Returns those of the names whose methods need no lock. */
    public static List<String> of(ClassModel type, MethodModel method, List<String> alternates, ClassIndex index) {
        LockFreeAlternates search = new LockFreeAlternates(type, method, index);
        Hierarchy hierarchy = new Hierarchy(type, index);
        return alternates.stream()
                .filter(name -> hierarchy.methods(name).stream().noneMatch(each -> search.needsLocks(each)))
                .toList();
    }

    private boolean needsLocks(Located alternate) {
        MethodModel method = alternate.method();
        return usesState(new Use(false, alternate.owner(), method.name(), method.descriptor()), new HashSet<>());
    }

    private boolean usesState(Use called, Set<Use> seen) {
        if (!seen.add(called)) {
            return false;
        }
        for (ClassModel type : superclasses(called)) {
            MethodModel method = type.method(called.name(), called.descriptor()).orElse(null);
            if (method != null) {
                List<Access> accesses = MemberAccesses.of(type.name(), index).get(called.member());
                return accesses == null
                        || method.has(Opcodes.ACC_ABSTRACT)
                        || method.has(Opcodes.ACC_NATIVE)
                        || accesses.stream().anyMatch(each -> usesState(each, seen));
            }
        }
        return true;
    }

    private boolean usesState(Access access, Set<Use> seen) {
        Use use = access.use;
        if (!use.isField()) {
            return namesLocked(use) && usesState(use, seen);
        }
        if (!isLocked(use.owner())) {
            // An object that stores a locked one, as an inner class does, may change it later.
            return access.isWrite() && isLocked(Type.getType(use.descriptor()));
        }
        FieldModel field = superclasses(use).stream()
                .flatMap(each -> each.field(use.name()).stream())
                .findFirst()
                .orElse(null);
        if (field == null) {
            return true;
        }
        boolean readsValue =
                !access.isWrite() && (isValue(use.descriptor(), new HashSet<>()) || isQueried(field, access));
        return State.has(field) && !readsValue;
    }

    /** Returns whether the object that is read from a field goes only to a query of the JDK that yields values. */
    private boolean isQueried(FieldModel field, Access read) {
        Access consumer = read.next;
        while (consumer != null && consumer.origin != read) {
            consumer = consumer.next;
        }
        if (consumer == null || consumer.isLambda() || read.isDuplicated || !isQuery(consumer.use)) {
            return false;
        }
        return Type.getReturnType(consumer.use.descriptor()).getSort() < Type.ARRAY || holdsOnlyValues(field);
    }

    private boolean isQuery(Use use) {
        String owner = use.owner();
        return !use.isField()
                && QUERIES.contains(use.name())
                && RawClassFile.isPlatform(owner)
                && (types.is(owner, "java/util/Collection")
                        || types.is(owner, "java/util/Map")
                        || owner.startsWith("java/util/concurrent/atomic/"));
    }

    private boolean holdsOnlyValues(FieldModel field) {
        Matcher signature = OF_PLAIN_CLASSES.matcher(Objects.requireNonNullElse(field.signature(), ""));
        return signature.matches()
                && RawClassFile.isPlatform(Type.getType(field.descriptor()).getInternalName())
                && Arrays.stream(signature.group(1).split("(?<=;)")).allMatch(each -> isValue(each, new HashSet<>()));
    }

    private boolean namesLocked(Use called) {
        return isLocked(called.owner())
                || Arrays.stream(Type.getArgumentTypes(called.descriptor())).anyMatch(this::isLocked);
    }

    private boolean isLocked(Type type) {
        return type.getSort() == Type.OBJECT && isLocked(type.getInternalName());
    }

    private boolean isLocked(String name) {
        return !RawClassFile.isPlatform(name)
                && locked.stream().anyMatch(each -> types.is(each, name) || types.is(name, each));
    }

    /** Returns whether a type is primitive, immutable in the JDK, an enum, or a record of such types. */
    private boolean isValue(String descriptor, Set<String> seenRecords) {
        Type type = Type.getType(descriptor);
        if (type.getSort() <= Type.ARRAY) {
            return type.getSort() < Type.ARRAY;
        }
        if (CapturableTypes.verdict(type.getClassName()).kind() == CapturableTypes.Kind.SHARED) {
            return true;
        }
        ClassModel model = index.find(type.getInternalName()).orElse(null);
        if (model == null || !"java/lang/Record".equals(model.superName())) {
            return model != null && (model.access() & Opcodes.ACC_ENUM) != 0;
        }
        return !seenRecords.add(descriptor)
                || model.fields().stream().allMatch(each -> each.isStatic() || isValue(each.descriptor(), seenRecords));
    }

    private List<ClassModel> superclasses(Use use) {
        return index.find(use.owner())
                .map(each -> new Hierarchy(each, index).classes())
                .orElse(List.of());
    }
}
