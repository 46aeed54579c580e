package dev.reknit.weaver.track;

import dev.reknit.weaver.model.FieldModel;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * A class whose instances log the changes of their fields.
 *
 * @param name the internal name
 * @param trackedSuperclass the internal name of the nearest tracked superclass; null if there is none
 * @param level the number of its superclasses; 1 for a class that extends {@code Object}
 * @param logged the state fields that only code with barriers can write or, if they are {@code uncertain}, read; in
 *     saved order, including final ones
 * @param copied the other state fields
 * @param uncertain the names of the logged fields that may refer to untracked objects
 * @param parts the names of the fields that may refer, directly or indirectly, to an object that cannot report its
 *     changes
 * @param marked whether its instances have marks; classes woven by the earliest versions have none
 * @param met whether it has the method that reports exposed parts; earlier versions omitted it from a class that has
 *     only collections
 */
public record TrackedClass(
        String name,
        @Nullable String trackedSuperclass,
        int level,
        List<FieldModel> logged,
        List<FieldModel> copied,
        Set<String> uncertain,
        Set<String> parts,
        boolean marked,
        boolean met) {

    /** Describes a class that this version weaves. */
    TrackedClass(
            String name,
            @Nullable String trackedSuperclass,
            int level,
            List<FieldModel> logged,
            List<FieldModel> copied,
            Set<String> uncertain,
            Set<String> parts) {
        this(name, trackedSuperclass, level, logged, copied, uncertain, parts, true, true);
    }

    /**
     * Returns the logged fields that classes outside the nest can access, and need barriers for. Final fields of
     * immutable types are excluded.
     */
    List<FieldModel> near() {
        return logged.stream()
                .filter(each -> !FieldChoice.isPrivate(each))
                .filter(each -> !each.isFinal() || each.descriptor().startsWith("[") || uncertain.contains(each.name()))
                .toList();
    }

    /** Returns the access flags that make a generated method callable by every class that can access a logged field. */
    int calledByWriters() {
        boolean inherited = near().stream().anyMatch(each -> (each.access() & Opcodes.ACC_PROTECTED) != 0);
        return Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC | (inherited ? Opcodes.ACC_PROTECTED : 0);
    }

    /** Returns the logged field with a name and type, or null if there is none. */
    @Nullable
    FieldModel field(String field, String descriptor) {
        return find(logged, field, descriptor);
    }

    /** Whether a field of the state has that name and type, and is written after the object is constructed. */
    boolean writes(String field, String descriptor) {
        FieldModel found = find(logged, field, descriptor);
        found = found == null ? find(copied, field, descriptor) : found;
        return found != null && !found.isFinal();
    }

    /** Whether a field of the state has that name and type. */
    boolean holds(String field, String descriptor) {
        return find(logged, field, descriptor) != null || find(copied, field, descriptor) != null;
    }

    /** Returns whether a state field may refer to an object that cannot report its changes. */
    boolean hasParts() {
        return !parts.isEmpty();
    }

    private static @Nullable FieldModel find(List<FieldModel> in, String field, String descriptor) {
        for (FieldModel each : in) {
            if (each.name().equals(field) && each.descriptor().equals(descriptor)) {
                return each;
            }
        }
        return null;
    }

    /** Returns this description for a class that an earlier build has woven. */
    TrackedClass asWoven(boolean hasMarks, boolean hasMet) {
        return new TrackedClass(
                name, trackedSuperclass, level, logged, copied, uncertain, parts, hasMarks, hasMarks && hasMet);
    }

    /** Returns whether a logged field is not final, so that its old value may have to be logged. */
    boolean isSaved() {
        return logged.stream().anyMatch(each -> !each.isFinal());
    }

    /** Whether there is a field that may be written after the object is constructed. */
    boolean isWritten() {
        return isSaved() || copied.stream().anyMatch(each -> !each.isFinal());
    }
}
