package dev.reknit.weaver.track;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.HashSet;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Decides whether a class that is not on a durable class's allowlist may be instantiated from a store, because it was
 * loaded later or is not loaded yet. That is allowed if it is a direct or indirect subtype of a listed type, and the
 * weaver makes it saveable; an enum or a record need not be woven for that. Reads only class files.
 */
record LaterClass(ClassIndex index, TrackingDecisions.Scope scope, Decisions decisions) {
    private static final int NOT_MADE = Opcodes.ACC_INTERFACE | Opcodes.ACC_ANNOTATION | Opcodes.ACC_MODULE;
    private static final int NOT_WOVEN = Opcodes.ACC_ENUM | Opcodes.ACC_RECORD;

    /**
     * Returns whether the class may be instantiated.
     *
     * @param name the internal name
     * @param known the internal names on the durable class's allowlist
     */
    boolean mayBeMade(String name, Set<String> known) {
        if (RawClassFile.isPlatform(name) || !scope.covers(name)) {
            return false;
        }
        ClassModel type = index.find(name).orElse(null);
        return type != null
                && type.name().equals(name)
                && !type.local()
                && (type.access() & NOT_MADE) == 0
                && !GeneratedClasses.isContainerMade(name, (type.access() & Opcodes.ACC_SYNTHETIC) != 0)
                && ((type.access() & NOT_WOVEN) != 0 || isOrWillBeSaved(type))
                && isKindOf(type, known, new HashSet<>());
    }

    private boolean isOrWillBeSaved(ClassModel type) {
        TrackedNest nest = decisions.nest(type.name());
        if (nest != null) {
            return nest.saves(type.name());
        }
        return type.isWoven() ? Names.isSaveable(type) : !decisions.isLeftUntracked(type.name());
    }

    private boolean isKindOf(ClassModel type, Set<String> known, Set<String> seen) {
        for (String each : type.supertypes()) {
            if (!RawClassFile.isPlatform(each)
                    && seen.add(each)
                    && (known.contains(each)
                            || index.find(each)
                                    .filter(above -> isKindOf(above, known, seen))
                                    .isPresent())) {
                return true;
            }
        }
        return false;
    }
}
