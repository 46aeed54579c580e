package com.acme.customs;

import java.util.ArrayList;
import java.util.List;

/** A customs declaration, whose items refer back to it. */
public final class Declaration {
    private final List<Item> items = new ArrayList<>();
    private long total;

    /** Adds an item, or raises the value of an existing one. */
    public void declare(int value) {
        if (value % 3 == 0 || items.isEmpty()) {
            items.add(new Item(this));
        }
        items.get(value % items.size()).raise(value);
    }

    /** Returns a declaration with the same values. */
    public Declaration copy() {
        Declaration copy = new Declaration();
        for (Item each : items) {
            Item item = new Item(copy);
            item.raise(each.value);
            copy.items.add(item);
        }
        return copy;
    }

    @Override
    public String toString() {
        return total + " " + items.stream().map(each -> each.value).toList();
    }

    private static final class Item {
        private final Declaration owner;
        private int value;

        Item(Declaration owner) {
            this.owner = owner;
        }

        void raise(int more) {
            value += more;
            owner.total += more;
        }
    }
}
