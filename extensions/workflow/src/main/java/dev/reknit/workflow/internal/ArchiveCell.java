package dev.reknit.workflow.internal;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.internal.StoreChoice;

/** A durable string under a key. {@link ArchiveReader} lists the kinds of cell. An empty cell counts as absent. */
@Checkpointed(name = ArchiveReader.CELLS, journal = JournalMode.EFFECTS)
final class ArchiveCell implements StoreChoice {
    @Key
    final String key;

    private final transient String store;

    /** Must be private. Any other field is compared for unseen writes, which retains the cell for some seconds. */
    private String value = "";

    ArchiveCell(String store, String key) {
        this.store = store;
        this.key = key;
    }

    @Override
    public String store() {
        return store;
    }

    /** Reads without the lock, so that a search in a transaction locks no cell. */
    static String valueOf(ArchiveCell cell) {
        return cell.value;
    }

    @Journaled
    void set(String newValue) {
        value = newValue;
    }
}
