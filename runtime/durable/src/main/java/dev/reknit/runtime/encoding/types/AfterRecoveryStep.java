package dev.reknit.runtime.encoding.types;

import dev.reknit.AfterRecovery;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassCode;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.fields.DeclaredField;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last step of recovery for the objects of one class: calls their {@link AfterRecovery} methods, after {@link
 * GenericFields} has checked the loaded values. It applies to every class that is saved field by field, except those of
 * the supported libraries.
 *
 * @hidden Internal; not part of the API.
 */
public final class AfterRecoveryStep {
    private static final ClassValue<AfterRecoveryStep> ALL = new ClassCache<>() {
        @Override
        protected AfterRecoveryStep computeValue(Class<?> type) {
            return new AfterRecoveryStep(type);
        }
    };

    /** Whether a class is saved field by field without being woven. The supported libraries need no such step. */
    private static final ClassValue<Boolean> UNWOVEN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return (CapturableTypes.hasLibraryState(type) || Serializers.isCollectionSubclass(type))
                    && !LibraryTypes.isKnown(type)
                    && Serializers.of(type) instanceof FieldsSerializer;
        }
    };

    private final GenericFields generics;
    private final List<Method> callbacks = new ArrayList<>();

    private AfterRecoveryStep(Class<?> type) {
        generics = new GenericFields(type);
        for (Class<?> each = type; hasSavedFields(each); each = each.getSuperclass()) {
            OpenPackages.share(each);
            for (Method method : each.getDeclaredMethods()) {
                if (!each.isRecord() && method.isAnnotationPresent(AfterRecovery.class) && isNotOverridden(method)) {
                    method.setAccessible(true);
                    callbacks.add(0, method); // Those of superclasses run first.
                }
            }
        }
    }

    public static boolean hasSavedFields(@Nullable Class<?> type) {
        return type != null && (type.isRecord() || Saveable.class.isAssignableFrom(type) || UNWOVEN.get(type));
    }

    /** Returns the fields of a class and its superclasses, as far as these {@linkplain #hasSavedFields have saved ones}. */
    public static ClassFields fieldsOf(Class<?> type) {
        return ClassFields.of(type, AfterRecoveryStep::hasSavedFields);
    }

    /** Returns whether an object needs this step. */
    public static boolean concerns(Object object) {
        return object instanceof Saveable || object instanceof Record || UNWOVEN.get(object.getClass());
    }

    public static boolean isSaved(Field field) {
        return DeclaredField.role(field).isSaved();
    }

    /**
     * Returns whether a method is not overridden. Overridden methods are skipped, so that the override is called only
     * once.
     */
    private boolean isNotOverridden(Method method) {
        return Modifier.isPrivate(method.getModifiers())
                || callbacks.stream()
                        .noneMatch(each ->
                                each.getName().equals(method.getName()) && !Modifier.isPrivate(each.getModifiers()));
    }

    public static AfterRecoveryStep of(Class<?> type) {
        return ALL.get(type);
    }

    /** Returns whether the {@link AfterRecovery} methods use a field. Without class files, any such method counts. */
    public boolean uses(Field field) {
        try {
            return hasCallbacks()
                    && ClassCode.fieldsUsedBy(
                                    field.getDeclaringClass(),
                                    callbacks.stream().map(Method::getName).toList())
                            .contains(field.getName());
        } catch (IOException noClassFile) { // As in a native image.
            return true;
        }
    }

    /** Returns whether the class has {@link AfterRecovery} methods. */
    public boolean hasCallbacks() {
        return !callbacks.isEmpty();
    }

    /**
     * Converts the elements of collections to their currently declared types.
     *
     * @param constructed whether the object's own constructor has set its final fields
     * @return whether any element was converted
     * @throws StateReadException if an element cannot be converted
     */
    public boolean convert(Object object, boolean constructed) {
        return generics.convert(object, constructed);
    }

    /** Calls the {@link AfterRecovery} methods of an object. */
    public static void recovered(Object object) {
        for (Method each : of(object.getClass()).callbacks) {
            try {
                Object _ = each.invoke(object);
            } catch (InvocationTargetException thrown) {
                throw new StateReadException(
                        each + ", which is called after recovery, throws " + thrown.getCause(), thrown.getCause());
            } catch (IllegalAccessException | IllegalArgumentException e) {
                throw new StateReadException(
                        "@AfterRecovery on " + each + "; allowed: an instance method without parameters", e);
            }
        }
    }
}
