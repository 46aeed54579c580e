package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.collections.TableLength;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/** The serializer of a JDK collection: its construction parameters, then its elements in order. */
public final class ElementsSerializer extends Serializer {
    private static final String SIZE = "=size I";

    private final Basis<Collection<?>> basis;
    /** Whether adding an element hashes or compares it. Filling then waits until the elements are loaded. */
    private final boolean comparesElements;

    /**
     * The construction parameters of a collection or map, such as its comparator.
     *
     * @param fields their declarations, one per line; all final
     * @param make reads the fields, and creates an empty collection for the expected size
     */
    record Basis<T>(String fields, java.util.function.BiConsumer<T, StateWriter> write, Maker<T> make) {
        static <T> Basis<T> sized(java.util.function.IntFunction<T> make) {
            return new Basis<>("", (from, to) -> {}, (from, size) -> make.apply(size));
        }

        Shape shape(String name) {
            return Shape.parse(name + '\n' + SIZE + '\n' + fields);
        }
    }

    /** Creates an empty collection. */
    interface Maker<T> {
        T make(StateReader from, int size);
    }

    ElementsSerializer(Class<?> type, Shape shape, Basis<Collection<?>> basis, boolean comparesElements) {
        super(type, List.of(shape), new Descriptor(Kind.BUILT_IN, List.of(shape), Contents.ELEMENTS, 0, List.of()));
        this.basis = basis;
        this.comparesElements = comparesElements;
    }

    static <C extends Collection<?>> Serializer of(
            Class<?> type, String name, Basis<C> basis, boolean comparesElements) {
        @SuppressWarnings("unchecked") // A serializer is called only with objects of its class.
        Basis<Collection<?>> any = (Basis<Collection<?>>) (Basis<?>) basis;
        return new ElementsSerializer(type, any.shape(name), any, comparesElements);
    }

    @Override
    public void writeFields(Object object, int size, StateWriter to) {
        Collection<?> collection = (Collection<?>) object;
        // For a hash table, the stored size is one that recreates a table of the same length.
        to.putInt(TableLength.expected(collection, size));
        basis.write().accept(collection, to);
    }

    @Override
    public void write(Object object, StateWriter to) {
        Collection<?> collection = (Collection<?>) object;
        writeFields(object, collection.size(), to);
        for (Object each : collection) {
            to.between();
            to.putReference(each);
        }
    }

    @Override
    public Object make(StateReader from) {
        int size = from.takeSize();
        return basis.make().make(from, size);
    }

    @Override
    public void refill(Object existing, StateReader from) {
        TableLength.restore(existing, from.peekSize());
        super.refill(existing, from);
    }

    @Override
    public void clear(Object existing) {
        ((Collection<?>) existing).clear();
    }

    @Override
    public int fill(Object made, StateReader from, int index) {
        if (comparesElements && from.mustWaitForComparator(made)) {
            return index;
        }
        @SuppressWarnings("unchecked")
        Collection<@Nullable Object> collection = (Collection<@Nullable Object>) made;
        int count = index;
        while (!from.atEnd() && !(comparesElements && from.mustWait())) {
            add(collection, from.takeElement(made));
            count++;
        }
        return count;
    }

    @Override
    public void change(Object made, StateReader from) {
        @SuppressWarnings("unchecked")
        Collection<@Nullable Object> collection = (Collection<@Nullable Object>) made;
        while (!from.atEnd()) {
            boolean added = from.takeBoolean();
            Object element = from.takeReference();
            if (added) {
                add(collection, element);
            } else {
                collection.remove(element);
            }
        }
    }

    private static void add(Collection<@Nullable Object> collection, @Nullable Object element) {
        try {
            collection.add(element);
        } catch (IllegalStateException e) {
            if (collection instanceof BlockingQueue<?> queue && queue.remainingCapacity() == 0) {
                throw new StateReadException(
                        "A final field refers to a " + queue.getClass().getSimpleName() + " with the capacity "
                                + queue.size() + ", and the saved state has more elements for it. Raise the capacity"
                                + " in the constructor, or make the field not final.",
                        e);
            }
            throw e;
        }
    }
}
