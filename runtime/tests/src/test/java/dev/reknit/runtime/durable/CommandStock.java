package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;

/** A stock that logs its calls as commands. */
@Checkpointed(name = "stock", journal = JournalMode.CALLS)
public final class CommandStock extends Stock {
    public CommandStock(String name) {
        super(name);
    }
}
