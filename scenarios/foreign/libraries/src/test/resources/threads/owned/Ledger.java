package org.library;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/** A thread-safe object of a library, which its code also finds by references of its own. */
public class Ledger implements Serializable {
    public static final ThreadLocal<Ledger> CURRENT = new ThreadLocal<>();
    public static final Runnable ADDING = Ledger::addToRegistered;

    private final List<String> lines = new ArrayList<>();

    public static class Registry {
        public static Ledger ledger;
        public static int[] cells;
    }

    public static void addToCurrent() {
        CURRENT.get().add();
    }

    public static void addToRegistered() {
        Registry.ledger.add();
    }

    public static void addToRegisteredCell() {
        Registry.cells[1]++;
    }

    public synchronized void add() {
        lines.add("line");
    }

    public synchronized int size() {
        return lines.size();
    }
}
