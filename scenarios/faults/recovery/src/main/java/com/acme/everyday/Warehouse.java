package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Items in halls and rows, which are grouped, moved and found again in several ways. */
@Checkpointed(every = 2, keep = 1)
public class Warehouse {
    /** An item, which is equal to others with the same name. */
    static final class Item {
        private final String name;
        private Optional<String> place = Optional.empty();
        double weight;

        Item(String name) {
            this.name = name;
        }

        void move(String to) {
            place = Optional.of(to);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Item item && item.name.equals(name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    private Map<String, Map<Integer, List<Item>>> halls = new TreeMap<>();
    private final Map<Item, Integer> counts = new HashMap<>();
    private final Map<Object, String> owners = new IdentityHashMap<>();
    private final LinkedList<Item> queue = new LinkedList<>();

    Warehouse() {}

    @Journaled
    void store(String hall, int row, Item item) {
        halls.computeIfAbsent(hall, none -> new HashMap<>())
                .computeIfAbsent(row, none -> new LinkedList<>())
                .add(item);
        counts.merge(item, 1, Integer::sum);
        queue.addFirst(item);
    }

    /** Regroups all items into collections that the JDK's collectors create. */
    @Journaled
    void regroup() {
        halls = halls.values().stream()
                .flatMap(rows -> rows.values().stream())
                .flatMap(Collection::stream)
                .collect(Collectors.groupingBy(
                        each -> each.name, TreeMap::new, Collectors.groupingBy(each -> each.name.length())));
    }

    @Journaled
    void own(int number, String by) {
        if (!queue.isEmpty()) {
            owners.clear();
            owners.put(queue.get(number % queue.size()), by);
        }
    }

    @Journaled
    void send() {
        Item gone = queue.pollLast();
        if (gone != null) {
            halls.values().forEach(rows -> rows.values().forEach(row -> row.removeIf(each -> each == gone)));
            counts.computeIfPresent(gone, (item, count) -> count == 1 ? null : count - 1);
        }
    }

    @Journaled
    void weigh(Item item, double weight) {
        item.weight += weight;
        item.move("scales");
        if (item.weight > 9) {
            throw new Refused(item.name + " is too heavy");
        }
    }

    void clear(Predicate<Item> which) {
        queue.removeIf(which);
    }

    List<Item> queue() {
        return queue;
    }

    Map<Item, Integer> counts() {
        return counts;
    }

    List<Item> copy() {
        return new ArrayList<>(queue);
    }
}
