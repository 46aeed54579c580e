package org.shelves;

import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;

/** A library hash table without a serialized form. */
public class Probing extends AbstractSet<Object> {
    private final Object[] table = new Object[61];

    private int place(Object key) {
        int place = Math.floorMod(key.hashCode(), table.length);
        while (table[place] != null && !table[place].equals(key)) {
            place = (place + 1) % table.length;
        }
        return place;
    }

    @Override
    public boolean add(Object key) {
        boolean isNew = !contains(key);
        table[place(key)] = key;
        return isNew;
    }

    @Override
    public boolean contains(Object key) {
        return table[place(key)] != null;
    }

    @Override
    public void clear() {
        Arrays.fill(table, null);
    }

    @Override
    public Iterator<Object> iterator() {
        return Arrays.stream(table).filter(Objects::nonNull).iterator();
    }

    @Override
    public int size() {
        return (int) Arrays.stream(table).filter(Objects::nonNull).count();
    }
}
