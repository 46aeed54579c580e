package com.acme;

import java.util.List;
import java.util.function.UnaryOperator;

/** A durable object with parts that have a collection, a wrapper of that, and a wrapper of the wrapper. */
public interface Showcase {
    /** The collection that a part creates. */
    enum Base {
        ARRAY_LIST,
        LINKED_LIST,
        SET,
        MAP
    }

    /** A collection with two wrappers. */
    interface Part {
        /** Returns the outer wrapper, the inner one, and the collection. */
        List<Object> layers();
    }

    /** Adds a part. Its collection is tracked only if the part is woven. */
    void create(boolean isWoven, Base base, UnaryOperator<Object> inner, UnaryOperator<Object> outer);

    /** Adds an element to each part, through its outermost wrapper that permits changes. */
    void add(int element);

    /** Returns the size that all collections and wrappers have; -1 if they differ. */
    int size();

    /** Returns a live collection, so that a change of another process replaces the collections. */
    Object first();
}
