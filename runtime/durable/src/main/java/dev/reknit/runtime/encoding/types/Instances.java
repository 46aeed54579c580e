package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.SourceProbe;
import java.io.OptionalDataException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates objects without running their constructors, and reads and writes their fields by reflection.
 *
 * @hidden Internal; not part of the API.
 */
public final class Instances {
    private static final ClassValue<Constructor<?>> BLANK = new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> type) {
            try {
                return allocator(type, Object.class.getConstructor());
            } catch (NoSuchMethodException impossible) {
                throw new AssertionError(impossible);
            }
        }
    };

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return FieldsSerializer.levels(type).stream()
                    .flatMap(each -> fieldsOf(each).stream())
                    .toList();
        }
    };

    private Instances() {}

    /**
     * Returns a constructor that allocates an object of a class, and runs only the given constructor of a superclass.
     */
    public static Constructor<?> allocator(Class<?> type, Constructor<?> inherited) {
        try {
            Class<?> factory = reflectionFactory();
            return (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                    .invoke(factory.getMethod("getReflectionFactory").invoke(null), type, inherited);
        } catch (ReflectiveOperationException missing) {
            throw cannotCreate(type, missing);
        }
    }

    /** Returns the exception of a stream that has no further object. Its class has no accessible constructor. */
    static OptionalDataException noMoreObjects(int remainingBytes) {
        try {
            Class<?> factory = reflectionFactory();
            OptionalDataException end =
                    (OptionalDataException) factory.getMethod("newOptionalDataExceptionForSerialization", boolean.class)
                            .invoke(factory.getMethod("getReflectionFactory").invoke(null), remainingBytes == 0);
            end.length = remainingBytes;
            return end;
        } catch (ReflectiveOperationException impossible) {
            throw new AssertionError("the same factory has created the object that is being read", impossible);
        }
    }

    /** Uses reflection, because the compiler's warning about this class cannot be suppressed. */
    private static Class<?> reflectionFactory() throws ClassNotFoundException {
        return Class.forName("sun.reflect.ReflectionFactory");
    }

    /** Returns an object whose fields are all null, 0 or false. */
    public static Object blank(Class<?> type) {
        return SourceProbe.IN_NATIVE_IMAGE ? allocate(type) : create(BLANK.get(type));
    }

    /** A native image has an {@link #allocator} only for the constructor that deserialization would run. */
    private static Object allocate(Class<?> type) {
        try {
            Field unsafe = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
            unsafe.setAccessible(true);
            return unsafe.getType().getMethod("allocateInstance", Class.class).invoke(unsafe.get(null), type);
        } catch (ReflectiveOperationException failure) {
            throw cannotCreate(type, failure);
        }
    }

    private static StateReadException cannotCreate(Class<?> type, ReflectiveOperationException cause) {
        String remedy = SourceProbe.IN_NATIVE_IMAGE
                ? "In a native image, provide a StateCodec for it."
                : "Add the module jdk.unsupported to the JVM.";
        return new StateReadException("A " + type.getName() + " cannot be created. " + remedy, cause);
    }

    static Object create(Constructor<?> constructor) {
        try {
            return constructor.newInstance();
        } catch (ReflectiveOperationException failure) {
            throw new StateReadException(
                    "A " + constructor.getDeclaringClass().getName() + " cannot be created: " + failure, failure);
        }
    }

    /** Returns the accessible instance fields that one class declares, without those of the weaver. */
    public static List<Field> fieldsOf(Class<?> level) {
        OpenPackages.share(level);
        List<Field> fields = ClassFields.declaredBy(level).stream()
                .filter(each -> !Modifier.isStatic(each.getModifiers())
                        && !each.getName().startsWith("reknit$"))
                .toList();
        fields.forEach(each -> each.setAccessible(true));
        return fields;
    }

    /**
     * Copies all fields of an object to another of the same class. References to the source become references to the
     * target.
     */
    static void copy(Object source, Object target) {
        for (Field each : FIELDS.get(target.getClass())) {
            Object value = get(each, source);
            set(each, target, value == source ? target : value);
        }
    }

    public static @Nullable Object get(Field field, Object holder) {
        try {
            return field.get(holder);
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Sets an accessible field, even if it is final. */
    public static void set(Field field, Object holder, @Nullable Object value) {
        try {
            field.set(holder, value);
        } catch (IllegalAccessException denied) {
            throw new StateReadException(
                    "The field " + field + " cannot be set: " + denied.getMessage() + ". Make it not final, or "
                            + permissionToSet(field.getDeclaringClass()) + ".",
                    denied);
        } catch (IllegalArgumentException mismatch) {
            throw new StateReadException(
                    misfit(field.getDeclaringClass().getName(), field.getName(), value, field.getType())
                            + ". Give the field its old type again.",
                    mismatch);
        }
    }

    /** Describes a saved value that the current type of its field does not accept. */
    static String misfit(String owner, String field, @Nullable Object value, Class<?> type) {
        return "The field " + owner + '.' + field + " has the type " + type.getTypeName()
                + " now, but its saved value is "
                + (value == null ? "null" : "a " + value.getClass().getTypeName());
    }

    /**
     * Describes how to permit changes to the final fields of a class on Java 26 and later (JEP 500). A package that
     * {@link OpenPackages} has opened at run time does not count for this permission.
     */
    private static String permissionToSet(Class<?> type) {
        Module own = Instances.class.getModule();
        String option =
                "start the JVM with --enable-final-field-mutation=" + (own.isNamed() ? own.getName() : "ALL-UNNAMED");
        if (!type.getModule().isNamed()) {
            return option;
        }
        return option + " and declare \"opens " + type.getPackageName() + (own.isNamed() ? " to " + own.getName() : "")
                + "\" in module " + type.getModule().getName();
    }
}
