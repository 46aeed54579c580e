package dev.reknit.runtime.state.codecs;

import dev.reknit.Checkpointed;
import dev.reknit.OwnsState;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.internal.ObjectWalk;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Tracked;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether an object leads to state that a call can change and roll back. Values do not count, and neither do
 * durable objects, which have their own locks. An object that cannot be inspected counts as mutable.
 */
public final class MutableState {
    /** The classes of {@code List.of}, {@code Set.of} and {@code Map.of}, and the JDK's empty collections. */
    private static final List<String> IMMUTABLE_COLLECTIONS = List.of(
            "java.util.ImmutableCollections$", "java.util.Collections$Empty", "java.util.Collections$Singleton");

    /** Only Guava itself can extend these classes. */
    private static final List<String> IMMUTABLE_BASES =
            List.of("com.google.common.collect.ImmutableMap", "com.google.common.collect.ImmutableCollection");

    /** The state fields of a class that may lead to a mutable object; empty if they cannot be listed. */
    private static final ClassValue<Optional<List<Field>>> FIELDS = new ClassValue<>() {
        @Override
        protected Optional<List<Field>> computeValue(Class<?> type) {
            try {
                return Optional.of(fieldsOf(type));
            } catch (LinkageError unreadable) {
                return Optional.empty();
            }
        }
    };

    private MutableState() {}

    /** Returns false if the declarations of a class show that its instances have no mutable state. */
    public static boolean mayBeIn(Class<?> type) {
        Optional<List<Field>> fields = FIELDS.get(type);
        return fields.isEmpty() || !fields.get().isEmpty();
    }

    /** Returns whether an object has a non-final state field, or its final fields lead to a mutable object. */
    public static boolean isIn(Object start) {
        return isIn(start, /* skipsServices= */ false);
    }

    /** Like {@link #isIn}, without the objects that a call either leaves alone, or is refused for using. */
    public static boolean isRestoredIn(Object start) {
        return isIn(start, /* skipsServices= */ true);
    }

    private static boolean isIn(Object start, boolean skipsServices) {
        var walk = new ObjectWalk(/* expectedSize= */ 16) {
            boolean skips = skipsServices;

            @Override
            protected boolean admits(Object object) {
                return !InstanceLock.isDurable(object) && !(skips && isService(object));
            }
        };
        for (Object holder = start; holder != null; holder = walk.next()) {
            List<@Nullable Object> contents = contentsIfImmutable(holder);
            if (contents == null) {
                return true;
            }
            walk.skips &= !ownsAny(holder.getClass());
            contents.forEach(walk);
        }
        return false;
    }

    /** The caches, and the concurrent classes of the JDK, are data without a declaration. */
    private static boolean isService(Object object) {
        Class<?> type = object.getClass();
        return !(object instanceof Tracked)
                && !TypeRules.isJdk(type)
                && (Host.isComponent(object) || (!CacheCodec.covers(type) && ThreadSafety.isThreadSafe(object)));
    }

    /** Returns whether the objects of a class are collections or maps that keep their elements for ever. */
    public static boolean isImmutableCollection(Class<?> type) {
        for (String each : IMMUTABLE_COLLECTIONS) {
            if (type.getName().startsWith(each)) {
                return true;
            }
        }
        Class<?> parent = type.getSuperclass();
        return IMMUTABLE_BASES.contains(type.getName()) || (parent != null && isImmutableCollection(parent));
    }

    /** Returns whether a final field that may lead to a mutable object is null, as during a construction. */
    public static boolean hasNullField(Object object) {
        List<@Nullable Object> contents = contentsIfImmutable(object);
        return contents != null && contents.contains(null);
    }

    /** Returns the objects that an object refers to, or null if the object itself may change. */
    private static @Nullable List<@Nullable Object> contentsIfImmutable(Object object) {
        Class<?> type = object.getClass();
        List<@Nullable Object> contents = new ArrayList<>();
        if (type.isArray()) {
            return null;
        }
        if (object instanceof Enum<?> || ThreadSafety.isMeter(type)) {
            return contents;
        }
        if (Holders.includes(type)) {
            contents.add(Holders.valueOf(object));
        } else if (object instanceof Map<?, ?> map && isImmutableCollection(type)) {
            contents.addAll(map.keySet());
            contents.addAll(map.values());
        } else if (object instanceof Collection<?> collection && isImmutableCollection(type)) {
            contents.addAll(collection);
        } else if (TypeRules.find(type) instanceof TypeRules.Rule rule) {
            return rule.kind() == CapturableTypes.Kind.SHARED || type == Object.class ? contents : null;
        } else {
            return valuesOfFinalFields(object);
        }
        return contents;
    }

    private static @Nullable List<@Nullable Object> valuesOfFinalFields(Object object) {
        List<Field> fields = FIELDS.get(object.getClass()).orElse(null);
        if (fields == null || (SourceProbe.IN_NATIVE_IMAGE && ImageTypes.refusal(object.getClass()) != null)) {
            return null;
        }
        List<@Nullable Object> values = new ArrayList<>();
        try {
            for (Field each : fields) {
                if (!Modifier.isFinal(each.getModifiers()) || !each.trySetAccessible()) {
                    return null;
                }
                values.add(each.get(object));
            }
            return values;
        } catch (IllegalAccessException closed) {
            return null;
        }
    }

    private static List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        // The fields that a container's subclass adds are not state, but those of a lambda are its captured values.
        Class<?> declared = type.isHidden() ? type : GeneratedClasses.bean(type);
        for (Field field : ClassFields.of(declared)) {
            if (mayLeadToState(field, type)) {
                fields.add(field);
            }
        }
        return fields;
    }

    /** A final field does not if it refers to a constant, or to a checkpointed object, which has its own lock. */
    private static boolean mayLeadToState(Field field, Class<?> holder) {
        if (field.isSynthetic() || !FollowedFields.isStateOf(holder, field)) {
            return false;
        }
        Class<?> type = field.getType();
        boolean isConstant = type.isPrimitive()
                || type.isEnum()
                || type == String.class
                || type.isAnnotationPresent(Checkpointed.class);
        return !(Modifier.isFinal(field.getModifiers()) && isConstant);
    }

    private static boolean ownsAny(Class<?> type) {
        return type.isAnnotationPresent(OwnsState.class)
                || (!TypeRules.isJdk(type)
                        && FIELDS.get(type).orElse(List.of()).stream()
                                .anyMatch(each -> each.isAnnotationPresent(OwnsState.class)));
    }
}
