package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.fields.DeclaredField;
import dev.reknit.runtime.state.fields.FieldRole;
import java.lang.reflect.Field;

/**
 * Decides which fields the traversals of this package follow. {@code DeepCopy} has its own rules, because verification
 * shares no logic with change tracking.
 */
public final class FollowedFields {
    private FollowedFields() {}

    /** Returns whether a field is state by its declaration, and is not transient. */
    public static boolean isState(Field field) {
        return DeclaredField.role(field).isSaved();
    }

    /** Returns whether a field has contents of the objects of a class, as a library's transient field may. */
    public static boolean isStateOf(Class<?> type, Field field) {
        FieldRole role = Libraries.role(field, type);
        return role.isRolledBack() && !role.isOnlyRolledBack();
    }

    /** Returns whether a field may refer to a mutable object, whether or not the field is state. */
    public static boolean mayLeadToPart(Field field) {
        return !field.getType().isPrimitive() && !isValue(field.getType());
    }

    /** Returns whether a type needs no copy: it is immutable, or never state, like a lock or a logger. */
    public static boolean isValue(Class<?> type) {
        return type.isEnum() || CapturableTypes.verdict(type.getName()).kind() == CapturableTypes.Kind.SHARED;
    }
}
