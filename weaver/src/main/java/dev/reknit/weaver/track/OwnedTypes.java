package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The types known so far to occur in the state of checkpointed objects. A class is <i>owned</i> if it, or one of its
 * supertypes, is such a type. Thread-safe.
 */
final class OwnedTypes {
    /** The interface of classes whose instances log their changes. */
    static final String TRACKED = "dev/reknit/runtime/state/Tracked";

    /** The interface of classes whose instances can be saved. */
    static final String SAVEABLE = "dev/reknit/runtime/encoding/types/Saveable";

    /** The maximum number of owned types. Instances of further types are copied instead of tracked. */
    private static final int LIMIT = 20_000;

    private final ClassIndex index;
    private final String wovenInterface;
    /** Identifies the library classes, which never count as owned, since they stay unwoven. */
    private final LibraryClasses libraries;

    private final Set<String> owned = ConcurrentHashMap.newKeySet();
    /** The superclasses of owned types. They are tracked too, but their other subclasses are not owned. */
    private final Set<String> inherited = ConcurrentHashMap.newKeySet();
    /** The owned types, their superclasses, and the nestmates of both, which {@link #mayConcern} accepts by name. */
    private final Set<String> candidates = ConcurrentHashMap.newKeySet();
    /** A cache of the direct supertypes of each class, without those of the platform. */
    private final Map<String, List<String>> supertypesByName = new ConcurrentHashMap<>();

    /**
     * Creates an empty set.
     *
     * @param wovenInterface the interface that identifies classes which are already woven
     */
    OwnedTypes(ClassIndex index, String wovenInterface, LibraryClasses libraries) {
        this.libraries = libraries;
        this.index = index;
        this.wovenInterface = wovenInterface;
    }

    /** Adds the types in an object's state. */
    void add(StateTypes types) {
        if (owned.size() < LIMIT) {
            types.declared().forEach(this::add);
            Set<String> superclasses = libraries.inherited(types, /* isSaved= */ wovenInterface.equals(SAVEABLE));
            inherited.addAll(superclasses);
            superclasses.forEach(this::addCandidatesOfNest);
        }
    }

    private void add(String name) {
        if (owned.add(name)) {
            addCandidatesOfNest(name);
        }
    }

    private void addCandidatesOfNest(String name) {
        if (candidates.add(name)) {
            index.find(name).ifPresent(each -> addCandidatesOfNest(each.nest()));
        }
    }

    private void addCandidatesOfNest(ClassModel.Nest nest) {
        if (nest.host() != null) {
            addCandidatesOfNest(nest.host());
        }
        nest.members().forEach(candidates::add);
    }

    LibraryClasses libraries() {
        return libraries;
    }

    /** Whether a class is a superclass of an owned one. */
    boolean isInherited(String name) {
        return inherited.contains(name);
    }

    /**
     * Returns whether a class or one of its nest mates may be owned. Returns quickly if no type is owned.
     *
     * @param near the first place to search for the class files of supertypes
     */
    boolean mayConcern(byte[] classFile, ClassIndex.ClassFiles near) {
        if (candidates.isEmpty()) {
            return false;
        }
        RawClassFile pool = RawClassFile.of(classFile).orElse(null);
        String name = pool == null ? null : pool.name();
        if (pool == null || name == null) {
            return false;
        }
        return candidates.contains(name) || isAnyOwned(supertypes(pool), near);
    }

    /** Whether a class is owned. */
    boolean isOwned(ClassModel type) {
        List<String> supertypes = type.supertypes();
        supertypes.removeIf(RawClassFile::isPlatform);
        return (owned.contains(type.name()) || isAnyOwned(supertypes, index::read))
                && !libraries.contains(type.name())
                && !index.ephemerals().includes(type.name());
    }

    /** Returns whether any of the types or their supertypes is owned, or shows that the class is already woven. */
    private boolean isAnyOwned(List<String> names, ClassIndex.ClassFiles near) {
        Set<String> seen = new HashSet<>(names);
        Deque<String> pending = new ArrayDeque<>(seen);
        for (String next = pending.poll(); next != null; next = pending.poll()) {
            if (next.equals(wovenInterface) || owned.contains(next)) {
                return true;
            }
            for (String each : directSupertypes(next, near)) {
                if (seen.add(each)) {
                    pending.add(each);
                }
            }
        }
        return false;
    }

    private List<String> directSupertypes(String name, ClassIndex.ClassFiles near) {
        List<String> known = supertypesByName.get(name);
        if (known == null) {
            known = readSupertypes(name, near);
            supertypesByName.put(name, known);
        }
        return known;
    }

    private List<String> readSupertypes(String name, ClassIndex.ClassFiles near) {
        try {
            byte[] bytes = near.read(name);
            byte[] classFile = bytes == null ? index.read(name) : bytes;
            return classFile == null
                    ? List.of()
                    : RawClassFile.of(classFile).map(OwnedTypes::supertypes).orElse(List.of());
        } catch (RuntimeException | LinkageError unreadable) {
            return List.of();
        }
    }

    static List<String> supertypes(RawClassFile pool) {
        List<String> names = new ArrayList<>(pool.interfaces());
        String superName = pool.superName();
        if (superName != null) {
            names.add(superName);
        }
        names.removeIf(RawClassFile::isPlatform);
        return names;
    }

    /** Returns the names of the owned types, sorted. */
    Set<String> names() {
        return new TreeSet<>(owned);
    }

    /** Returns the names of the superclasses of owned types, sorted. */
    Set<String> inherited() {
        return new TreeSet<>(inherited);
    }
}
