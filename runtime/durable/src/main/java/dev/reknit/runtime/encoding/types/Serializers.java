package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.encoding.jdk.BuiltIns;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.serializer.UnknownObject;
import dev.reknit.runtime.encoding.serializer.UnknownSerializer;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.fields.Ephemerals;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the serializer of a class.
 *
 * @hidden Internal; not part of the API.
 */
public final class Serializers {
    static final String UNNAMED =
            "which is a local or anonymous class, whose name is not stable: make it a static nested class";

    private static final ClassValue<Serializer> BY_CLASS = new ClassCache<>() {
        @Override
        protected Serializer computeValue(Class<?> type) {
            return find(type);
        }
    };

    private Serializers() {}

    /** Returns the serializer of a class. For a class that cannot be saved, that is a {@link RefusedSerializer}. */
    public static Serializer of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    /** Returns the serializer of an object. */
    public static Serializer of(Object object) {
        Serializer ofClass = of(object.getClass());
        return isDeclaredConstant(object, ofClass) ? DeclaredConstants.SERIALIZER : ofClass.of(object);
    }

    /** Returns whether {@code reknit/constants} declares an object, given the serializer of its class. */
    public static boolean isDeclaredConstant(Object object, Serializer ofClass) {
        return ofClass.hasDeclaredConstants && DeclaredConstants.isNamed(object);
    }

    private static Serializer find(Class<?> type) {
        Serializer serializer = BuiltIns.of(type);
        if (serializer != null) {
            return BuiltIns.yieldsToCodec(type) ? Objects.requireNonNullElse(Codecs.of(type), serializer) : serializer;
        }
        if (type == SaveableLock.class) {
            return SaveableLock.SERIALIZER;
        }
        if (type == UnknownObject.class) {
            return UnknownSerializer.ANY;
        }
        String refusal = SourceProbe.IN_NATIVE_IMAGE ? refusalInImage(type) : null;
        if (refusal != null) {
            return new RefusedSerializer(type, refusal);
        }
        if (type.isArray()) {
            return ArraySerializer.of(type);
        }
        if (Enum.class.isAssignableFrom(type)) {
            // A constant with a body has its own subclass of the enum.
            return type.isEnum() ? new EnumSerializer(type) : of(type.getSuperclass());
        }
        if (Ephemerals.includes(type)) {
            return new RefusedSerializer(
                    type,
                    "which is declared not to be state: hold it in a final field of the durable object, or mark the field @Ephemeral if it holds nothing else, and set it after recovery");
        }
        // bean(type) skips the subclasses that a container has generated.
        if (Saveable.class.isAssignableFrom(type) && !CapturableTypes.isLibrary(GeneratedClasses.bean(type))) {
            Class<?> woven = GeneratedClasses.bean(type);
            return woven != type && Saveable.class.isAssignableFrom(woven)
                    ? new GeneratedSubclassSerializer(type, of(woven))
                    : SaveableSerializer.of(type);
        }
        Serializer codec = Codecs.of(type);
        if (codec != null) {
            return codec;
        }
        if (CapturableTypes.isWovenLibrary(type)) {
            return new RefusedSerializer(
                    type,
                    "which belongs to a woven library, whose objects can only be rolled back: remove that library from"
                            + " the plugin's libraries, or from the agent's option library");
        }
        if (type.isRecord()) {
            return RecordSerializer.of(type);
        }
        boolean isLibrary =
                !type.isInterface() && CapturableTypes.hasLibraryState(type) && RefusedSerializer.reason(type) == null;
        return isLibrary || isCollectionSubclass(type)
                ? LibraryTypes.serializer(type)
                : new RefusedSerializer(type, reason(type));
    }

