package dev.reknit.runtime.encoding;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentHashMap.KeySetView;
import org.jspecify.annotations.Nullable;

/** The serializer of {@link ConcurrentHashMap#newKeySet}, and of the keys of any other concurrent map, which are of the same class. */
final class KeySetSerializer extends Serializer {
    private static final Shape SHAPE = Shape.parse("""
        java.util.concurrent.ConcurrentHashMap.newKeySet
        =own Z
        =value Ljava/lang/Object;
        =map Ljava/util/Map;\
        """);

    static final Serializer ONLY = new KeySetSerializer();

    private KeySetSerializer() {
        super(KeySetView.class, List.of(SHAPE), Descriptor.of(Kind.BUILT_IN, List.of(SHAPE)));
    }

    private static KeySetView<?, ?> cast(Object object) {
        return (KeySetView<?, ?>) object;
    }

    @Override
    void write(Object object, StateWriter to) {
        KeySetView<?, ?> keys = cast(object);
        to.putBoolean(keys.getMap().getClass() == ConcurrentHashMap.class);
        to.putReference(keys.getMappedValue());
        to.putReference(keys.getMap());
    }

    @Override
    Object make(StateReader from) {
        boolean own = from.takeBoolean();
        Object value = from.takeReference();
        // What a key set does to a map that logs its changes passes the log by, so a map of its own is none of these.
        Object map = own ? from.takeInto(new ConcurrentHashMap<>()) : from.takeReference();
        if (!(map instanceof ConcurrentHashMap<?, ?>)) {
            throw from.damaged("a key set whose owner is not a concurrent map");
        }
        return keys((ConcurrentHashMap<?, ?>) map, value);
    }

    @SuppressWarnings("unchecked") // It was the map's before.
    private static <K, V> Object keys(ConcurrentHashMap<K, V> map, @Nullable Object value) {
        return value == null ? map.keySet() : map.keySet((V) value);
    }

    @Override
    void refill(Object there, StateReader from) {
        boolean unused = from.takeBoolean();
        Object alsoUnused = from.takeReference();
        from.refill(cast(there).getMap());
    }

    @Override
    Object shown(Object view) {
        return cast(view).getMap();
    }
}
