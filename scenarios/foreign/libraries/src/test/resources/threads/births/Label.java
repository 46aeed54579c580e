package org.library;

import java.io.Serializable;

/** A library's value with a cached hash code, and with a counter that it does not serialize. */
public final class Label implements Serializable, Comparable<Label> {
    private final String name;
    private transient int hash;
    private transient int uses;

    public Label(String name) {
        this.name = name;
    }

    public void use() {
        uses++;
    }

    @Override
    public int compareTo(Label other) {
        return name.compareTo(other.name);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Label that && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        if (hash == 0) hash = name.hashCode();
        return hash;
    }

    @Override
    public String toString() {
        return name + uses;
    }
}
