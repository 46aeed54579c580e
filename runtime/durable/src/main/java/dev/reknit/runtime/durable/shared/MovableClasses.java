package dev.reknit.runtime.durable.shared;

import dev.reknit.Key;
import dev.reknit.runtime.durable.ReadGate;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.fields.DeclaredField;
import java.lang.reflect.Field;
import java.lang.reflect.Method;

/**
 * Checks that a class can be a {@link SharedObject}, and enables the interception of its getters. Another process may
 * change such an object at any time, so every method that uses its state must first bring it up to date.
 */
final class MovableClasses {
    private static final ClassValue<Boolean> GUARDED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            for (Class<?> each = type; Saveable.class.isAssignableFrom(each); each = each.getSuperclass()) {
                ReadGate.switchOn(each); // Enables the interception of its getters.
                Method method = hasMutableState(each) ? ReadGate.unguardedMethod(each) : null;
                if (method != null) {
                    throw new IllegalArgumentException(
                            type.getName() + "  cannot be shared by the processes of a store: its method "
                                    + method.getName() + " would use an outdated state. Annotate " + each.getName()
                                    + " with @Checkpointed, and weave it with this version of Reknit");
                }
            }
            return true;
        }
    };

    private MovableClasses() {}

    /**
     * Guards the methods of a class.
     *
     * @throws IllegalArgumentException if the class has a method that cannot be guarded
     */
    static void guard(Class<?> type) {
        GUARDED.get(type); // Runs computeValue, unless it has already succeeded for this class.
    }

    private static boolean hasMutableState(Class<?> type) {
        return Saveable.class.isAssignableFrom(type)
                && (ClassFields.declaredBy(type).stream().anyMatch(MovableClasses::isMutable)
                        || hasMutableState(type.getSuperclass()));
    }

    private static boolean isMutable(Field field) {
        return DeclaredField.role(field).isSaved() && !field.isSynthetic() && !field.isAnnotationPresent(Key.class);
    }
}
