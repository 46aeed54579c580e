package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.fields.FieldRole;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Classifies types, by name, by how their instances are copied for rollback. It uses the same table as the runtime, so
 * that the weaver rejects the types that would fail at run time. It also lets other modules ask which fields of a
 * library's class are state.
 *
 * @hidden Internal; not part of the API.
 */
public final class CapturableTypes {
    /** The remedy for a thread-safe object without a declaration, in the build and at run time. */
    public static final String SERVICE_OR_DATA = "annotate the field with @Ephemeral if it is a service or other"
            + " threads use it, or with @OwnsState if it is data of this object alone";

    private CapturableTypes() {}

    /** How the instances of a type are treated. */
    public enum Kind {
        /**
         * Only the reference is kept, because the instances are immutable or are not part of the state, such as locks
         * and loggers.
         */
        SHARED,
        /** Their contents are saved and restored. */
        CAPTURED,
        /** Instances of the type, and of all its subclasses, cannot be captured. */
        REFUSED,
        /** Depends on the fields of the class, or on the instance, as for a JDK class without state of its own. */
        UNKNOWN
    }

    /**
     * The classification of a type.
     *
     * @param reason why the type is rejected, worded to follow "it is a X, "; otherwise empty
     */
    public record Verdict(Kind kind, String reason) {
        static final Verdict UNKNOWN = new Verdict(Kind.UNKNOWN, "");
    }

    // ---- how a type is copied

    /**
     * Returns the classification of fields of the named type, without loading the class.
     *
     * @param className a binary name, such as {@code java.util.Map$Entry}, or the name of a primitive type
     * @return {@link Kind#UNKNOWN} for application classes, and for JDK types whose instances may be classified
     *     differently: interfaces, {@code Object} and abstract classes
     */
    public static Verdict verdict(String className) {
        TypeRules.Rule rule = TypeRules.named(className);
        // Such a rule covers only the JDK's own subtypes, but the field may also hold a subtype of the application.
        return rule == null || rule.reach() == TypeRules.Reach.JDK
                ? Verdict.UNKNOWN
                : new Verdict(rule.kind(), rule.reason());
    }

    /**
     * Whether a class of the JDK has no state of its own, so that all state of a subclass is in the
     * fields that the subclass declares: {@code Object}, {@code AbstractMap} and the like.
     *
     * @param className a binary name
     */
    public static boolean holdsNothing(String className) {
        TypeRules.Rule rule = TypeRules.named(className);
        return rule != null && rule.kind() == Kind.UNKNOWN; // The table gives this kind only to classes without state.
    }

    /**
     * Returns whether a binary name is that of the supertype of a library's meters or registries. They are not shared
     * like loggers, because a durable object may have saved one.
     */
    public static boolean isMeter(String className) {
        return className.equals("io.micrometer.core.instrument.Meter")
                || className.equals("io.micrometer.core.instrument.MeterRegistry")
                || className.equals("com.codahale.metrics.Metric");
    }

    /** Returns false for loggers, locks, threads and the other types that rollback shares or rejects. */
    public static boolean isData(Class<?> type) {
        return TypeRules.find(type) == null;
    }

    /** Returns whether a call is rejected if it has to copy an instance of exactly this class. */
    public static boolean isRefused(Class<?> type) {
        TypeRules.Rule rule = TypeRules.find(type);
        return rule != null && rule.kind() == Kind.REFUSED && !type.isEnum();
    }

    // ---- the classes and fields of libraries

    /** Returns whether a class is not woven as state, so that its transient fields may hold data. */
    public static boolean isLibrary(Class<?> type) {
        return Libraries.isLibrary(type);
    }

    /** Returns whether a class, or one of its superclasses, belongs to a library that is woven to log its changes. */
    public static boolean isWovenLibrary(Class<?> type) {
        return Tracked.class.isAssignableFrom(type) && Libraries.isWovenLibrary(type);
    }

    /** Has rollbacks read and refill each collection through the view that a function returns for it. */
    public static void restoreThrough(UnaryOperator<Object> views) {
        Codec.withoutOverrides = views;
    }

    /** Returns the role of a field in an object of the given class, woven or not. */
    @SuppressWarnings("exports") // Only Reknit's modules call this.
    public static FieldRole role(Field field, Class<?> type) {
        return Libraries.role(field, type);
    }

    /** Returns whether a field is transient, but its library may write the contents into the serialized form. */
    public static boolean isSerializedByCode(Field field, Class<?> type) {
        return Libraries.role(field, type) == FieldRole.INTERNAL;
    }

    /** Returns whether a class belongs to a library, or inherits fields from one. */
    public static boolean hasLibraryState(Class<?> type) {
        return Libraries.hasLibraryState(type);
    }

    /** Returns whether the {@code serialPersistentFields} of a field's class list it, even if it is transient. */
    public static boolean isPersistent(Field field) {
        ObjectStreamField listed = persistentField(field.getDeclaringClass(), field.getName());
        return listed != null && listed.getType() == field.getType();
    }

    /** Returns the element of a class's {@code serialPersistentFields} that has a name; null if there is none. */
    public static @Nullable ObjectStreamField persistentField(Class<?> type, String name) {
        // The lookup initializes the class, so it is done only if the class has such a list.
        boolean hasList = Serializable.class.isAssignableFrom(type)
                && ClassFields.declaredBy(type).has("serialPersistentFields");
        return hasList ? ObjectStreamClass.lookup(type).getField(name) : null;
    }
}
