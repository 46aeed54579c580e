package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.jdk.BuiltIns;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.state.CapturableTypes;
import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The members of a class that have a meaning in the Java Object Serialization Specification.
 *
 * @param levels the classes of the hierarchy that are saved, the highest first; only the class itself if it is
 *     {@link Externalizable}
 * @param constructor creates an object as deserialization does; null if the class has no suitable constructor
 */
record SerialClass(
        List<Level> levels,
        boolean isExternal,
        @Nullable Constructor<?> constructor,
        @Nullable Method writeReplace,
        @Nullable Method readResolve) {
    private static final ClassValue<SerialClass> ALL = new ClassCache<>() {
        @Override
        protected SerialClass computeValue(Class<?> type) {
            boolean isExternal = Externalizable.class.isAssignableFrom(type);
            List<Level> levels = isExternal
                    ? List.of(new Level(type.getName(), List.of(), null, null, null))
                    : FieldsSerializer.levels(type).stream()
                            .map(each -> Serializable.class.isAssignableFrom(each)
                                    ? Level.of(each)
                                    : Level.ofNonSerializable(each, type))
                            .filter(Objects::nonNull)
                            .toList();
            return new SerialClass(
                    levels,
                    isExternal,
                    constructor(type, isExternal),
                    inherited(type, "writeReplace"),
                    inherited(type, "readResolve"));
        }
    };

    /** One class of the hierarchy, with its fields; transient ones only if {@code serialPersistentFields} has them. */
    record Level(
            String name,
            List<Field> fields,
            @Nullable Method writeObject,
            @Nullable Method readObject,
            @Nullable Method readObjectNoData) {
        static Level of(Class<?> type) {
            Method noData = declared(type, "readObjectNoData");
            return new Level(
                    type.getName(),
                    Instances.fieldsOf(type).stream()
                            .filter(each ->
                                    !Modifier.isTransient(each.getModifiers()) || CapturableTypes.isPersistent(each))
                            .toList(),
                    declared(type, "writeObject", ObjectOutputStream.class),
                    declared(type, "readObject", ObjectInputStream.class),
                    noData != null && Modifier.isPrivate(noData.getModifiers()) ? noData : null);
        }

        /**
         * Describes a superclass that is not serializable, to save the data that serialization would drop, such as the
         * id of a base entity. Null if it has no data, or if {@code type} has {@code writeReplace} or belongs to a
         * supported library.
         */
        static @Nullable Level ofNonSerializable(Class<?> level, Class<?> type) {
            if (LibraryTypes.isKnown(type) || inherited(type, "writeReplace") != null) {
                return null;
            }
            List<Field> data =
                    Instances.fieldsOf(level).stream().filter(Level::isData).toList();
            return data.isEmpty() ? null : new Level(level.getName(), data, null, null, null);
        }

        /** Returns false for locks, loggers and the like, which the superclass's constructor creates again. */
        private static boolean isData(Field field) {
            Class<?> type = field.getType();
            if (!AfterRecoveryStep.isSaved(field) || (type == Object.class && Modifier.isFinal(field.getModifiers()))) {
                return false;
            }
            if (type.isPrimitive() || type.isArray()) {
                return true;
            }
            if (!StateTypes.isPlatform(type)) {
                return CapturableTypes.isData(type);
            }
            return type.isInterface()
                    ? CapturableTypes.verdict(type.getName()).kind() == CapturableTypes.Kind.UNKNOWN
                            || BuiltIns.hasSubtype(type)
                    : Serializers.canHoldSaved(type);
        }
    }

    static SerialClass of(Class<?> type) {
        return ALL.get(type);
    }

    /** Returns whether a class defines a serialized form other than its fields. */
    static boolean definesForm(Class<?> type) {
        if (!Serializable.class.isAssignableFrom(type)) {
            return false;
        }
        SerialClass found = of(type);
        return found.isExternal
                || found.isReplaced()
                || found.levels.stream().anyMatch(each -> each.writeObject != null || each.readObject != null);
    }

    /** Returns whether serialization or deserialization may substitute another object for an instance. */
    boolean isReplaced() {
        return writeReplace != null || readResolve != null;
    }

    /**
     * Returns what creates an instance as deserialization does: by the parameterless constructor of an externalizable
     * class, or else by that of the nearest superclass that is not serializable. Null if there is none.
     */
    private static @Nullable Constructor<?> constructor(Class<?> type, boolean isExternal) {
        Class<?> base = type;
        while (!isExternal && base != null && Serializable.class.isAssignableFrom(base)) {
            base = base.getSuperclass();
        }
        if (base == null || Modifier.isAbstract(type.getModifiers())) {
            return null;
        }
        try {
            return Instances.allocator(type, base.getDeclaredConstructor());
        } catch (NoSuchMethodException none) {
            return null;
        }
    }

    /** Returns the method {@code writeReplace} or {@code readResolve} that applies to a class; null if it has none. */
    static @Nullable Method inherited(Class<?> type, String name) {
        for (Class<?> each = type; each != null && !StateTypes.isPlatform(each); each = each.getSuperclass()) {
            Method method = declared(each, name);
            if (method != null) {
                return isAccessibleFrom(type, method) && method.getReturnType() == Object.class ? method : null;
            }
        }
        return null;
    }

    /** Returns whether a class may call a method that it or one of its superclasses declares. */
    private static boolean isAccessibleFrom(Class<?> type, Method method) {
        int access = method.getModifiers();
        if (Modifier.isPublic(access) || Modifier.isProtected(access)) {
            return true;
        }
        Class<?> declaring = method.getDeclaringClass();
        return Modifier.isPrivate(access)
                ? declaring == type
                : declaring.getPackageName().equals(type.getPackageName());
    }

    /** Returns a concrete instance method of one class; null if there is none. One with parameters must be private. */
    private static @Nullable Method declared(Class<?> type, String name, Class<?>... parameters) {
        try {
            Method method = type.getDeclaredMethod(name, parameters);
            int modifiers = method.getModifiers();
            if (Modifier.isStatic(modifiers)
                    || Modifier.isAbstract(modifiers)
                    || (parameters.length > 0 && !Modifier.isPrivate(modifiers))) {
                return null;
            }
            OpenPackages.share(type);
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException none) {
            return null;
        }
    }

    /** Invokes one of the serialization methods, and propagates its exception. */
    static @Nullable Object call(Method method, Object receiver, Object... arguments) throws IOException {
        try {
            return method.invoke(receiver, arguments);
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        } catch (InvocationTargetException wrapper) {
            Throwable thrown = wrapper.getCause();
            if (thrown instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            if (thrown instanceof Error error) {
                throw error;
            }
            throw thrown instanceof IOException io ? io : new IOException(thrown);
        }
    }
}
