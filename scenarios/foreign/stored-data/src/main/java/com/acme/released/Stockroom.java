package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Has a subclass of each extensible collection, declared constants, and a table with entities as keys. */
@Checkpointed
@SuppressWarnings("serial")
public class Stockroom {
    /** The constants that {@code reknit.properties} declares. */
    static final class Known {
        static final Unit PIECE = new Unit("piece");
        static final IntUnaryOperator DOZENS = count -> 12 * count;

        private Known() {}
    }

    record Unit(String name) {}

    static final class Item {
        private String name;
        private final Unit unit = Known.PIECE;
        private final IntUnaryOperator packing = Known.DOZENS;
        private final Related related = new Related();

        Item(String name) {
            this.name = name;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Item that && name.equals(that.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    static final class History extends ArrayList<String> {
        private int size;

        @Override
        public boolean add(String name) {
            size += name.length();
            return super.add(name);
        }
    }

    static final class Arrivals extends LinkedList<Item> {}

    static final class Related extends HashSet<Item> {}

    static final class Initials extends LinkedHashSet<Character> {}

    static final class Bins extends HashMap<String, Item> {}

    @Key
    private final String site;

    private final History history = new History();
    private final Initials initials = new Initials();
    private final Map<String, Item> bins = new Bins();
    private final Map<Item, Integer> counts = new HashMap<>();
    private List<Item> arrivals = List.of();

    Stockroom(String site) {
        this.site = site;
    }

    /** Runs {@code write}, which leaves a checkpoint and later commits, or else adds an item. Returns the state. */
    static String run(String command) {
        Stockroom room = Checkpoints.get(Stockroom.class, "north");
        if (command.equals("write")) {
            room.add("tea");
            room.add("jam");
            Checkpoints.checkpoint(room);
            room.add("oil");
            room.drop("tea");
        } else {
            room.add(command);
        }
        return room.describe();
    }

    @Journaled
    void add(String name) {
        Item item = new Item(name);
        for (Item each : arrivals) {
            each.related.add(item);
            item.related.add(each);
        }
        arrivals = arrivals.isEmpty() ? new Arrivals() : arrivals;
        arrivals.add(item);
        history.add(name);
        initials.add(name.charAt(0));
        bins.put(name, item);
        counts.put(item, name.length() + counts.size());
    }

    @Journaled
    void drop(String name) {
        counts.remove(new Item(name));
    }

    @Checkpointed(readOnly = true)
    @SuppressWarnings("ReferenceEquality") // A constant must keep its identity.
    String describe() {
        Map<String, String> items = new TreeMap<>();
        bins.forEach((name, item) -> items.put(
                name,
                item.packing.applyAsInt(counts.getOrDefault(item, 0))
                        + (item.unit == Known.PIECE ? " pieces " : " copies ")
                        + arrivals.stream().filter(item.related::contains).count()));
        return site + " " + history + " " + history.size + " " + initials + " " + items;
    }
}
