package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.OnDivergence;

/** A stock that logs its calls as commands. */
@Checkpointed(name = "stock", journal = JournalMode.CALLS, onDivergence = OnDivergence.LOG)
public final class CommandStock extends Stock {
    public CommandStock(String name) {
        super(name);
    }
}
