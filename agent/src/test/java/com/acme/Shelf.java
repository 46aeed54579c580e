package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.List;

/** Durable objects, some of a class that only the code that creates them names. */
@Checkpointed
public class Shelf {
    private final List<Item> items = new ArrayList<>();

    @Journaled
    void put(Item item) {
        items.add(item);
    }

    @Override
    public String toString() {
        return items.toString();
    }

    /** Optionally puts two items on the shelf, and then prints it. */
    public static void main(String[] arguments) {
        Shelf shelf = new Shelf();
        if (arguments.length > 0) {
            shelf.put(new Item("plain"));
            shelf.put(new LaterItem("later"));
        }
        System.out.println(shelf);
    }
}

/** An item on the shelf. */
class Item {
    private final String name;
    private int touched;

    Item(String name) {
        this.name = name;
    }

    void touch() {
        touched++;
    }

    @Override
    public String toString() {
        return name + touched;
    }
}

/** Loaded after the shelf has been woven. */
class LaterItem extends Item {
    private String note;

    LaterItem(String name) {
        super(name);
        note = "noted";
        touch();
    }

    @Override
    public String toString() {
        return super.toString() + note;
    }
}
