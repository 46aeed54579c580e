package dev.reknit.runtime.state;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.runtime.state.codecs.FollowedFields;
import dev.reknit.runtime.state.codecs.ImageTypes;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.TrackedFields;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.fields.FieldRole;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a checkpointed call must copy an object that it accesses, to be able to roll it back. No copy is
 * needed if the object is immutable or logs its own changes.
 *
 * @hidden Internal; not part of the API.
 */
public final class CopyRules {
    /** Set before the first object of a woven library is used, so that other applications pay for none. */
    static boolean hasWovenLibraries;

    private static final ClassValue<Boolean> COPIED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (Tracked.class.isAssignableFrom(type) && Libraries.isWovenLibrary(type)) {
                hasWovenLibraries = true; // Deserialization runs no constructor.
            }
            return Holders.includes(type)
                    || (!TrackedCollection.class.isAssignableFrom(type) && !isTracked(type) && !isShared(type));
        }
    };

    private static final ClassValue<Boolean> STABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isShared(type);
        }
    };

    private static final ClassValue<Boolean> OF_VALUES = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return isRecordOfValues(type, new HashSet<>());
            } catch (LinkageError missing) {
                return false;
            }
        }
    };

    private static final ClassValue<Boolean> HAS_TRANSIENTS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return (STABLE.get(type) || OF_VALUES.get(type)) && leadsToTransient(type, new HashSet<>());
            } catch (LinkageError missing) {
                return false;
            }
        }
    };

    private static final ClassValue<Boolean> RESTORED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return COPIED.get(type) || HAS_TRANSIENTS.get(type);
        }
    };

    private CopyRules() {}

    /** Returns whether an object is mutable and untracked, so that a scope copies it on access; false for null. */
    public static boolean isCopied(@Nullable Object object) {
        return object != null && !(object instanceof String) && COPIED.get(object.getClass());
    }

    /** Like {@link #isCopied}, but also true for a value that {@linkplain #hasTransients has transient fields}. */
    public static boolean needsCopy(@Nullable Object object) {
        return object != null && !(object instanceof String) && RESTORED.get(object.getClass());
    }

    /**
     * Returns whether an object can change only in transient fields that it does not log, such as a cached hash code.
     * A call copies those fields. As a key and in a store, the object remains a value.
     */
    static boolean hasTransients(Object object) {
        return HAS_TRANSIENTS.get(object.getClass());
    }

    /** Searches a value and the values in its fields, whose declared types are final. */
    private static boolean leadsToTransient(Class<?> type, Set<Class<?>> visited) {
        if (Enum.class.isAssignableFrom(type)
                || type.isHidden()
                || TypeRules.find(type) != null
                || isTracked(type)
                || !visited.add(type)) {
            return false;
        }
        for (Field field : TypeRules.fieldsOutsideJdk(type)) {
            FieldRole role = Libraries.role(field, type);
            if (role.isOnlyRolledBack()
                    ? !Modifier.isFinal(field.getModifiers()) || FollowedFields.mayLeadToPart(field)
                    : role.isRolledBack() && leadsToTransient(field.getType(), visited)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an object logs its changes because its library is woven. That includes its JDK collections. */
    public static boolean isOfWovenLibrary(@Nullable Object object) {
        return hasWovenLibraries
                && object instanceof Marked marked
                && (marked.reknit$mark() == ChangeTracker.OF_LIBRARY || Libraries.isWovenLibrary(object.getClass()));
    }

    /**
     * Returns whether a key's hash code and order never change. A collection that has only such keys can be rolled back
     * change by change; any other needs a {@link KeyedTable}, or is copied as a whole.
     */
    public static boolean isStable(@Nullable Object key) {
        return key == null || key instanceof String || STABLE.get(key.getClass());
    }

    /** Returns whether every value of a declared type is {@linkplain #isStable stable}. */
    public static boolean isValueType(Class<?> type) {
        return isFinalOrEnum(type) && STABLE.get(type);
    }

    /**
     * Returns whether woven code logs the writes to every field that the application's classes declare in the given
     * type.
     */
    private static boolean isTracked(Class<?> type) {
        if (!Tracked.class.isAssignableFrom(type)) {
            return false;
        }
        Class<?> each = GeneratedClasses.bean(type); // Fields that a container's subclass adds are not state.
        for (; each != null && !TypeRules.isJdk(each); each = each.getSuperclass()) {
            if (!TrackedFields.of(each).all()) {
                return false;
            }
        }
        return each != null && CapturableTypes.holdsNothing(each.getName());
    }

    private static boolean isShared(Class<?> type) {
        return isShared(type, new HashSet<>());
    }

    /**
     * Returns whether instances of a type need no copy, so that a snapshot just refers to them. This is true for enums,
     * lambdas, types that the type rules classify as shared, and classes that have only final fields of such types.
     */
    private static boolean isShared(Class<?> type, Set<Class<?>> visited) {
        if (type.isArray()) {
            return false;
        }
        if (Enum.class.isAssignableFrom(type) || type.isHidden() || type.isPrimitive()) {
            return true;
        }
        TypeRules.Rule rule = TypeRules.find(type);
        if (rule != null) {
            return rule.kind() == Kind.SHARED || (rule.kind() == Kind.UNKNOWN && type == Object.class);
        }
        return !type.isInterface() && visited.add(type) && hasValuesOnly(type, visited);
    }

    private static boolean hasValuesOnly(Class<?> type, Set<Class<?>> visited) {
        if (SourceProbe.IN_NATIVE_IMAGE && ImageTypes.refusal(type) != null) {
            return false;
        }
        try {
            for (Class<?> each = type; each != Object.class && each != Record.class; each = each.getSuperclass()) {
                if (TypeRules.isJdk(each)) {
                    return CapturableTypes.holdsNothing(each.getName());
                }
                for (Field field : ClassFields.declaredBy(each)) {
                    if (FollowedFields.isStateOf(type, field) && !isValue(field, visited)) {
                        return false;
                    }
                }
            }
            return true;
        } catch (LinkageError missing) {
            return false;
        }
    }

    private static boolean isValue(Field field, Set<Class<?>> visited) {
        Class<?> of = field.getType();
        return Modifier.isFinal(field.getModifiers())
                && (of.isPrimitive() || (isFinalOrEnum(of) && isShared(of, visited)));
    }

    /** Returns whether a declared type determines how its instances are treated: it is final, or an enum. */
    private static boolean isFinalOrEnum(Class<?> type) {
        return Modifier.isFinal(type.getModifiers()) || Enum.class.isAssignableFrom(type);
    }

    /** Returns whether a result of a declared type may be, or lead to, a mutable object. */
    public static boolean mayBeMutable(Class<?> type) {
        return !(isValueType(type) || OF_VALUES.get(type) || type == BigDecimal.class || type == BigInteger.class);
    }

    /** Returns whether an object is a record of values, including BigDecimal, BigInteger and other such records. */
    public static boolean isRecordOfValues(Object object) {
        return OF_VALUES.get(object.getClass());
    }

    private static boolean isRecordOfValues(Class<?> type, Set<Class<?>> seen) {
        return type.isRecord()
                && !(SourceProbe.IN_NATIVE_IMAGE && NativeImage.hidesFields(type))
                && (!seen.add(type) // A type that recurs is decided by its first occurrence.
                        || Arrays.stream(type.getRecordComponents())
                                .map(RecordComponent::getType)
                                .allMatch(each -> each == BigDecimal.class
                                        || each == BigInteger.class
                                        || isValueType(each)
                                        || isRecordOfValues(each, seen)));
    }
}
