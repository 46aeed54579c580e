package dev.reknit.weaver.report;

import dev.reknit.JournalMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The durability settings of a class.
 *
 * @param name the name of the class in the store
 * @param key the field that identifies an object; null if there is none
 * @param store the name of the store
 * @param every after how many calls a checkpoint is written; 0 for none
 * @param interval the time between checkpoints: {@code 30 SECONDS}, or {@code AUTO}; null for none
 * @param keep how many checkpoints are kept
 * @param recover when an object's state is recovered
 * @param callsReason why journaled calls are logged as calls; null if their effects are logged
 * @param journal the journaled methods
 */
public record DurableObjects(
        String name,
        @Nullable String key,
        String store,
        long every,
        @Nullable String interval,
        long keep,
        String recover,
        @Nullable String callsReason,
        List<Entry> journal) {
    /**
     * A journaled method.
     *
     * @param member the method, formatted for messages
     * @param name the method's name in the journal
     */
    public record Entry(String member, String name, long version, String durability) {}

    /** The mode that the weaver has chosen; never {@code AUTO}. */
    public JournalMode journalMode() {
        return callsReason == null ? JournalMode.EFFECTS : JournalMode.CALLS;
    }

    /** Makes a defensive copy of the list. */
    public DurableObjects {
        journal = List.copyOf(journal);
    }
}
