package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Computes the allowlist of classes that may be instantiated from a stored state: the declared types of fields,
 * elements, type arguments and parameters of journaled methods, their known subtypes, and transitively the types of
 * their fields. Interfaces are included, because they can be the component types of arrays. Not thread-safe.
 */
final class AllowedClasses {
    private final ClassIndex index;
    private final Subtypes subtypes;
    private final boolean onlyExposed;
    private final Set<String> names = new TreeSet<>();
    private final Set<String> seen = new HashSet<>();
    private final Deque<String> pending = new ArrayDeque<>();

    private AllowedClasses(ClassIndex index, Subtypes subtypes, boolean onlyExposed) {
        this.onlyExposed = onlyExposed;
        this.index = index;
        this.subtypes = subtypes;
    }

    /** The binary names, separated by commas. */
    static String of(ClassModel type, List<MethodModel> journaled, ClassIndex index, Subtypes subtypes) {
        AllowedClasses allowed = new AllowedClasses(index, subtypes, false);
        allowed.add(StateTypes.of(type, journaled, index));
        allowed.follow();
        return String.join(",", allowed.names);
    }

    /**
     * Returns the binary names of the classes, and superclasses, that are not internal to the serialized form of a
     * library.
     */
    static Set<String> exposed(ClassModel type, List<MethodModel> journaled, ClassIndex index, Subtypes subtypes) {
        AllowedClasses allowed = new AllowedClasses(index, subtypes, true);
        allowed.add(StateTypes.of(type, journaled, index));
        allowed.follow();
        return allowed.names;
    }

    private void add(StateTypes types) {
        add(onlyExposed ? types.exposed() : types.declared());
        add(types.enums());
    }

    private void add(Collection<String> found) {
        for (String each : found) {
            if (!RawClassFile.isPlatform(each) && seen.add(each)) {
                pending.add(each);
            }
        }
    }

    private void follow() {
        for (String next = pending.poll(); next != null; next = pending.poll()) {
            ClassModel type = index.find(next).orElse(null);
            if (type != null && !index.ephemerals().includes(next)) {
                if (!type.local()) {
                    names.add(type.binaryName());
                }
                add(type.permitted());
                add(subtypes.of(next));
                add(StateTypes.of(type, index));
            }
        }
    }
}
