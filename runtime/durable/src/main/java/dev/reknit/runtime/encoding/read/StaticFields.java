package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.state.TrackedCollection;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the static field that holds an object, such as a singleton. The search covers the class of the durable object,
 * the class of the object, and the classes nested in the latter. A field matches only if it holds the very object. The
 * search initializes no class. Thread-safe.
 */
final class StaticFields extends ClassValue<List<Field>> {
    private static final StaticFields OWN = new StaticFields(false);
    private static final StaticFields WITH_NESTED = new StaticFields(true);

    private final boolean withNested;

    private StaticFields(boolean withNested) {
        this.withNested = withNested;
    }

    /** Returns the field that holds a part of a durable object; null if none is found. */
    static @Nullable Field holding(Object part, Object root) {
        Field found = find(WITH_NESTED.get(part.getClass()), part, part);
        return found != null ? found : find(OWN.get(root.getClass()), part, root);
    }

    /** @param instance an object that proves that its class and superclasses are initialized */
    private static @Nullable Field find(List<Field> fields, Object part, Object instance) {
        for (Field each : fields) {
            if (each.getType().isInstance(part)
                    && (each.getDeclaringClass().isInstance(instance) || isInitialized(each.getDeclaringClass()))
                    && Instances.get(each, instance) == part) {
                return each;
            }
        }
        return null;
    }

    /** Returns false if the class is not initialized, or the JVM cannot tell, as since Java 22. */
    private static boolean isInitialized(Class<?> type) {
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            return Boolean.FALSE.equals(
                    unsafe.getMethod("shouldBeInitialized", Class.class).invoke(instance.get(null), type));
        } catch (ReflectiveOperationException | RuntimeException unsupported) {
            return false;
        }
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
                for (Class<?> nested : withNested ? level.getDeclaredClasses() : new Class<?>[0]) {
                    add(nested, fields);
                }
            }
        } catch (LinkageError missing) {
            // A field or nested class needs an optional dependency that is missing.
        }
        return fields;
    }

    private static void add(Class<?> type, List<Field> fields) {
        OpenPackages.share(type);
        for (Field each : type.getDeclaredFields()) {
            if (Modifier.isStatic(each.getModifiers())
                    && !each.getType().isPrimitive()
                    && !each.getName().startsWith("reknit$")
                    && each.trySetAccessible()) {
                fields.add(each);
            }
        }
    }
}
