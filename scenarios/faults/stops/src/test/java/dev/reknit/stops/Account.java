package dev.reknit.stops;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.ArrayList;
import java.util.List;

/** A durable list of lines. All its changes are journaled, so that every kind of store accepts it. */
@Checkpointed(name = "account")
class Account {
    @Key
    private final String key;

    private final List<String> lines = new ArrayList<>();

    Account(String key) {
        this.key = key;
    }

    static Account get(String key) {
        return Checkpoints.get(Account.class, key);
    }

    @Journaled
    void add(String line) {
        lines.add(line);
    }

    @Checkpointed(readOnly = true)
    List<String> lines() {
        return List.copyOf(lines);
    }

    @Override
    public String toString() {
        return key;
    }
}
