package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import java.lang.reflect.Constructor;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Saves a library's subclass of {@link SimpleImmutableEntry} that adds no fields. The entries of Guava's
 * {@code TreeRangeMap} have become such objects; in older releases they have the fields {@code range} and {@code
 * value}.
 */
final class LibraryEntrySerializer extends Serializer {
    /** The class that {@code Maps.immutableEntry} returned until Guava replaced it with that of the JDK. */
    private static final String REMOVED = "com.google.common.collect.ImmutableEntry";

    private static final String OBJECT = "Ljava/lang/Object;";
    private static final List<Shape.Field> FIELDS = List.of(
            new Shape.Field("key", OBJECT, /* isFinal= */ true, /* formerNames= */ List.of("range")),
            new Shape.Field("value", OBJECT, /* isFinal= */ true));

    private final Constructor<?> constructor;

    LibraryEntrySerializer(Class<?> type) {
        this(type, new Shape(type.getName(), List.of(), FIELDS));
    }

    private LibraryEntrySerializer(Class<?> type, Shape shape) {
        super(type, List.of(shape), Descriptor.of(Kind.OBJECT, List.of(shape.bare())));
        try {
            constructor =
                    Instances.allocator(type, SimpleImmutableEntry.class.getConstructor(Object.class, Object.class));
        } catch (NoSuchMethodException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Returns the serializer that reads a stored entry whose class no longer exists; null for any other class. */
    static @Nullable Serializer ofRemoved(String name) {
        return name.equals(REMOVED)
                ? new LibraryEntrySerializer(SimpleImmutableEntry.class, new Shape(name, List.of(), FIELDS))
                : null;
    }

    static boolean supports(Class<?> type) {
        return type.getSuperclass() == SimpleImmutableEntry.class
                && LibraryTypes.isKnown(type)
                && Instances.fieldsOf(type).isEmpty();
    }

    @Override
    public void write(Object object, StateWriter to) {
        Map.Entry<?, ?> entry = (Map.Entry<?, ?>) object;
        to.putReference(entry.getKey());
        to.putReference(entry.getValue());
    }

    @Override
    public Object make(StateReader from) {
        try {
            return constructor.newInstance(from.takeAll(FIELDS));
        } catch (ReflectiveOperationException failure) {
            throw new StateReadException("A " + type().getName() + " cannot be created: " + failure, failure);
        }
    }

    @Override
    public boolean fillsLater() {
        return false;
    }
}
