package dev.reknit.weaver.track;

import dev.reknit.weaver.model.MemberReference;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group of classes that can access each other's private members, and are therefore tracked together. The <i>mark</i>
 * is a generated field that links an object to the durable object that contains it.
 *
 * @param members the classes whose instances log their changes, by internal name; enums, records and interfaces are
 *     excluded, although their code has barriers too
 * @param saved the saveable classes; empty if no instance of the nest is durable
 * @param inheritingMark the tracked or saveable classes that inherit their mark field; the others declare it
 * @param foreignFields the tracked classes of other nests whose fields this nest accesses with barriers, by field
 *     reference
 */
public record TrackedNest(
        Map<String, TrackedClass> members,
        Map<String, SavedClass> saved,
        Set<String> inheritingMark,
        Map<MemberReference, TrackedClass> foreignFields) {
    /** Creates a nest without saveable classes and foreign fields. */
    public TrackedNest(Map<String, TrackedClass> members, Set<String> inheritingMark) {
        this(members, /* saved= */ Map.of(), inheritingMark, /* foreignFields= */ Map.of());
    }

    /** Returns a copy with these saveable classes. */
    TrackedNest with(Map<String, SavedClass> others) {
        return new TrackedNest(members, others, inheritingMark, foreignFields);
    }

    /** Returns a copy with these classes of other nests. */
    TrackedNest withForeignFields(Map<MemberReference, TrackedClass> others) {
        return new TrackedNest(members, saved, inheritingMark, others);
    }

    /** Returns a copy with these classes that inherit their mark. */
    TrackedNest withInheritingMark(Set<String> known) {
        return new TrackedNest(members, saved, known, foreignFields);
    }

    /**
     * Returns the description of a member; null if the class is not in the nest, or its objects do not log their
     * changes.
     */
    public @Nullable TrackedClass find(String internalName) {
        return members.get(internalName);
    }

    /** Whether objects of a class can be saved. */
    public boolean saves(String internalName) {
        return saved.containsKey(internalName);
    }

    /** Returns whether instances of a class have a mark field, because the class is tracked or saveable. */
    boolean hasMark(String internalName) {
        return members.containsKey(internalName) || saved.containsKey(internalName);
    }

    /**
     * Returns the class that declares a logged field, given the owner that an instruction names; null if the field is
     * not logged.
     */
    @Nullable
    TrackedClass declaring(String owner, String field, String descriptor) {
        return declaring(owner, field, descriptor, each -> each.loggedField(field, descriptor) != null);
    }

    /** Like {@link #declaring(String, String, String)}, for any non-final state field, logged or not. */
    @Nullable
    TrackedClass declaringNonFinal(String owner, String field, String descriptor) {
        return declaring(owner, field, descriptor, each -> each.declaresNonFinal(field, descriptor));
    }

    /** Like {@link #declaring(String, String, String)}, for any state field. */
    @Nullable
    TrackedClass declaringState(String owner, String field, String descriptor) {
        return declaring(owner, field, descriptor, each -> each.declares(field, descriptor));
    }

    private @Nullable TrackedClass declaring(
            String owner, String field, String descriptor, Predicate<TrackedClass> declares) {
        TrackedClass other = foreignFields.get(new MemberReference(owner, field, descriptor));
        if (other != null) {
            return declares.test(other) ? other : null;
        }
        TrackedClass type = find(owner);
        while (type != null && !declares.test(type)) {
            type = type.trackedSuperclass() == null ? null : find(type.trackedSuperclass());
        }
        return type;
    }
}
