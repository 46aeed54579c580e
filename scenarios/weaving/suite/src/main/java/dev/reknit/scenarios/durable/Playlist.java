package dev.reknit.scenarios.durable;

import module java.base;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;

/** A durable object with the language features and the collections of Java 25. */
@Checkpointed
public class Playlist {
    /** A request of a listener. */
    public sealed interface Request {}

    /** Plays a title next. */
    public record Next(String title) implements Request {}

    /** Drops the last title, unless no other would remain. */
    public record DropLast() implements Request {}

    private final SequencedSet<String> titles;
    private int requests;

    public Playlist() {
        titles = new LinkedHashSet<>(List.of("first"));
        requests = 100;
        super();
    }

    @Journaled
    public void handle(Request request) {
        requests++;
        switch (request) {
            case Next(String title) -> titles.addFirst(title);
            case DropLast _ -> titles.reversed().removeFirst();
        }
        if (titles.isEmpty()) {
            throw new IllegalStateException("no title would remain");
        }
    }

    @Override
    public String toString() {
        return titles + " " + requests;
    }
}
