package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.collections.TableLength;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The serializer of a JDK map: its construction parameters, then its keys and values in order. */
public final class EntriesSerializer extends Serializer {
    private final ElementsSerializer.Basis<Map<?, ?>> basis;

    private EntriesSerializer(Class<?> type, Shape shape, ElementsSerializer.Basis<Map<?, ?>> basis) {
        super(type, List.of(shape), new Descriptor(Kind.BUILT_IN, List.of(shape), Contents.ENTRIES, 0, List.of()));
        this.basis = basis;
    }

    static <M extends Map<?, ?>> Serializer of(Class<?> type, String name, ElementsSerializer.Basis<M> basis) {
        @SuppressWarnings("unchecked") // A serializer is called only with objects of its class.
        ElementsSerializer.Basis<Map<?, ?>> any =
                (ElementsSerializer.Basis<Map<?, ?>>) (ElementsSerializer.Basis<?>) basis;
        return new EntriesSerializer(type, any.shape(name), any);
    }

    @Override
    public void writeFields(Object object, int size, StateWriter to) {
        Map<?, ?> map = (Map<?, ?>) object;
        // For a hash table, the stored size is one that recreates a table of the same length.
        to.putInt(TableLength.expected(map, size));
        basis.write().accept(map, to);
    }

    @Override
    public void write(Object object, StateWriter to) {
        Map<?, ?> map = (Map<?, ?>) object;
        writeFields(object, map.size(), to);
        map.forEach((key, value) -> {
            to.between();
            to.putReference(key);
            to.putReference(value);
        });
    }

    @Override
    public Object make(StateReader from) {
        int size = from.takeSize();
        Map<?, ?> made = basis.make().make(from, size);
        TableLength.restore(made, size);
        return made;
    }

    @Override
    public void refill(Object existing, StateReader from) {
        TableLength.restore(existing, from.peekSize());
        super.refill(existing, from);
    }

    @Override
    public void clear(Object existing) {
        ((Map<?, ?>) existing).clear();
    }

    @SuppressWarnings("unchecked") // The keys and values are those that the map held when it was saved.
    private static Map<@Nullable Object, @Nullable Object> cast(Object map) {
        return (Map<@Nullable Object, @Nullable Object>) map;
    }

    /** Stops early if the comparator or a key may not be loaded yet. The loader continues later. */
    @Override
    public int fill(Object made, StateReader from, int index) {
        if (from.mustWaitForComparator(made)) {
            return index;
        }
        Map<@Nullable Object, @Nullable Object> map = cast(made);
        int count = index;
        while (!from.atEnd() && !from.mustWait()) {
            map.put(from.takeElement(made), from.takeMapValue());
            count++;
        }
        return count;
    }

    @Override
    public void change(Object made, StateReader from) {
        Map<@Nullable Object, @Nullable Object> map = cast(made);
        while (!from.atEnd()) {
            if (from.takeBoolean()) { // True for a put, false for a removal.
                map.put(from.takeReference(), from.takeMapValue());
            } else {
                map.remove(from.takeReference());
            }
        }
    }
}
