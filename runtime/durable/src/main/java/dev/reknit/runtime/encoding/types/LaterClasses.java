package dev.reknit.runtime.encoding.types;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Admits state classes that were woven after their durable class. The agent weaves one class at a time, so the
 * allowlist of a durable class lacks the classes that are loaded later. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class LaterClasses {
    private static volatile @Nullable Judge judge;

    private LaterClasses() {}

    /** Decides from class files which classes are allowed. */
    public interface Judge {
        /**
         * Returns whether recovery may instantiate a class. Does not load the class.
         *
         * @param loader the loader of the durable class
         * @param name the binary name, as stored
         * @param allowed the binary names of the classes that are already allowed
         */
        boolean mayBeMade(ClassLoader loader, String name, Set<String> allowed);
    }

    /** Installs the judge that decides on classes that are not on any allowlist. Called by the agent. */
    public static void ask(Judge installed) {
        judge = installed;
    }

    /** Loads a class that is on no allowlist. Returns null if the class is missing, or no judge allows it. */
    static @Nullable Class<?> find(@Nullable ClassLoader loader, String name, Set<String> allowed) {
        Judge installed = judge;
        if (installed == null || loader == null || !installed.mayBeMade(loader, name, allowed)) {
            return null;
        }
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException | LinkageError gone) {
            return null;
        }
    }
}
