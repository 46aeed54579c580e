package dev.reknit.weaver.durable;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;

/** Delegates reading the time to another class. */
@Checkpointed(journal = JournalMode.CALLS)
final class Diary {
    String last = "";

    @Journaled
    void note() {
        last = Dates.now();
    }
}
