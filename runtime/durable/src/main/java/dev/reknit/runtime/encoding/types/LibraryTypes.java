package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.state.CapturableTypes;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the classes of libraries are saved, and which of them a store may name.
 *
 * @hidden Internal; not part of the API.
 */
public final class LibraryTypes {
    /**
     * Packages of data types that any field may hold, whatever its declared type. A name that ends with a dot includes
     * subpackages.
     */
    private static final List<String> KNOWN = List.of(
            "com.google.common.base",
            "com.google.common.collect",
            "com.google.common.primitives",
            "com.google.protobuf",
            "com.fasterxml.jackson.databind.node",
            "tools.jackson.databind.node",
            "it.unimi.dsi.fastutil.",
            "org.apache.commons.collections4.",
            "org.eclipse.collections.",
            "org.joda.money",
            "org.roaringbitmap.",
            "kotlin",
            "kotlin.collections.",
            "kotlin.comparisons",
            "kotlin.ranges",
            "kotlin.time");

    /**
     * Classes whose serialized form is JSON text, which turns decimals into doubles, longs into ints and bytes into
     * strings.
     */
    private static final Set<String> INEXACT_FORM =
            Set.of("com.fasterxml.jackson.databind.node.BaseJsonNode", "tools.jackson.databind.node.BaseJsonNode");

    /** Types that are immutable by contract, although their fields do not show it. */
    private static final Set<String> IMMUTABLE = Set.of(
            "com.google.common.collect.ImmutableCollection",
            "com.google.common.collect.ImmutableMap",
            "com.google.common.collect.ImmutableMultimap",
            "com.google.common.collect.ImmutableRangeMap",
            "com.google.common.collect.ImmutableRangeSet",
            "com.google.common.collect.ImmutableTable",
            "com.google.protobuf.ByteString",
            "com.google.protobuf.MessageLite",
            "org.eclipse.collections.api.collection.ImmutableCollection",
            "org.eclipse.collections.api.collection.primitive.ImmutablePrimitiveCollection",
            "org.eclipse.collections.api.map.ImmutableMapIterable",
            "org.eclipse.collections.api.multimap.ImmutableMultimap",
            "kotlin.Lazy");

    /** The remedy if a saved object does not fit the current version of its class, which the user cannot change. */
    public static final String UPGRADE_REMEDY =
            "Start with the former version of that class, and move the values to a type of your own.";

    private LibraryTypes() {}

    /**
     * Returns the serializer of a class that belongs to a library, or inherits fields from one. It uses the <i>form</i>
     * that the class defines for Java serialization, or else its fields. A subclass of a JDK collection is saved alike
     * whether or not it belongs to a library.
     */
    public static Serializer serializer(Class<?> type) {
        try {
            if (Serializers.isCollectionSubclass(type)) {
                return CollectionSubclassSerializer.create(type);
            }
            if (LibraryEntrySerializer.supports(type)) {
                return new LibraryEntrySerializer(type);
            }
            String refusal = refusal(type);
            if (refusal != null) {
                // For a data class outside the known libraries, prefer the message about inherited state.
                boolean isOtherData = !isKnown(type) && CapturableTypes.isData(type);
                String inherited = isOtherData ? Serializers.inheritedState(type) : null;
                return inherited != null ? new RefusedSerializer(type, inherited) : refused(type, refusal);
            }
            // An anonymous or local class is saved only if it is a library class with a form of its own.
            boolean isUnnamed = type.isAnonymousClass() || type.isLocalClass();
            if (isUnnamed && !(CapturableTypes.isLibrary(type) && SerialClass.definesForm(type))) {
                return new RefusedSerializer(type, Serializers.UNNAMED);
            }
            // Use the form unless it loses data, and otherwise the fields.
            if (SerialClass.definesForm(type) && !isSubtypeOfAny(type, INEXACT_FORM)) {
                return new FormSerializer(type, formOf(type));
            }
            boolean isInner = type.getEnclosingClass() != null && !Modifier.isStatic(type.getModifiers());
            if (isInner && mayBeView(type)) {
                return refused(type, "which is a view or an inner object without a serialized form");
            }
            return new FieldsSerializer(type);
        } catch (InaccessibleObjectException closed) {
            return RefusedSerializer.closed(type, type);
        } catch (LinkageError missing) {
            return refused(type, "whose members cannot be read (" + missing + ")");
        }
    }

    /** Returns how a form is restored: as an immutable object, as one that is replaced when read, or in place. */
    private static Form formOf(Class<?> type) {
        if (isImmutable(type, new HashSet<>())) {
            return Form.IMMUTABLE;
        }
        return SerialClass.of(type).isReplaced() ? Form.RESOLVED : Form.IN_PLACE;
    }

