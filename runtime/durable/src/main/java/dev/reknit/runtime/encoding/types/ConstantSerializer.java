package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.internal.ClassCache;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The serializer for the constants of a woven class, such as {@code static final Status OPEN = new Status("open")}. A
 * constant is written as the name of its field, so that {@code ==} still holds after recovery. This applies only to
 * classes whose fields are all final.
 */
public final class ConstantSerializer extends Serializer {
    private static final Shape.Field NAME = new Shape.Field("constant", "Ljava/lang/String;", /* isFinal= */ true);

    private static final ClassValue<ConstantSerializer> BY_CLASS = new ClassCache<>() {
        @Override
        protected ConstantSerializer computeValue(Class<?> type) {
            Shape own = Serializers.of(type)
                    .shapes()
                    .get(Serializers.of(type).shapes().size() - 1);
            return new ConstantSerializer(type, new Shape(own.name(), own.formerNames(), List.of(NAME)));
        }
    };

    private final Map<Object, String> names = new IdentityHashMap<>();

    private ConstantSerializer(Class<?> type, Shape shape) {
        super(type, List.of(shape), Descriptor.of(Kind.NAMED, List.of(shape.bare())));
        for (Field each : type.getDeclaredFields()) {
            if (isConstant(each)) {
                Object value = value(each);
                // Prefer a public name, since a library may drop the others in its next release.
                if (value != null && (!names.containsKey(value) || isPublicAlias(each, names.get(value)))) {
                    names.put(value, each.getName());
                }
            }
        }
    }

    private boolean isPublicAlias(Field field, String known) {
        return Modifier.isPublic(field.getModifiers())
                && Stream.of(type().getFields())
                        .noneMatch(each -> each.getName().equals(known));
    }

    private boolean isConstant(Field field) {
        return Modifier.isStatic(field.getModifiers())
                && Modifier.isFinal(field.getModifiers())
                && !field.isSynthetic()
                && type().isAssignableFrom(field.getType());
    }

    private static @Nullable Object value(Field field) {
        try {
            field.setAccessible(true);
            return field.get(null);
        } catch (IllegalAccessException | RuntimeException closed) {
            return null;
        }
    }

    public static ConstantSerializer of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    /** Returns whether a descriptor was written by this kind of serializer. */
    public static boolean isOf(Descriptor descriptor) {
        return descriptor.fields().get(0).name().equals(NAME.name());
    }

    /**
     * Returns the serializer of an object that is a constant of its class or a superclass; null if the object is not
     * such a constant.
     */
    public static @Nullable Serializer ofConstant(Object object) {
        for (Class<?> each = object.getClass(); isSavedByFields(each); each = each.getSuperclass()) {
            if (of(each).names.containsKey(object)) {
                return of(each);
            }
        }
        return null;
    }

    private static boolean isSavedByFields(Class<?> type) {
        return Saveable.class.isAssignableFrom(type) || Serializers.of(type) instanceof FieldsSerializer;
    }

    /** Returns whether a class or a superclass has such constants. */
    static boolean hasAny(Class<?> type) {
        for (Class<?> each = type; isSavedByFields(each); each = each.getSuperclass()) {
            if (!of(each).names.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void write(Object object, StateWriter to) {
        to.putText(names.getOrDefault(object, ""));
    }

    @Override
    public Object make(StateReader from) {
        String name = from.takeText();
        for (Field each : type().getDeclaredFields()) {
            if (isConstant(each)
                    && (each.getName().equals(name)
                            || EnumSerializer.formerNames(each).contains(name))) {
                Object value = value(each);
                if (value != null) {
                    from.graph().noteConstant(each);
                    return value;
                }
            }
        }
        Object successor = JacksonFactories.successor(type(), name);
        if (successor != null) {
            from.graph().noteDiffersFromStored(); // The replacement is not in any checkpoint yet.
            return successor;
        }
        throw new StateReadException("The saved state has the constant " + type().getName() + '.' + name
                + ", which no longer exists. "
                + (Saveable.class.isAssignableFrom(type())
                        ? "Restore it, or annotate its replacement with @FormerNames(\"" + name + "\")."
                        : LibraryTypes.UPGRADE_REMEDY));
    }
}
