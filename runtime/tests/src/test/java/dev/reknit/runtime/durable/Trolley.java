package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.List;

/** A small keyed object with a journal. */
@Checkpointed(name = "Trolley")
final class Trolley {
    @Key
    private final String user;

    private final List<String> articles = new ArrayList<>();
    private long count;

    Trolley(String user) {
        this.user = user;
    }

    static Trolley of(String user) {
        return Checkpoints.get(Trolley.class, user);
    }

    @Journaled
    void add(String article) {
        articles.add(article);
    }

    @Journaled
    long count() {
        return ++count;
    }

    long counted() {
        return count;
    }

    List<String> articles() {
        return List.copyOf(articles);
    }
}
