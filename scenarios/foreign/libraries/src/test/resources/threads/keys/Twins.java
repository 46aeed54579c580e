package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.function.*;
import org.library.Declined;

/** A call changes keys in place and adds them again, so that a table holds one object twice. Then the call fails. */
public class Twins {
    private final Key a = new Key("a", 1);
    private final Key x = new Key("x", 2);
    private final Key b = new Key("b", 3);
    private final Map<Key, String> map;

    static class Offset {
        private int value;
    }

    static class Key {
        private final String name;
        private int id;
        private final Offset offset = new Offset();

        Key(String name, int id) {
            this.name = name;
            this.id = id;
        }

        String moveTo(int id) {
            this.id = id;
            return "new";
        }

        @Override
        public boolean equals(Object other) { return other instanceof Key that && hashCode() == that.hashCode(); }

        @Override
        public int hashCode() { return id + offset.value; }

        @Override
        public String toString() { return name; }
    }

    Twins(Map<Key, String> map) {
        this.map = map;
        for (Key each : List.of(a, x, b)) map.put(each, "old");
    }

    @Checkpointed
    void fail(Consumer<Twins> steps) {
        steps.accept(this);
        throw new Declined();
    }

    /** No lookup finds the new entry. Both orders of the two entries are tried. */
    private void computeTwice(Map<Key, String> view) {
        a.moveTo(18);
        view.computeIfAbsent(a, key -> key.moveTo(2));
        b.moveTo(0);
        view.computeIfAbsent(b, key -> key.moveTo(9));
    }

    /** The key iterator does not know the value of the entry that it removes. */
    private void removeBesideNull() {
        a.moveTo(5);
        map.put(a, null);
        map.keySet().removeIf(each -> each == a);
    }

    /** A lookup finds the other entry, which has the same value. */
    private void setBesideSameValue() {
        a.moveTo(5);
        map.put(a, "old");
        for (Map.Entry<Key, String> each : map.entrySet()) each.setValue("new");
    }

    /** The function stores nothing, and afterwards a lookup finds the other entry. */
    private void computeNothing() {
        b.moveTo(0);
        map.put(b, null);
        map.computeIfAbsent(b, key -> {
            key.moveTo(3);
            return null;
        });
    }

    /** Leaves a, b, a, b, so that the neighbours of x occur twice. */
    private void repeatNeighbours() {
        map.put(a, a.moveTo(5));
        map.put(b, b.moveTo(6));
        map.remove(x);
    }

    /** Removes the first entry of b too, which alone told the two places apart. */
    private void removeNeighbour() {
        repeatNeighbours();
        b.offset.value = -3;
        map.remove(b);
    }

    private void failNested() {
        try {
            fail(Twins::removeNeighbour);
        } catch (Declined tolerated) {
            // The enclosing call fails next.
        }
    }

    private static void run(String name, Map<Key, String> map, Consumer<Twins> steps) {
        try {
            new Twins(map).fail(steps);
        } catch (Declined declined) {
            String report = Arrays.toString(declined.getSuppressed());
            System.out.println(name + ": " + (report.contains("remove a key before you change it") ? "reported" : map + report));
        }
    }

    public static void main(String[] args) {
        Comparator<Key> byId = Comparator.comparingInt(Key::hashCode);
        run("hashed", new HashMap<>(), each -> each.computeTwice(each.map));
        run("tree", new TreeMap<>(byId), each -> each.computeTwice(each.map));
        run("range", new TreeMap<>(byId), each -> each.computeTwice(((TreeMap<Key, String>) each.map).headMap(new Key("end", 99))));
        for (Supplier<Map<Key, String>> each : List.<Supplier<Map<Key, String>>>of(() -> new HashMap<>(), () -> new TreeMap<>(byId))) {
            run("iterator", each.get(), Twins::removeBesideNull);
            run("entry", each.get(), Twins::setBesideSameValue);
            run("null", each.get(), Twins::computeNothing);
        }
        run("linked", new LinkedHashMap<>(), Twins::repeatNeighbours);
        run("unknown", new LinkedHashMap<>(), Twins::removeNeighbour);
        run("enclosing", new LinkedHashMap<>(), Twins::failNested);
    }
}
