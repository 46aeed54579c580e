package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.TrackedCollection;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the static field that holds an object, such as a singleton. A field matches only if it holds the very object.
 * The search covers the classes of the object and of its durable object, because reading the field of any other class
 * could initialize that class. Thread-safe.
 */
final class StaticFields extends ClassValue<List<Field>> {
    private static final StaticFields ALL = new StaticFields();

    private StaticFields() {}

    /** Returns the field that holds a part of a durable object; null if none is found. */
    static @Nullable Field holding(Object part, Object root) {
        Field found = find(part, part);
        return found != null ? found : find(part, root);
    }

    private static @Nullable Field find(Object part, Object instance) {
        for (Field each : ALL.get(instance.getClass())) {
            if (Instances.get(each, instance) == part) {
                return each;
            }
        }
        return null;
    }

    @Override
    protected List<Field> computeValue(Class<?> type) {
        List<Field> fields = new ArrayList<>(0);
        if (type.isArray() || TrackedCollection.class.isAssignableFrom(type)) {
            return fields;
        }
        try {
            for (Class<?> level : FieldsSerializer.levels(type)) {
                add(level, fields);
            }
        } catch (LinkageError missing) {
            // A field needs an optional dependency that is missing.
        }
        return fields;
    }

    private static void add(Class<?> type, List<Field> fields) {
        OpenPackages.share(type);
        for (Field each : ClassFields.declaredBy(type)) {
            if (Modifier.isStatic(each.getModifiers())
                    && !each.getType().isPrimitive()
                    && !each.getName().startsWith("reknit$")
                    && each.trySetAccessible()) {
                fields.add(each);
            }
        }
    }
}
