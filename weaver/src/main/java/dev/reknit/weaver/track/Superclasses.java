package dev.reknit.weaver.track;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Queries about the superclasses of a class. */
final class Superclasses {
    private final ClassIndex index;

    /** Answers a question about a superclass in another nest. */
    @FunctionalInterface
    interface Known {
        /** Returns the answer for a superclass of the given subclass, or null if it cannot be known. */
        @Nullable
        Boolean is(String name, String subclass);
    }

    Superclasses(ClassIndex index) {
        this.index = index;
    }

    /**
     * Returns the application's superclasses of a class, nearest first. Returns null if one is not found, or the JDK
     * class above them has state.
     */
    @Nullable
    List<String> of(ClassModel type) {
        List<String> names = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        ClassModel above = type;
        while (above != null) {
            String name = above.superName();
            if (name == null || !seen.add(name)) {
                return null;
            }
            if (RawClassFile.isPlatform(name)) {
                return CapturableTypes.holdsNothing(name.replace('/', '.')) ? names : null;
            }
            names.add(name);
            above = index.find(name).orElse(null);
        }
        return null;
    }

    /**
     * Returns the treatment that a class inherits from its supertypes: a lock is shared, for example, and a thread is
     * rejected.
     */
    Kind inherited(ClassModel type) {
        Set<String> seen = new HashSet<>(Set.of(type.name()));
        Deque<ClassModel> pending = new ArrayDeque<>(List.of(type));
        for (ClassModel next = pending.poll(); next != null; next = pending.poll()) {
            for (String each : next.supertypes()) {
                Kind kind = CapturableTypes.verdict(each.replace('/', '.')).kind();
                if (kind == Kind.SHARED || kind == Kind.REFUSED) {
                    return kind;
                }
                if (seen.add(each)) {
                    index.find(each).ifPresent(pending::add);
                }
            }
        }
        return Kind.UNKNOWN;
    }
}
