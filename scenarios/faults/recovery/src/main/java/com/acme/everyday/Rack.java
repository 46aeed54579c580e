package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.Map;
import java.util.TreeMap;

/** A collection of books: the class {@code Shelf} after it was renamed. */
@Checkpointed
@FormerNames("com.acme.everyday.Shelf")
public class Rack {
    @Key
    private final String room;

    private final Map<String, Integer> books = new TreeMap<>();

    Rack(String room) {
        this.room = room;
    }

    @Journaled
    void put(String title, int count) {
        books.merge(title, count, Integer::sum);
    }
}
