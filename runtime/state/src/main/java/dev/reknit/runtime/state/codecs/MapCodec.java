package dev.reknit.runtime.state.codecs;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The codec for maps of all kinds. */
public final class MapCodec extends Codec<Map<@Nullable Object, @Nullable Object>, MapCodec.Entries> {
    /** Keys and values, in the order of iteration. */
    public record Entries(@Nullable Object[] keys, @Nullable Object[] values) {
        public static Entries of(Object key, @Nullable Object value) {
            return new Entries(new Object[] {key}, new @Nullable Object[] {value});
        }

        /** Returns the entries of a concurrent map, where a null value means that the key is absent. */
        public Map<Object, Object> toMap() {
            Map<Object, Object> map = new HashMap<>();
            for (int i = 0; i < keys.length; i++) {
                if (values[i] != null) {
                    map.put(keys[i], values[i]);
                }
            }
            return map;
        }
    }

    private final boolean writable;

    private MapCodec(boolean writable) {
        this.writable = writable;
    }

    /** Returns a codec for a map that stores its own entries. */
    static MapCodec map() {
        return new MapCodec(true);
    }

    /** Returns a codec for a view of another map, or an immutable map. */
    static MapCodec view() {
        return new MapCodec(false);
    }

    @Override
    public Entries read(Map<@Nullable Object, @Nullable Object> map) {
        // The size is only an estimate: the garbage collector or other threads may remove entries meanwhile.
        var keys = new java.util.ArrayList<@Nullable Object>(map.size());
        var values = new java.util.ArrayList<@Nullable Object>(map.size());
        for (Map.Entry<@Nullable Object, @Nullable Object> each :
                contentsOf(map).entrySet()) {
            keys.add(each.getKey());
            values.add(each.getValue());
        }
        return new Entries(keys.toArray(), values.toArray());
    }

    /** Returns whether the map has the saved entries, by identity. A hash table must also still find each key. */
    @Override
    boolean holds(Map<@Nullable Object, @Nullable Object> map, Entries saved, boolean wasRestored) {
        int at = 0;
        boolean inOrder = true;
        for (Map.Entry<@Nullable Object, @Nullable Object> each :
                contentsOf(map).entrySet()) {
            if (at == saved.keys().length) {
                return false;
            }
            inOrder &= each.getKey() == saved.keys()[at] && each.getValue() == saved.values()[at];
            at++;
        }
        if (at != saved.keys().length) {
            return false;
        }
        if (map instanceof SortedMap) {
            return inOrder;
        }
        // After it was refilled, a hash table may iterate in a different order.
        boolean same = inOrder || ((wasRestored || !writable) && sameEntries(map, saved));
        return same && (!writable || Refill.allFound(saved.keys(), contentsOf(map)::containsKey));
    }

    /** Ignores the order too, which a mere read changes in a map with access order. */
    @Override
    boolean matches(Map<@Nullable Object, @Nullable Object> map, Entries saved) {
        return view().holds(map, saved, /* wasRestored= */ true);
    }

    private static boolean sameEntries(Map<@Nullable Object, @Nullable Object> map, Entries saved) {
        Map<@Nullable Object, @Nullable Object> expected = new IdentityHashMap<>();
        for (int i = 0; i < saved.keys().length; i++) {
            expected.put(saved.keys()[i], saved.values()[i]);
        }
        for (Map.Entry<@Nullable Object, @Nullable Object> each :
                contentsOf(map).entrySet()) {
            Object key = each.getKey();
            if (!expected.containsKey(key) || expected.remove(key) != each.getValue()) {
                return false;
            }
        }
        return expected.isEmpty();
    }

    @Override
    void write(Map<@Nullable Object, @Nullable Object> map, Entries saved) {
        if (!writable) {
            throw new IllegalStateException(
                    "it is a view of a map that was changed and is reachable in no other way; keep that"
                            + " map in a field as well");
        }
        contentsOf(map).clear();
        Refill refill = new Refill();
        for (int i = 0; i < saved.keys().length; i++) {
            Object key = saved.keys()[i];
            Object value = saved.values()[i];
            refill.attempt(() -> contentsOf(map).put(key, value));
        }
        refill.finish();
    }

    @Override
    boolean rehashIfNeeded(Map<@Nullable Object, @Nullable Object> map) {
        if (!writable || map instanceof SortedMap) {
            return false;
        }
        Entries now = read(map);
        if (Refill.allFound(now.keys(), contentsOf(map)::containsKey)) {
            return false;
        }
        write(map, now);
        return true;
    }

    @Override
    public void references(Entries saved, References to) {
        for (int i = 0; i < saved.keys().length; i++) {
            to.entry(saved.keys()[i], saved.values()[i]);
        }
    }

    @Override
    boolean dependsOnOthers() {
        return true;
    }
}
