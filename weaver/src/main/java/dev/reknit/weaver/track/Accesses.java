package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MemberReference;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A build-wide index of the classes that access package-private or protected fields of other classes. One thread adds
 * the classes and calls {@link #finish}; after that, the index is thread-safe.
 */
final class Accesses {
    private final ClassIndex index;
    /** The field references of each class, until {@link #finish} resolves them. */
    private final Map<String, List<MemberReference>> pendingReferences = new TreeMap<>();

    /** The field names for which {@link #mayBeWrittenIndirectly} holds. */
    private final Set<String> indirectlyWrittenNames = new HashSet<>();
    /** For each class, another class that is already woven and calls its write barrier. */
    private final Map<String, String> wovenAccessors = new ConcurrentHashMap<>();

    /** For each accessing class, its field references and their declarations. */
    private final Map<String, Map<MemberReference, MemberReference>> byAccessor = new ConcurrentHashMap<>();
    /** For each declared field, the other classes that access it. */
    private final Map<MemberReference, Set<String>> byField = new ConcurrentHashMap<>();

    private volatile boolean isFinished;

    Accesses(ClassIndex index) {
        this.index = index;
    }

    /** Adds a class of the build, whether or not it will be woven. */
    void add(String name, RawClassFile pool, byte[] classFile) {
        pendingReferences.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(nonPlatformFields(pool));
        if (FieldChoice.mayWriteIndirectly(classFile)) {
            pool.strings().forEach(each -> indirectlyWrittenNames.add(reachOf(name) + each));
        }
        for (MemberReference each : pool.methods()) {
            if (each.name().equals(Names.TOUCH) && !each.owner().equals(name)) {
                // The descriptor begins with "(L", and then the class that declares the field.
                String declaring =
                        each.descriptor().substring(2, each.descriptor().indexOf(';'));
                wovenAccessors.put(declaring, name);
            }
        }
    }

    /** Resolves the field references. Call this after all classes were added. */
    void finish() {
        pendingReferences.forEach((name, references) -> {
            unresolvedNames(references).forEach(each -> indirectlyWrittenNames.add(reachOf(name) + each));
            Map<MemberReference, MemberReference> foreignFields = foreignFields(name, references);
            byte[] classFile = foreignFields.isEmpty() ? null : index.tryRead(name);
            if (classFile != null) {
                addUses(name, new FieldUses(index, foreignFields).in(classFile));
            }
        });
        pendingReferences.clear();
        isFinished = true;
    }

    private void addUses(String name, FieldUses uses) {
        indirectlyWrittenNames.addAll(uses.byHandles());
        if (!uses.found().isEmpty()) {
            byAccessor.put(name, uses.found());
            uses.found()
                    .values()
                    .forEach(each ->
                            byField.computeIfAbsent(each, _ -> new TreeSet<>()).add(name));
        }
    }

    /** Returns the names of the fields whose declaration is not found. Any field of such a name may be meant. */
    private Set<String> unresolvedNames(List<MemberReference> references) {
        return references.stream()
                .filter(each -> resolve(each) == null)
                .map(MemberReference::name)
                .collect(Collectors.toSet());
    }

    /** Maps the references to other classes' package-private or protected state fields to their declarations. */
    private Map<MemberReference, MemberReference> foreignFields(String name, List<MemberReference> references) {
        Map<MemberReference, MemberReference> foreignFields = new HashMap<>();
        for (MemberReference each : references) {
            MemberReference declared = resolve(each);
            if (declared != null && !declared.owner().equals(name) && isPackageOrProtectedState(declared)) {
                foreignFields.put(each, declared);
            }
        }
        return foreignFields;
    }

    /**
     * Resolves a reference to its declaration (The Java Virtual Machine Specification, section 5.4.3.2); null if it is
     * not found.
     */
    private @Nullable MemberReference resolve(MemberReference reference) {
        Set<String> seen = new HashSet<>();
        String owner = reference.owner();
        while (owner != null && seen.add(owner)) {
            ClassModel type = index.find(owner).orElse(null);
            if (type == null) {
                return null;
            }
            if (field(type, reference) != null || type.isInterface() || RawClassFile.isPlatform(owner)) {
                return new MemberReference(owner, reference.name(), reference.descriptor());
            }
            owner = type.superName();
        }
        return null;
    }

    private boolean isPackageOrProtectedState(MemberReference declared) {
        return index.find(declared.owner())
                .map(type -> field(type, declared))
                .filter(field -> FieldChoice.isPackagePrivateOrProtected(field)
                        && field.role().isRolledBack())
                .isPresent();
    }

    private static @Nullable FieldModel field(ClassModel type, MemberReference reference) {
        return type.fields().stream()
                .filter(each -> each.name().equals(reference.name())
                        && each.descriptor().equals(reference.descriptor()))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether {@link #finish} has been called. */
    boolean isFinished() {
        return isFinished;
    }

    /**
     * Returns whether a field of this name may be written by reflection or a handle, or a reference to it is
     * unresolved.
     */
    boolean mayBeWrittenIndirectly(String owner, String field) {
        return indirectlyWrittenNames.contains(field) || indirectlyWrittenNames.contains(reachOf(owner) + field);
    }

    /** In libraries, a name counts only in its package. Among thousands of classes, some other has each common name. */
    private String reachOf(String type) {
        return index.weavesLibrary() ? type.substring(0, type.lastIndexOf('/') + 1) : "";
    }

    /** Returns the classes, other than the declaring one, that write a field or read a mutable value from it. */
    Set<String> accessorsOf(MemberReference declared) {
        return byField.getOrDefault(declared, Set.of());
    }

    /**
     * Returns the fields of other classes that a class writes or reads a mutable value from, as a map from reference to
     * declaration. Before {@link #finish}, the class is analysed on demand.
     */
    Map<MemberReference, MemberReference> accessedBy(ClassModel type, byte[] classFile) {
        String name = type.name();
        if (isFinished) {
            return byAccessor.getOrDefault(name, Map.of());
        }
        RawClassFile pool = RawClassFile.of(classFile).orElse(null);
        if (pool == null) {
            return Map.of();
        }
        List<MemberReference> references = nonPlatformFields(pool);
        // Drop references to the class's own fields, because resolving them would read its class file again.
        references.removeIf(each -> each.owner().equals(name) && field(type, each) != null);
        Map<MemberReference, MemberReference> foreignFields = foreignFields(name, references);
        return foreignFields.isEmpty()
                ? Map.of()
                : new FieldUses(index, foreignFields).in(classFile).found();
    }

    private static List<MemberReference> nonPlatformFields(RawClassFile pool) {
        List<MemberReference> fields = new ArrayList<>(pool.fields());
        fields.removeIf(each -> RawClassFile.isPlatform(each.owner()));
        return fields;
    }

    /** Returns whether no access to another class's package-private or protected field was found. */
    boolean isEmpty() {
        return byAccessor.isEmpty() && wovenAccessors.isEmpty();
    }

    /** Returns whether a class is known to access package-private or protected fields of other classes. */
    boolean isAccessor(String name) {
        return byAccessor.containsKey(name);
    }

    /** Returns another class that is already woven, and calls the write barrier of the given class; or null. */
    @Nullable
    String wovenAccessorOf(String name) {
        return wovenAccessors.get(name);
    }

    /** Returns one line of text for each accessing class and field. */
    Set<String> describe() {
        Set<String> names = new TreeSet<>();
        byAccessor.forEach((name, fields) ->
                fields.values().forEach(each -> names.add(name + " " + each.owner() + "." + each.name())));
        return names;
    }
}
