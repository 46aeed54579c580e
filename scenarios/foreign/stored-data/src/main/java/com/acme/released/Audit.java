package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.List;

/** Lives in a second store, so that atomic calls commit in two phases. */
@Checkpointed(store = "audit")
final class Audit {
    private final List<String> notes = new ArrayList<>();

    @Journaled
    void note(String text) {
        notes.add(text);
    }

    @Override
    public String toString() {
        return notes.toString();
    }
}
