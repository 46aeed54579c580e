package dev.reknit.jdbc;

/** A keyed object whose final fields differ in each construction, as all class loaders know it. */
public interface Numbered {
    void add(String text);

    void removeFirst();

    /** Returns an action that changes the first line outside of any call. */
    Runnable editor();

    void atomically(Runnable task);

    String describe();
}
