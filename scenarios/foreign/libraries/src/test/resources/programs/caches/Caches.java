package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.atomic.AtomicInteger;

/** Logs commands that use transient fields of each kind, and is killed. A replay that differs rejects the start. */
@Checkpointed(journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE, recoverFinals = true)
public class Caches {
    static class Item {
        private int price;
        transient int shown;
        private transient List<String> labels = new ArrayList<>();

        void show() {
            shown++;
            labels.add("shown at " + price);
        }
    }

    private final List<Item> items = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final transient Map<Integer, Item> byPrice = new HashMap<>();
    private final transient StringBuilder trace = new StringBuilder();
    private final transient AtomicInteger lookups = new AtomicInteger();
    private transient Integer total;
    private transient TreeSet<Integer> sorted;

    @Journaled
    void add(int price) {
        Item item = new Item();
        item.price = price;
        items.add(item);
        byPrice.put(price, item);
        trace.append(price);
        total = null;
        sorted = null;
        if (total() > 100) throw new IllegalStateException("too much");
    }

    @Journaled
    void showAll() {
        for (Item each : items) each.show();
        notes.add("cheapest " + sorted().first());
    }

    @Journaled
    void raise(int by) {
        lookups.incrementAndGet();
        items.get(0).price += by;
        items.get(0).show();
        total = null;
    }

    /** Saves what a failed nested call has left in the transient fields. */
    @Journaled
    void tryToAdd(int price) {
        try {
            add(price);
        } catch (IllegalStateException tooMuch) {
            notes.add(total() + " " + byPrice.containsKey(price) + " " + trace.toString().endsWith("" + price));
        }
        total = null;
    }

    int total() {
        if (total == null) total = items.stream().mapToInt(each -> each.price).sum();
        return total;
    }

    SortedSet<Integer> sorted() {
        if (sorted == null) {
            sorted = new TreeSet<>();
            for (Item each : items) sorted.add(each.price);
        }
        return sorted;
    }

    /** The argument is a price that is too high. */
    public static void main(String[] arguments) {
        Caches it = new Caches();
        System.out.println(it.total() + " " + it.notes);
        it.add(5);
        it.add(7);
        it.sorted(); // The replay finds this cache empty.
        it.showAll();
        it.raise(1);
        it.tryToAdd(Integer.parseInt(arguments[0]));
        Runtime.getRuntime().halt(0);
    }
}
