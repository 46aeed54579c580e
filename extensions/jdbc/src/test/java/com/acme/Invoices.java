package com.acme;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** A repository of unwoven aggregates, whose items are keys that depend on their ids. */
public interface Invoices {
    /** Gives an id to each item that has none, and adds it to the invoice. Stores that, and then runs a task. */
    void save(Invoice invoice, List<Item> items, Runnable then);

    /** The same in an atomic call, with a nested call for each item. */
    void saveEach(Invoice invoice, List<Item> items, Runnable then);

    void skipId();

    /** Returns the ids of the items and of the labels of the stored invoice. */
    List<Long> storedIds();

    final class Invoice {
        private final Set<Item> items;
        private final Map<Item, String> labels;

        public Invoice(Set<Item> items, Map<Item, String> labels) {
            this.items = items;
            this.labels = labels;
        }

        public Set<Item> items() {
            return items;
        }

        public Map<Item, String> labels() {
            return labels;
        }

        public void add(Item item) {
            items.add(item);
            labels.put(item, "item");
        }

        public void remove(Item item) {
            items.remove(item);
            labels.remove(item);
        }
    }

    final class Item implements Comparable<Item> {
        private long id;

        public long id() {
            return id;
        }

        public void setId(long id) {
            this.id = id;
        }

        @Override
        public int compareTo(Item other) {
            return Long.compare(id, other.id);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Item item && item.id == id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }
}
