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
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Finds the alternates of an atomic method that need none of its locks, because they neither write a field of its
 * object or arguments, nor read one that refers to mutable state. The search follows each call that names one of their
 * types. An alternate that it cannot follow needs the locks. Not thread-safe.
 */
public final class LockFreeAlternates {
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
        return field == null || (State.has(field) && (access.isWrite() || !isValue(Type.getType(use.descriptor()))));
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

    private static boolean isValue(Type type) {
        return type.getSort() < Type.ARRAY
                || CapturableTypes.verdict(type.getClassName()).kind() == CapturableTypes.Kind.SHARED;
    }

    private List<ClassModel> superclasses(Use use) {
        return index.find(use.owner())
                .map(each -> new Hierarchy(each, index).classes())
                .orElse(List.of());
    }
}
