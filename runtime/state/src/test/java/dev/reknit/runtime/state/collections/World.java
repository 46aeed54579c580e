package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.UndoLog;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A map, and the keys and values that programs put into it. Two fixtures of the same kind number their keys and values
 * alike, but share nothing mutable. They are compared by their {@linkplain #told descriptions}.
 */
final class World {
    private static final int VALUES = 12;

    final Map<Object, Object> map;
    final Set<Object> set;
    final List<@Nullable Object> keys;
    final List<@Nullable Object> values = new ArrayList<>();
    private final Map<Object, String> names = new IdentityHashMap<>();

    /** A mutable object that cannot log its changes. */
    static class Thing {
        int contents;
    }

    /** A mutable object whose hash code, as far as the runtime can know, may change. */
    static final class Box extends Thing {
        private final int hash;

        Box(int hash) {
            this.hash = hash;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Box box && box.hash == hash;
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    World(Map<Object, Object> map, List<@Nullable Object> keys, boolean boxes, boolean nulls) {
        this(map, map.keySet(), keys, boxes, nulls);
    }

    /** Creates the fixture for a set, whose elements are the keys. */
    World(Set<Object> set, List<@Nullable Object> keys) {
        this(new SetAsMap(set), set, keys, false, false);
    }

    private World(Map<Object, Object> map, Set<Object> set, List<@Nullable Object> keys, boolean boxes, boolean nulls) {
        this.map = map;
        this.set = set;
        this.keys = keys;
        for (int i = 0; i < VALUES; i++) {
            values.add(boxes && i % 3 != 0 ? new Box(i / 2) : new String("v" + i / 2));
        }
        if (nulls) {
            values.set(0, null);
        }
        for (int i = 0; i < keys.size(); i++) {
            names.put(keys.get(i), "key " + i);
        }
        for (int i = 0; i < values.size(); i++) {
            names.put(values.get(i), "value " + i);
        }
    }

    @Nullable
    Object key(Random random) {
        return drawn(keys, random);
    }

    @Nullable
    Object value(Random random) {
        return drawn(values, random);
    }

    /** Returns the map as woven code reads it from a field. */
    private static @Nullable Object drawn(List<@Nullable Object> from, Random random) {
        Object drawn = from.get(random.nextInt(from.size()));
        UndoLog log = UndoLog.current();
        if (log != null) {
            UndoLog.copyRead(drawn, log);
        }
        return drawn;
    }

    /** Changes an object that the map has returned, if it is mutable. */
    static @Nullable Object touch(@Nullable Object object, int by) {
        if (object instanceof Thing thing) {
            thing.contents = thing.contents * 31 + by;
        }
        return object;
    }

    /** Describes a value by a string that is the same in both fixtures. */
    String told(@Nullable Object something) {
        if (something == null) {
            return "null";
        }
        if (something instanceof Map.Entry<?, ?> entry) {
            return told(entry.getKey()) + " = " + told(entry.getValue());
        }
        if (something instanceof Object[] array) {
            return Arrays.stream(array).map(this::told).sorted().toList().toString();
        }
        if (something instanceof Iterable<?> all) {
            List<String> told = new ArrayList<>();
            all.forEach(each -> told.add(told(each)));
            return told.stream().sorted().toList().toString();
        }
        String name = names.getOrDefault(something, something.toString());
        return something instanceof Thing thing ? name + "(" + thing.contents + ")" : name;
    }

    /** Describes the map and the contents of all keys and values. */
    String told() {
        Map<String, String> entries = new TreeMap<>();
        map.forEach((key, value) -> entries.put(told(key), told(value)));
        return map.size() + " " + entries + " " + told(keys) + " " + told(values);
    }

    /** Saves the current state, and returns a task that restores it. */
    Runnable copy() {
        List<Object> heldKeys = new ArrayList<>(map.keySet());
        List<Object> heldValues = new ArrayList<>(map.values());
        Map<Thing, Integer> contents = new IdentityHashMap<>();
        for (List<Object> each : List.of(keys, values)) {
            for (Object object : each) {
                if (object instanceof Thing thing) {
                    contents.put(thing, thing.contents);
                }
            }
        }
        return () -> {
            map.clear();
            for (int i = 0; i < heldKeys.size(); i++) {
                map.put(heldKeys.get(i), heldValues.get(i));
            }
            contents.forEach((thing, was) -> thing.contents = was);
        };
    }

    private static final class SetAsMap extends AbstractMap<Object, Object> {
        private final Set<Object> set;

        SetAsMap(Set<Object> set) {
            this.set = set;
        }

        @Override
        public @Nullable Object put(Object key, @Nullable Object value) {
            set.add(key);
            return null;
        }

        @Override
        public void clear() {
            set.clear();
        }

        @Override
        public Set<Map.Entry<Object, Object>> entrySet() {
            Map<Object, Object> entries = new IdentityHashMap<>();
            set.forEach(each -> entries.put(each, null));
            return entries.entrySet();
        }
    }
}
