package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.fields.DeclaredField;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Computes the classes that are reachable through the declared types of fields: type arguments, bounds, array
 * components, the permitted subclasses of sealed types, and transitively their fields. JDK classes are excluded.
 */
final class DeclaredTypes {
    private final Set<Class<?>> found = new LinkedHashSet<>();
    private final Deque<Class<?>> pending = new ArrayDeque<>();
    private final Set<Type> seen = new LinkedHashSet<>();

    private DeclaredTypes() {}

    static Set<Class<?>> from(Iterable<Class<?>> start) {
        DeclaredTypes types = new DeclaredTypes();
        start.forEach(types::add);
        while (!types.pending.isEmpty()) {
            types.visit(types.pending.remove());
        }
        return types.found;
    }

    private void add(Class<?> type) {
        if (type.isArray()) {
            add(type.getComponentType());
        } else if (!type.isPrimitive() && type.getClassLoader() != null && found.add(type)) {
            pending.add(type);
        }
    }

    private void visit(Class<?> type) {
        try {
            if (type.isSealed()) {
                for (Class<?> each : type.getPermittedSubclasses()) {
                    add(each);
                }
            }
            for (Field each : ClassFields.declaredBy(type)) {
                // Even an @Ephemeral field counts. Only static fields and unsaved transient ones do not.
                DeclaredField declared = new DeclaredField(each);
                if (!declared.isStatic() && (!declared.isTransient() || !FieldsSerializer.isDropped(each, type))) {
                    add(each.getGenericType());
                }
            }
            if (type.getGenericSuperclass() != null) {
                add(type.getGenericSuperclass());
            }
        } catch (LinkageError missing) {
            return; // A missing class has no instances; loading reports it if one was saved.
        }
    }

    private void add(Type type) {
        if (type instanceof Class<?> some) {
            add(some);
        } else if (seen.add(type)) {
            if (type instanceof ParameterizedType some) {
                add(some.getRawType());
                addAll(some.getActualTypeArguments());
            } else if (type instanceof GenericArrayType some) {
                add(some.getGenericComponentType());
            } else if (type instanceof WildcardType some) {
                addAll(some.getUpperBounds());
            } else if (type instanceof TypeVariable<?> some) {
                addAll(some.getBounds());
            }
        }
    }

    private void addAll(Type[] types) {
        for (Type each : types) {
            add(each);
        }
    }
}
