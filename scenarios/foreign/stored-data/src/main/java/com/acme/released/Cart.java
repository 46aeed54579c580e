package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.List;

/** A small keyed object, which compaction moves into a pack. */
@Checkpointed(name = "cart")
final class Cart {
    @Key
    private final String user;

    private final List<String> articles = new ArrayList<>();

    Cart(String user) {
        this.user = user;
    }

    @Journaled
    void add(String article) {
        articles.add(article);
    }

    @Override
    public String toString() {
        return user + " " + articles;
    }
}
