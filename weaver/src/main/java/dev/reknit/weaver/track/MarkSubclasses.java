package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the classes of a nest that inherit their mark field from a superclass. Only one class of a hierarchy may
 * declare the field.
 */
record MarkSubclasses(
        TrackedNest nest, NestMembers kin, ClassIndex index, Superclasses.Known tracked, Decisions decisions) {
    Set<String> find() {
        Set<String> subclasses = new HashSet<>();
        for (NestMembers.Member each : kin.members().values()) {
            if (nest.hasMark(each.type().name()) && inherits(each.type())) {
                subclasses.add(each.type().name());
            }
        }
        return subclasses;
    }

    private boolean inherits(ClassModel type) {
        Set<String> seen = new HashSet<>();
        ClassModel below = type;
        while (below != null && below.superName() != null && seen.add(below.superName())) {
            String name = below.superName();
            if (RawClassFile.isPlatform(name)) {
                return false;
            }
            ClassModel above = index.find(name).orElse(null);
            if (above != null && marks(above, below.name())) {
                return true;
            }
            below = above;
        }
        return false;
    }

    private boolean marks(ClassModel type, String subclass) {
        if (kin.members().containsKey(type.name())) {
            return nest.hasMark(type.name());
        }
        if (type.isWoven()) {
            return Names.isMarked(type);
        }
        tracked.is(type.name(), subclass); // Forces the tracking decision for this superclass.
        TrackedNest other = decisions.nest(type.name());
        return other != null && other.hasMark(type.name());
    }
}
