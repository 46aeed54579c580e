package dev.reknit.sites.woven;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.List;

@Checkpointed(name = "Ledger")
public class Ledger {
    @dev.reknit.Key
    private final String name;

    private final List<String> entries = new ArrayList<>();

    public Ledger(String name) {
        this.name = name;
    }

    @Journaled(arguments = true)
    public void book(String entry) {
        entries.add(entry);
    }

    @Atomic
    public void bookWith(Ledger other, String entry) {
        entries.add(entry);
        other.entries.add(entry);
    }

    /** Is saved by the next checkpoint, and is not journaled. */
    public void note(String entry) {
        entries.add(entry);
    }

    public List<String> entries() {
        return List.copyOf(entries);
    }
}
