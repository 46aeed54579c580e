package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.CommitListener;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.fields.DeclaredField;
import dev.reknit.runtime.state.fields.FieldRole;
import java.io.Externalizable;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.CodeSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes the classes of libraries from those of the application. In the application, a {@code transient} field
 * is not saved. A library uses it for contents that its serialized form writes by other means.
 *
 * <p>A class belongs to the application if it is woven as state, and otherwise to a library. The classes of a
 * <i>named</i> library, which the user has asked to weave, remain a library's. The sections below answer whether a
 * class is a library's, which fields of a library's class are state, and when its objects need a copy. Thread-safe.
 */
public final class Libraries {
    /** The constant that the weaver adds to a class whose objects can be saved. */
    private static final String SAVEABLE_MARKER = "reknit$state";

    /** The constant that the weaver adds to each class of a named library, woven or not. */
    public static final String NAMED_MARKER = "reknit$dependency";

    private static final ClassValue<Boolean> IS_WOVEN_LIBRARY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return !TypeRules.isJdk(type)
                    && type.getSuperclass() != null
                    && ((isNamed(type) && declares(type, TrackedFields.COPIED)) || get(type.getSuperclass()));
        }
    };

    private static final ClassValue<Boolean> IS_LIBRARY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return !type.isArray()
                    && !type.isHidden()
                    && !TypeRules.isJdk(type)
                    && !type.getName().startsWith("dev.reknit.")
                    && !isWoven(type);
        }
    };

    private static final ClassValue<Boolean> HAS_LIBRARY_STATE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            boolean found = isLibrary(type);
            for (Class<?> each = type.getSuperclass(); each != null && !found; each = each.getSuperclass()) {
                found = isLibrary(each) && hasInstanceFields(each);
            }
            return found;
        }
    };

    private static final ClassValue<Optional<Field>> ENCLOSING_INSTANCE_FIELD = new ClassValue<>() {
        @Override
        protected Optional<Field> computeValue(Class<?> type) {
            return Stream.<Class<?>>iterate(type, each -> each != null && !TypeRules.isJdk(each), Class::getSuperclass)
                    .flatMap(Libraries::declaredFields)
                    .filter(each -> each.isSynthetic() && each.getName().startsWith("this$") && each.trySetAccessible())
                    .findFirst();
        }
    };

    private static final ClassValue<Boolean> WRITES_CONTENTS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Externalizable.class.isAssignableFrom(type)
                    || Collection.class.isAssignableFrom(type)
                    || Map.class.isAssignableFrom(type)
                    || Stream.<Class<?>>iterate(
                                    type, each -> each != null && !TypeRules.isJdk(each), Class::getSuperclass)
                            .anyMatch(Libraries::mayWriteItsForm);
        }
    };

    private Libraries() {}

    // ---- telling libraries from the application

    /** Returns whether a class belongs to a library. */
    public static boolean isLibrary(Class<?> type) {
        return IS_LIBRARY.get(type);
    }

    private static boolean isWoven(Class<?> type) {
        return (declares(type, TrackedFields.COPIED) || declares(type, SAVEABLE_MARKER)) && !isNamed(type);
    }

    /** Returns whether a class belongs to a named library. */
    public static boolean isNamed(Class<?> type) {
        return declares(type, NAMED_MARKER);
    }

    /** Returns whether a class, or one of its superclasses, belongs to a named library and logs its changes. */
    public static boolean isWovenLibrary(Class<?> type) {
        return IS_WOVEN_LIBRARY.get(type);
    }

    private static boolean declares(Class<?> type, String marker) {
        try {
            return ClassFields.declaredBy(type).has(marker);
        } catch (LinkageError missing) {
            return false; // The type of a field belongs to an optional dependency that is missing.
        }
    }

    /** Returns whether a class belongs to a library, or inherits fields from one, as a generated message does. */
    public static boolean hasLibraryState(Class<?> type) {
        return HAS_LIBRARY_STATE.get(type);
    }

    private static boolean hasInstanceFields(Class<?> type) {
        return declaredFields(type).anyMatch(each -> !Modifier.isStatic(each.getModifiers()));
    }

    private static Stream<Field> declaredFields(Class<?> type) {
        try {
            return ClassFields.declaredBy(type).stream();
        } catch (LinkageError missing) {
            return Stream.empty(); // The type of a field belongs to an optional dependency that is missing.
        }
    }

    /**
     * Returns whether an unwoven class still counts as the application's, because it was compiled together with a
     * checkpointed class that is never saved. The weaver may leave the state of such a class unwoven, so other evidence
     * serves: the type is a superclass of the checkpointed class, is a nestmate, or has the
     * same jar or folder. A jar that also contains Reknit does not count, since it bundles libraries.
     */
    public static boolean isCompiledWith(Class<?> type, Class<?> checkpointed) {
        if (declares(checkpointed, SAVEABLE_MARKER) || isNamed(type)) {
            return false; // The checkpointed class can be saved, or the build has copied the type from a jar.
        }
        String location = location(checkpointed);
        return type.isAssignableFrom(checkpointed)
                || type.getNestHost() == checkpointed.getNestHost()
                || (location.equals(location(type)) && !location.equals(location(Libraries.class)));
    }

    private static String location(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return String.valueOf(source == null ? null : source.getLocation());
    }

    // ---- the fields of a library's class

    /** Returns the role of a field in an object of the given class. */
    public static FieldRole role(Field field, Class<?> type) {
        return FieldRole.of(new DeclaredField(field), new LoadedHolder(field, type));
    }

    private record LoadedHolder(Field field, Class<?> type) implements FieldRole.Holder {
        @Override
        public boolean isWoven() {
            return !isLibrary(type);
        }

        @Override
        public boolean isDeclarerWoven() {
            return !isLibrary(field.getDeclaringClass());
        }

        @Override
        public boolean isSerializable() {
            return Serializable.class.isAssignableFrom(type);
        }

        @Override
        public boolean writesContents() {
            // A woven library's class logs all its transient fields, whatever the class of the object is.
            return Libraries.writesContents(type) || isWovenLibrary(field.getDeclaringClass());
        }

        @Override
        public boolean listsField() {
            return CapturableTypes.isPersistent(field);
        }
    }

    /** Returns whether a class is a collection or a map, or writes or replaces its serialized form. */
    static boolean writesContents(Class<?> type) {
        return WRITES_CONTENTS.get(type);
    }

    private static boolean mayWriteItsForm(Class<?> type) {
        try {
            return Stream.of(type.getDeclaredMethods())
                    .anyMatch(each -> each.getName().equals("writeObject")
                            || each.getName().equals("writeReplace"));
        } catch (LinkageError missing) {
            // A method has the type of an optional dependency that is missing. A lookup resolves only one method.
            return mayHave(type, "writeObject", MethodType.methodType(void.class, ObjectOutputStream.class))
                    || mayHave(type, "writeReplace", MethodType.methodType(Object.class));
        }
    }

    private static boolean mayHave(Class<?> type, String method, MethodType signature) {
        try {
            OpenPackages.share(type);
            var _ = MethodHandles.privateLookupIn(type, MethodHandles.lookup()).findVirtual(type, method, signature);
            return true;
        } catch (NoSuchMethodException none) {
            return false;
        } catch (IllegalAccessException | LinkageError unknown) {
            return true;
        }
    }

    // ---- the objects of a library

    /**
     * Returns whether an object is a library's session, client or pool. Its transient fields lead to infrastructure
     * that other threads share.
     */
    public static boolean isResource(Object object) {
        return object instanceof AutoCloseable
                && !(object instanceof Collection<?> || object instanceof Map<?, ?>)
                && isLibrary(object.getClass());
    }

    /** Returns whether a transient field of an object refers to a value. */
    public static boolean holdsInTransientField(Object holder, Object value) {
        return Stream.<Class<?>>iterate(holder.getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(Libraries::declaredFields)
                .anyMatch(each -> DeclaredField.role(each) == FieldRole.TRANSIENT
                        && each.trySetAccessible()
                        && valueOf(each, holder) == value);
    }

    /**
     * Returns whether an object is a library object that is a known part of the state. Barriers see every use of such
     * an object, so a call need not copy it in advance. This applies only to a call that also copies the parts among
     * its arguments, and whose object is not replicated.
     */
    public static boolean isCopiedOnUse(Object object, @Nullable CommitListener owner) {
        if (owner == null || !hasLibraryState(object.getClass())) {
            return false;
        }
        StateParts parts = owner.parts();
        return parts != null && owner.restoresArguments() && !owner.isReplicated() && parts.isKnown(object);
    }

    /** Returns the enclosing instance of an inner object; null if it has none. */
    public static @Nullable Object outerOf(Object inner) {
        Field outer = ENCLOSING_INSTANCE_FIELD.get(inner.getClass()).orElse(null);
        return outer == null ? null : valueOf(outer, inner);
    }

    /** Returns the accessible instance fields of reference types that a class declares. */
    public static List<Field> referenceFields(Class<?> type) {
        OpenPackages.share(type);
        return declaredFields(type)
                .filter(each -> !Modifier.isStatic(each.getModifiers())
                        && !each.getType().isPrimitive()
                        && each.trySetAccessible())
                .toList();
    }

    /** Reads an accessible field. */
    public static @Nullable Object valueOf(Field field, Object holder) {
        try {
            return field.get(holder);
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
