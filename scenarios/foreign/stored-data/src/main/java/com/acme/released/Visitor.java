package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.UUID;

/** A keyed object whose calls are replayed, so that a pack holds commands and their recorded inputs. */
@Checkpointed(name = "visitor", journal = JournalMode.CALLS)
final class Visitor {
    @Key
    private final String user;

    private int visits;
    private String session = "";

    Visitor(String user) {
        this.user = user;
    }

    @Journaled
    void visit() {
        visits++;
        session = UUID.randomUUID().toString();
    }

    @Override
    public String toString() {
        return user + " " + visits + " " + session;
    }
}
