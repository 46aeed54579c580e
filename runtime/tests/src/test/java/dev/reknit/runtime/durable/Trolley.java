package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.List;

/** A small keyed object with a journal. */
@Checkpointed(name = "Trolley")
public final class Trolley {
    @Key
    private final String user;

    private final List<String> articles = new ArrayList<>();
    private long count;

    public Trolley(String user) {
        this.user = user;
    }

    public static Trolley of(String user) {
        return Checkpoints.get(Trolley.class, user);
    }

    @Journaled
    public void add(String article) {
        articles.add(article);
    }

    @Journaled
    public long count() {
        return ++count;
    }

    public long counted() {
        return count;
    }

    public List<String> articles() {
        return List.copyOf(articles);
    }
}
