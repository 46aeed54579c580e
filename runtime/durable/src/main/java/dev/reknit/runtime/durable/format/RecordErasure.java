package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.RecordEraser;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites journal records without the data of erased objects, or without their references to files that a restore
 * omits. Each method returns the remaining data: null if unchanged, empty if none is left.
 */
public final class RecordErasure {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private RecordErasure() {}

    /** Removes the references to checkpoint files and packs, for a store that is restored without those files. */
    public static @Nullable ByteBuffer withoutFiles(JournalRecord record) {
        if (record instanceof JournalRecord.Directory directory) {
            return DirectoryItem.without(directory, DirectoryItem::listsFiles);
        }
        return record instanceof JournalRecord.NewestPack ? NOTHING : null;
    }

    /**
     * Returns an eraser that removes all traces of some objects, up to and including their tombstones. The records that
     * it keeps, such as the outcomes of transactions, contain only an object's id.
     *
     * @param identities the positions of the tombstones, which record the deletions, keyed by identity
     * @param numbers the positions of the tombstones, keyed by the ids that the objects had in the journal
     */
    public static RecordEraser ofObjects(Map<Identity, Long> identities, Map<Long, Long> numbers) {
        return (position, type, data) -> {
            LongPredicate isErased = object -> position < numbers.getOrDefault(object, 0L);
            JournalRecord record = JournalRecord.read(position, type, data);
            if (record instanceof JournalRecord.Directory directory) {
                return DirectoryItem.without(
                        directory, each -> position <= identities.getOrDefault(each.identity(), 0L));
            }
            if (record instanceof JournalRecord.Commit) {
                return CommitRecord.erase(data, isErased);
            }
            return record instanceof JournalRecord.OfObject own && isErased.test(own.object()) ? NOTHING : null;
        };
    }
}
