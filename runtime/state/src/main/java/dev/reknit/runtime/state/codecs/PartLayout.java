package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TouchLog;
import dev.reknit.runtime.state.UndoLog;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.nio.Buffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes how to traverse and copy the instances of a class before they are passed to code that does not log its
 * writes; see {@code PartWalk}. Unlike a {@code CaptureLayout}, it covers logged and final fields, since reflection
 * writes those, too.
 *
 * @param codecs read and restore the contents
 * @param withoutInternals this layout without {@link InternalsCodec}; null if it has no such codec
 */
public record PartLayout(
        Role role, List<Codec<?, ?>> codecs, @Nullable PartLayout withoutInternals) {
    private static final PartLayout IGNORED = new PartLayout(Role.IGNORED, List.of());

    private static final String TRACKED_COLLECTIONS = UndoLog.class.getPackageName() + ".collections";

    private static final List<String> WRAPPERS = List.of(
            "java.util.Arrays$ArrayList",
            "java.util.Collections$Synchronized",
            "java.util.Collections$Checked",
            "java.util.Collections$SetFromMap");

    private static final ClassValue<PartLayout> LAYOUTS = new ClassCache<>() {
        @Override
        protected PartLayout computeValue(Class<?> type) {
            try {
                return examine(type);
            } catch (LinkageError missing) {
                return IGNORED;
            }
        }
    };

    public enum Role {
        /** Values, and objects that cannot be state. */
        IGNORED,
        /** Tracked collections and views: only the elements need copies. */
        CONTAINER,
        /** Records and lambdas: only the objects in their fields need copies. */
        HOLDER,
        /** Arrays and the mutable classes of the JDK. */
        MUTABLE,
        /** Mutable collections that write to another collection or to an array. */
        WRAPPER,
        /** NIO buffers, which write to their arrays. */
        BUFFER,
        /** Streams and iterators, whose elements cannot be read in advance, and {@link ImageTypes}. */
        CURSOR,
        /** Classes outside the JDK whose objects have a {@linkplain Marked mark}. */
        WOVEN,
        /** Other classes: services, or parts that are saved by a codec. */
        UNWOVEN
    }

    private PartLayout(Role role, List<Codec<?, ?>> codecs) {
        this(role, codecs, null);
    }

    public static PartLayout of(Object object) {
        return object instanceof String ? IGNORED : LAYOUTS.get(object.getClass());
    }

    /** Returns whether the objects may keep their contents in an array or a collection that a copy does not report. */
    public boolean mayWriteElsewhere() {
        return role == Role.WRAPPER || role == Role.BUFFER;
    }

    /** Returns whether an object is a view that shows its elements, but not the collection to which it writes. */
    public static boolean hidesTarget(Object object) {
        return of(object).role == Role.WRAPPER
                || (!(object instanceof Marked)
                        && object.getClass().getPackageName().equals(TRACKED_COLLECTIONS));
    }

    /**
     * Returns this layout for a walk that itself copies the objects inside a library object, and so needs no
     * {@link InternalsCodec}. That codec stays if the object's serialized form writes those contents: they are then
     * saved with the object, which must count as changed if any of them has changed.
     */
    public PartLayout forWalk(Object object) {
        if (role != Role.UNWOVEN || withoutInternals == null) {
            return this;
        }
        return object instanceof Serializable && Libraries.writesContents(object.getClass()) ? this : withoutInternals;
    }

    private static PartLayout examine(Class<?> type) {
        if (type.isArray()) {
            return new PartLayout(Role.MUTABLE, List.of(JdkCodecs.array(type)));
        }
        if (Enum.class.isAssignableFrom(type)) {
            return IGNORED;
        }
        if (Holders.includes(type)) {
            return container(JdkCodecs.HOLDER);
        }
        boolean tracked = type.getPackageName().equals(TRACKED_COLLECTIONS);
        if (tracked || TypeRules.isJdk(type)) {
            if (Iterator.class.isAssignableFrom(type) || Stream.class.isAssignableFrom(type)) {
                return new PartLayout(Role.CURSOR, List.of());
            }
            return tracked ? ofTracked(type) : ofJdk(type);
        }
        if (SourceProbe.IN_NATIVE_IMAGE && ImageTypes.isUnreadable(type)) {
            return new PartLayout(Role.CURSOR, List.of());
        }
        // A class outside the JDK has a rule only if it is not state or cannot be copied, such as a logger or a thread.
        return TypeRules.find(type) == null ? ofApplication(type) : IGNORED;
    }

    private static PartLayout ofTracked(Class<?> type) {
        if (Collection.class.isAssignableFrom(type)) {
            return container(JdkCodecs.OTHER_COLLECTION);
        }
        if (Map.class.isAssignableFrom(type)) {
            return container(JdkCodecs.OTHER_MAP);
        }
        return Map.Entry.class.isAssignableFrom(type) ? container(JdkCodecs.OTHER_ENTRY) : IGNORED;
    }

    private static PartLayout container(JdkCodecs family) {
        return new PartLayout(Role.CONTAINER, List.of(family.codec()));
    }

    private static PartLayout ofJdk(Class<?> type) {
        if (Buffer.class.isAssignableFrom(type)) {
            return new PartLayout(Role.BUFFER, List.of());
        }
        JdkCodecs family = Objects.requireNonNull(TypeRules.find(type)).family();
        if (family == null) {
            return IGNORED;
        }
        // Only the fallback codecs for unlisted collections, maps and entries have Reach.JDK. Those count as views.
        if (family.reach() == TypeRules.Reach.JDK) {
            return container(family);
        }
        boolean wraps =
                type == ConcurrentHashMap.KeySetView.class || WRAPPERS.stream().anyMatch(type.getName()::startsWith);
        return new PartLayout(wraps ? Role.WRAPPER : Role.MUTABLE, List.of(family.codec()));
    }

    /** Examines a class outside the JDK. Its codecs cover the contents of its JDK superclass, and its own fields. */
    private static PartLayout ofApplication(Class<?> type) {
        Class<?> declared = type.isHidden() ? type : GeneratedClasses.bean(type); // Skips a generated subclass.
        List<Field> fields = fieldsToCopy(type, declared);
        List<Codec<?, ?>> codecs =
                new ArrayList<>(ofJdk(jdkSuperclass(declared)).codecs());
        if (!fields.isEmpty()) {
            codecs.add(new ReflectedFields(fields));
        }
        PartLayout own = codecs.isEmpty() ? IGNORED : new PartLayout(roleOfApplication(type), List.copyOf(codecs));
        if (fields.isEmpty() || isRecordOrLambda(type) || !Libraries.hasLibraryState(type)) {
            return own;
        }
        codecs.add(InternalsCodec.INSTANCE);
        return new PartLayout(own.role, List.copyOf(codecs), own);
    }

    /** Returns the state fields of a type, from the class {@code declared} up to the nearest superclass in the JDK. */
    private static List<Field> fieldsToCopy(Class<?> type, Class<?> declared) {
        // A woven lambda logs its writes, except those to captured arrays if another thread runs it.
        boolean onlyArrays = type.isHidden() && TouchLog.hasBarriers(type);
        boolean skipsValues = isRecordOrLambda(type);
        List<Field> fields = new ArrayList<>();
        for (Field field : TypeRules.fieldsOutsideJdk(declared).beforeEachClass(OpenPackages::share)) {
            if (FollowedFields.isStateOf(type, field)
                    && (!onlyArrays || field.getType().isArray())
                    && !(skipsValues && FollowedFields.isValue(field.getType()))
                    && field.trySetAccessible()) {
                fields.add(field);
            }
        }
        return fields;
    }

    private static Class<?> jdkSuperclass(Class<?> type) {
        return TypeRules.isJdk(type) ? type : jdkSuperclass(type.getSuperclass());
    }

    private static Role roleOfApplication(Class<?> type) {
        if (isRecordOrLambda(type)) {
            return Role.HOLDER;
        }
        return Marked.class.isAssignableFrom(type) ? Role.WOVEN : Role.UNWOVEN;
    }

    private static boolean isRecordOrLambda(Class<?> type) {
        return type.isRecord() || type.isHidden();
    }
}
