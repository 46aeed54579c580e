package dev.reknit.weaver.rules;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassIndex.ClassFiles;
import dev.reknit.weaver.model.RawClassFile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the names and inheritable annotations of supertypes, reading each class file once. Safe for use by several
 * threads.
 */
final class Supertypes {
    private static final String TOP = "java/lang/Object";

    private final ClassIndex index;
    private final boolean ofPlatformToo;
    private final List<byte[]> annotations;
    private final Map<String, Known> known = new ConcurrentHashMap<>();

    /**
     * The cached facts about a supertype.
     *
     * @param above the type itself and its supertypes, by internal name
     * @param passedOn for each annotation, whether this type or a superclass may have it
     */
    @SuppressWarnings("ArrayRecordComponent") // the array is never compared
    private record Known(Map<String, TypeName> above, boolean[] passedOn) {}

    /**
     * Creates an empty cache.
     *
     * @param ofPlatformToo whether to include the supertypes of platform classes; a platform class's own name is always
     *     included
     * @param annotations the descriptor suffixes of the annotations that may be inherited from superclasses
     */
    Supertypes(ClassIndex index, boolean ofPlatformToo, List<byte[]> annotations) {
        this.index = index;
        this.ofPlatformToo = ofPlatformToo;
        this.annotations = annotations;
    }

    /**
     * Returns the supertypes of a class, excluding the class itself.
     *
     * @param near where class files are looked for first
     */
    List<TypeName> of(RawClassFile pool, ClassFiles near) {
        Map<String, TypeName> names = new LinkedHashMap<>();
        add(pool, names, 0, near);
        return List.copyOf(names.values());
    }

    private void add(RawClassFile pool, Map<String, TypeName> to, int depth, ClassFiles near) {
        addWithAbove(pool.superName(), to, depth, near);
        for (String each : pool.interfaces()) {
            addWithAbove(each, to, depth, near);
        }
    }

    private void addWithAbove(@Nullable String name, Map<String, TypeName> to, int depth, ClassFiles near) {
        if (name != null && !name.equals(TOP)) {
            to.putAll(known(name, depth, near).above());
        }
    }

    /**
     * Whether a superclass may pass on an annotation.
     *
     * @param ending one of the arrays passed to the constructor, compared by identity
     */
    boolean mayPassOn(@Nullable String superclass, byte[] ending, ClassFiles near) {
        int number = annotations.indexOf(ending);
        return superclass != null
                && !RawClassFile.isPlatform(superclass)
                && (number < 0 || known(superclass, 0, near).passedOn()[number]);
    }

    private Known known(String name, int depth, ClassFiles near) {
        Known found = known.get(name);
        if (found == null) {
            found = examine(name, depth, near);
            known.put(name, found);
        }
        return found;
    }

    private Known examine(String name, int depth, ClassFiles near) {
        Map<String, TypeName> above = new LinkedHashMap<>();
        boolean[] passedOn = new boolean[annotations.size()];
        above.put(name, TypeName.of(name));
        boolean platform = RawClassFile.isPlatform(name);
        if ((platform && !ofPlatformToo) || depth > 500) { // such a depth means a cycle, which is reported elsewhere
            return new Known(above, passedOn);
        }
        Optional<RawClassFile> pool = pool(name, near);
        if (pool.isPresent()) {
            add(pool.get(), above, depth + 1, near);
        }
        for (int i = 0; i < passedOn.length && !platform; i++) {
            passedOn[i] = pool.isEmpty()
                    || pool.get().hasTextEnding(annotations.get(i))
                    || mayPassOn(pool.get().superName(), annotations.get(i), near);
        }
        return new Known(above, passedOn);
    }

    private Optional<RawClassFile> pool(String name, ClassFiles near) {
        byte[] classFile;
        try {
            classFile = near.read(name);
            classFile = classFile == null ? index.read(name) : classFile;
        } catch (RuntimeException | LinkageError unreadable) {
            return Optional.empty();
        }
        return classFile == null ? Optional.empty() : RawClassFile.of(classFile);
    }
}
