package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Primitives;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of an array: its length, then its elements.
 *
 * @hidden Internal; not part of the API.
 */
public final class ArraySerializer extends Serializer {
    private static final int ELEMENTS_PER_CHUNK = 1 << 14;

    private final Class<?> component;

    private ArraySerializer(Class<?> type, Shape shape, Contents contents) {
        super(type, List.of(shape), new Descriptor(Kind.BUILT_IN, List.of(shape), contents, 0, List.of()));
        component = type.getComponentType();
    }

    static Serializer of(Class<?> type) {
        // The length is described as a final int field.
        return new ArraySerializer(type, Shape.parse(name(type) + "\n=length I"), contents(type.getComponentType()));
    }

    /** Returns the stored name of an array class: the stored name of its component type, with brackets. */
    private static String name(Class<?> type) {
        return type.isPrimitive()
                ? type.getName()
                : type.isArray() ? name(type.getComponentType()) + "[]" : nameInStore(type);
    }

    private static String nameInStore(Class<?> type) {
        return type.isInterface() || type == Object.class || type == Enum.class
                ? type.getName()
                : Serializers.of(type).descriptor().name();
    }

    /** Returns the class under whose name earlier releases store an array: {@code Object[]} for {@code Enum[]}. */
    private static Class<?> formerType(Class<?> type) {
        if (type == Enum[].class) {
            return Object[].class;
        }
        return type.isArray() ? formerType(type.getComponentType()).arrayType() : type;
    }

    @Override
    public Descriptor formerDescriptor() {
        return Serializers.of(formerType(type())).descriptor();
    }

    /** Returns an array, or a shallow copy of it, that is encoded with the {@link #formerDescriptor}. */
    public static Object[] withFormerType(Object[] array) {
        Class<? extends Object[]> former = formerType(array.getClass()).asSubclass(Object[].class);
        return former == array.getClass() ? array : Arrays.copyOf(array, array.length, former);
    }

    private static Contents contents(Class<?> component) {
        for (Contents each : Contents.ALL) {
            if (each.size > 0 && Serializers.primitive(each.letter) == component) {
                return each;
            }
        }
        return Contents.ELEMENTS;
    }

    @Override
    public void write(Object array, StateWriter to) {
        int length = Array.getLength(array);
        to.putInt(length);
        if (array instanceof @Nullable Object[] elements) {
            for (Object each : elements) {
                to.between(); // The record may be split here.
                to.putReference(each);
            }
            return;
        }
        int elementBytes = descriptor().contents().size;
        for (int from = 0; from < length; from += ELEMENTS_PER_CHUNK) {
            to.between(); // The record may be split here.
            int count = Math.min(ELEMENTS_PER_CHUNK, length - from);
            Primitives.copyOut(array, from, count, to.room(count * elementBytes), to);
        }
    }

    @Override
    public Object make(StateReader from) {
        return Array.newInstance(component, from.takeLength());
    }

    /** Checks that the array which a constructor has put into a final field has the saved length. */
    @Override
    public void refill(Object existing, StateReader from) {
        int length = from.takeLength();
        if (length != Array.getLength(existing)) {
            throw new StateReadException("A final field refers to an array of " + Array.getLength(existing)
                    + " elements, and the saved state has one of " + length
                    + " for it. Create it with that length in the constructor.");
        }
    }

    @Override
    public int fill(Object made, StateReader from, int index) {
        int length = Array.getLength(made);
        int count = index;
        if (made instanceof @Nullable Object[] elements) {
            while (!from.atEnd()) {
                if (count >= length) {
                    throw from.damaged("more elements than the array is long");
                }
                Object element = from.takeReference();
                if (element != null && !component.isInstance(element)) {
                    throw from.damaged("an element of " + element.getClass() + " in an array of " + component);
                }
                elements[count++] = element;
            }
            return count;
        }
        return Primitives.copyIn(from, made, index, descriptor().contents().size);
    }
}