    /** As {@link CollectionSubclassSerializer#supports}, but loads that class only for a collection. */
    public static boolean isCollectionSubclass(Class<?> type) {
        return (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type))
                && !StateTypes.isPlatform(type)
                && !TrackedCollection.class.isAssignableFrom(type)
                && CollectionSubclassSerializer.supports(type);
    }

    /** Returns a view of the contents of a collection's subclass that runs no override, or else the object itself. */
    public static Object withoutOverrides(Object object) {
        return object instanceof Collection || object instanceof Map
                ? of(object.getClass()).withoutOverrides(object)
                : object;
    }

    /** Returns why a native image could not save or recover the objects of a class; null if it has their metadata. */
    private static @Nullable String refusalInImage(Class<?> type) {
        Class<?> element = type;
        while (element.isArray()) {
            element = element.getComponentType();
        }
        if (type.isArray() || type.isEnum()) {
            return element.isPrimitive() ? null : NativeImage.refusalByName(element);
        }
        boolean isInspected =
                !Enum.class.isAssignableFrom(type) && CapturableTypes.isData(type) && Codecs.of(type) == null;
        return isInspected ? NativeImage.refusal(GeneratedClasses.bean(type)) : null;
    }

    /**
     * Returns whether a field of a JDK type can hold an object that can be saved: the type or a subtype has a
     * serializer, or the application can implement it.
     */
    public static boolean canHoldSaved(Class<?> declared) {
        return declared.isInterface()
                || declared.isEnum()
                || CapturableTypes.holdsNothing(declared.getName())
                || Comparator.class.isAssignableFrom(declared)
                || BuiltIns.hasSubtype(declared);
    }

    private static String reason(Class<?> type) {
        if (Comparator.class.isAssignableFrom(type)
                && (type.isHidden() || type.isSynthetic() || type.isAnonymousClass())) {
            return "which is " + (type.isAnonymousClass() ? "an anonymous class: " : "a lambda: ")
                    + RefusedSerializer.AS_CONSTANT
                    + (SourceProbe.IN_NATIVE_IMAGE ? "; in a native image, declare it in the durable class" : "");
        }
        if (type.isHidden() || type.isSynthetic()) {
            return "which is a lambda: use an enum constant, or an object of a woven class";
        }
        String known = RefusedSerializer.reason(type);
        if (known != null) {
            return known;
        }
        if (StateTypes.isPlatform(type)) {
            String remedy = CapturableTypes.isRefused(type) ? Remedies.UNCAPTURABLE : Remedies.UNSUPPORTED;
            return "which is neither woven nor has a codec: " + remedy + ", mark the field @Ephemeral";
        }
        String inherited = inheritedState(type);
        if (inherited != null) {
            return inherited;
        }
        return type.isAnonymousClass() || type.isLocalClass()
                ? UNNAMED
                : "which is neither woven nor has a codec: make its class reachable for the weaver (nest it in a state class, or declare a field of its type or a supertype), or provide a StateCodec for it";
    }

    /** Returns the reason and the remedy if a class extends a JDK class that has state; otherwise null. */
    static @Nullable String inheritedState(Class<?> type) {
        Class<?> base = type;
        while (base != null && !StateTypes.isPlatform(base)) {
            base = base.getSuperclass();
        }
        return base == null || CapturableTypes.holdsNothing(base.getName())
                ? null
                : "which extends " + base.getName() + " and inherits its state: "
                        + Remedies.forSubclassOf(base.getName());
    }

    /** Returns whether every value of a declared type is written <i>inline</i>: in place, without a number. */
    static boolean isValue(Class<?> type) {
        return type.isPrimitive()
                || type == String.class
                || type.isEnum()
                || (java.lang.reflect.Modifier.isFinal(type.getModifiers())
                        && !type.isArray()
                        && of(type).descriptor().kind().inline);
    }

    /** Returns whether a value is written inline. */
    public static boolean isInline(@Nullable Object value) {
        return value == null || of(value).descriptor().kind().inline;
    }

    /** Returns the primitive class for a descriptor letter, or null for a reference type. */
    public static @Nullable Class<?> primitive(char letter) {
        return switch (letter) {
            case 'Z' -> boolean.class;
            case 'B' -> byte.class;
            case 'S' -> short.class;
            case 'C' -> char.class;
            case 'I' -> int.class;
            case 'J' -> long.class;
            case 'F' -> float.class;
            case 'D' -> double.class;
            default -> null;
        };
    }

    /** Returns whether a class overrides {@code equals}. */
    public static boolean hasEquals(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException unregistered) {
            return true; // A native image hides an overriding method that has no metadata.
        }
    }
}
