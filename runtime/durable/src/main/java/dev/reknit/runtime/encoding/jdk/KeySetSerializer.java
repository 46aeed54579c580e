package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.collections.TrackedKeySet;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentHashMap.KeySetView;
import org.jspecify.annotations.Nullable;

/**
 * The serializers of {@link TrackedKeySet} and of the key set view of a concurrent map, which is also the class of
 * {@link ConcurrentHashMap#newKeySet}. Both store the same fields, so a final field of either class can be restored
 * from the other.
 */
final class KeySetSerializer extends Serializer {

    /** The stored fields. {@code own} says whether the map is a plain, untracked {@code ConcurrentHashMap}. */
    private static final String FIELDS = "\n=own Z\n=value Ljava/lang/Object;\n=map Ljava/util/Map;";

    static final Serializer PLAIN = new KeySetSerializer(
            KeySetView.class, Shape.parse("java.util.concurrent.ConcurrentHashMap.newKeySet" + FIELDS));

    static final Serializer TRACKED = new KeySetSerializer(
            TrackedKeySet.class, Shape.parse("java.util.concurrent.ConcurrentHashMap.newSet" + FIELDS));

    private KeySetSerializer(Class<?> type, Shape shape) {
        super(type, List.of(shape), Descriptor.of(Kind.BUILT_IN, List.of(shape)));
    }

    @Override
    public void write(Object object, StateWriter to) {
        Object map = shown(object);
        to.putBoolean(map.getClass() == ConcurrentHashMap.class);
        to.putReference(object instanceof KeySetView<?, ?> keys ? keys.getMappedValue() : Boolean.TRUE);
        to.putReference(map);
    }

    @Override
    public Object make(StateReader from) {
        boolean hasPlainMap = from.takeBoolean();
        Object value = from.takeReference();
        if (this == TRACKED) {
            TrackedKeySet<?> set = new TrackedKeySet<>();
            if (from.takeInto(set.map()) != set.map()) {
                throw from.damaged("a concurrent set whose map belongs to another object");
            }
            return set;
        }
        // Writes through a key set bypass the undo log of a tracked map, so a plain map must be restored as one.
        Object map = hasPlainMap ? from.takeInto(new ConcurrentHashMap<>()) : from.takeReference();
        if (!(map instanceof ConcurrentHashMap<?, ?>)) {
            throw from.damaged("a key set whose owner is not a concurrent map");
        }
        return keys((ConcurrentHashMap<?, ?>) map, value);
    }

    @SuppressWarnings("unchecked") // The value was the mapped value of this map's key set.
    private static <K, V> Object keys(ConcurrentHashMap<K, V> map, @Nullable Object value) {
        return value == null ? map.keySet() : map.keySet((V) value);
    }

    @Override
    public void refill(Object existing, StateReader from) {
        boolean unusedOwn = from.takeBoolean();
        Object unusedValue = from.takeReference();
        from.refill(shown(existing));
    }

    /** Returns the map that backs a set. */
    @Override
    public Object shown(Object view) {
        return view instanceof TrackedKeySet<?> set ? set.map() : ((KeySetView<?, ?>) view).getMap();
    }
}