    /** Returns whether a serializer saves the objects of an unwoven class, by their fields or their serialized form. */
    public static boolean isUnwoven(Serializer serializer) {
        return serializer instanceof FieldsSerializer || serializer instanceof FormSerializer;
    }

    /**
     * Returns whether an inner class is taken to show the contents of its outer object, rather than being data of its
     * own. That is assumed of collections, maps and entries, and of all inner classes of the known libraries.
     */
    private static boolean mayBeView(Class<?> inner) {
        return isKnown(inner)
                || Iterable.class.isAssignableFrom(inner)
                || Map.class.isAssignableFrom(inner)
                || Map.Entry.class.isAssignableFrom(inner);
    }

    private static Serializer refused(Class<?> type, String reason) {
        return new RefusedSerializer(type, reason + ": " + Remedies.UNSUPPORTED + ", mark the field @Ephemeral");
    }

    /** Returns the reason why objects of a class may not be saved or created; null if they may. */
    static @Nullable String refusal(Class<?> type) {
        String name = type.getName();
        if (name.startsWith("com.google.common.cache.") || name.startsWith("com.github.benmanes.caffeine.")) {
            return "which is a cache, whose serialized form omits the entries";
        }
        if (invokesAnyMethod(type) || type.isSynthetic() || type.isHidden()) {
            return "which is code";
        }
        if (!CapturableTypes.isData(type)) {
            return "which is not data";
        }
        // The nearest JDK superclass must have no state of its own.
        Class<?> base = type;
        while (base != null && !StateTypes.isPlatform(base)) {
            base = base.getSuperclass();
        }
        return base == null || CapturableTypes.holdsNothing(base.getName())
                ? null
                : "which extends " + base.getName() + " and inherits its state";
    }

    /** Returns whether restoring an object of a class can invoke any method, so that no stored data may name it. */
    public static boolean invokesAnyMethod(Class<?> type) {
        // Such as InvokerTransformer of Commons Collections, a known deserialization gadget.
        return type.getPackageName().endsWith(".functors");
    }

    /**
     * Returns the serializer for a stored descriptor, whose kind may differ from that of the class's current
     * serializer.
     */
    public static Serializer stored(Serializer current, Descriptor stored) {
        Form form = Form.of(stored);
        if (current instanceof RefusedSerializer || current.descriptor().equals(stored)) {
            return current;
        }
        if (form != null) {
            return new FormSerializer(current.type(), form);
        }
        FieldsSerializer fields =
                current instanceof FieldsSerializer same ? same : new FieldsSerializer(current.type());
        fields.checkReadable(stored);
        return fields;
    }

    /** Returns whether a class, or one of its superclasses, is in one of the {@linkplain #KNOWN known packages}. */
    public static boolean isKnown(Class<?> type) {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            if (isKnown(each.getName())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the class with a binary name is in one of the {@linkplain #KNOWN known packages}. */
    public static boolean isKnown(String className) {
        String packageName = className.substring(0, Math.max(0, className.lastIndexOf('.')));
        return KNOWN.stream()
                .anyMatch(known ->
                        known.endsWith(".") ? (packageName + '.').startsWith(known) : packageName.equals(known));
    }

    /** Returns whether a class is immutable by contract, or has only final fields of immutable types. */
    private static boolean isImmutable(Class<?> type, Set<Class<?>> seen) {
        if (isSubtypeOfAny(type, IMMUTABLE)) {
            return true;
        }
        if (!seen.add(type)) {
            return true; // The first visit of the class decides, which ends cycles.
        }
        return FieldsSerializer.allFields(type)
                .filter(each -> !Modifier.isStatic(each.getModifiers()))
                .allMatch(each -> Modifier.isFinal(each.getModifiers()) && isImmutableFieldType(each.getType(), seen));
    }

    private static boolean isImmutableFieldType(Class<?> type, Set<Class<?>> seen) {
        if (type.isPrimitive() || type.isEnum()) {
            return true;
        }
        if (type.isArray()) {
            return false;
        }
        // A JDK type is immutable if it is written inline, as a value.
        return StateTypes.isPlatform(type)
                ? Serializers.of(type).descriptor().kind().inline
                : Modifier.isFinal(type.getModifiers()) && isImmutable(type, seen);
    }

    private static boolean isSubtypeOfAny(@Nullable Class<?> type, Set<String> names) {
        return type != null
                && (names.contains(type.getName())
                        || isSubtypeOfAny(type.getSuperclass(), names)
                        || Stream.of(type.getInterfaces()).anyMatch(each -> isSubtypeOfAny(each, names)));
    }
}
