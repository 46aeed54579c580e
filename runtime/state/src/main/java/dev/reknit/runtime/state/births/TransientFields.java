package dev.reknit.runtime.state.births;

import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.state.Births;
import dev.reknit.runtime.state.codecs.FollowedFields;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.fields.DeclaredField;
import dev.reknit.runtime.state.fields.FieldRole;
import dev.reknit.runtime.state.threads.ThreadWrites;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the transient fields for mutable objects in the state of a class, before a call uses one. The call may fill a
 * {@linkplain Births new object} first, and store it in such a field afterwards.
 */
public final class TransientFields {
    private static final ClassValue<TransientFields> OF = new ClassCache<>() {
        @Override
        protected TransientFields computeValue(Class<?> type) {
            return new TransientFields(type);
        }
    };

    private boolean isDeclared;

    /** The class's own fields of an abstract type, for which the class of the value decides. */
    private final List<Field> abstractFields = new ArrayList<>(0);

    private TransientFields(Class<?> root) {
        try {
            search(root);
        } catch (RuntimeException | LinkageError unreadable) {
            isDeclared = true;
        }
    }

    /** Returns whether the state of a call's receiver, or that of a parameter's type, has such a field. */
    public static boolean areReachable(@Nullable Object receiver, Method method) {
        for (Class<?> each : method.getParameterTypes()) {
            if (OF.get(each).isDeclared) {
                return true;
            }
        }
        if (receiver == null) {
            return false;
        }
        TransientFields own = OF.get(receiver.getClass());
        try {
            for (Field each : own.abstractFields) {
                Object value = each.get(receiver);
                if (value != null && OF.get(value.getClass()).isDeclared) {
                    return true;
                }
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return own.isDeclared;
    }

    private void search(Class<?> root) {
        Set<Class<?>> seen = new HashSet<>();
        List<Type> types = new ArrayList<>(List.of(root));
        for (int i = 0; i < types.size() && !isDeclared; i++) {
            if (types.get(i) instanceof ParameterizedType generic) {
                types.add(generic.getRawType());
                Collections.addAll(types, generic.getActualTypeArguments());
            } else if (types.get(i) instanceof Class<?> type && !TypeRules.isJdk(type) && seen.add(type)) {
                types.add(type.isArray() ? type.getComponentType() : type.getGenericSuperclass());
                if (type.isRecord() || (ThreadWrites.hasUseBarriers(type) && !Libraries.isNamed(type))) {
                    List.of(type.getDeclaredFields()).forEach(each -> examine(each, root, types));
                }
            }
        }
    }

    private void examine(Field field, Class<?> root, List<Type> types) {
        if (!FollowedFields.isState(field)) {
            isDeclared |= DeclaredField.role(field) == FieldRole.TRANSIENT && FollowedFields.mayLeadToPart(field);
            return;
        }
        types.add(field.getGenericType());
        if (field.getDeclaringClass().isAssignableFrom(root)
                && Modifier.isAbstract(field.getType().getModifiers())
                && !TypeRules.isJdk(field.getType())
                && field.trySetAccessible()) {
            abstractFields.add(field);
        }
    }
}
