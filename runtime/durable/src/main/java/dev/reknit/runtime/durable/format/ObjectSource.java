package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.RecordSource;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All data that a store holds for one object: checkpoint files, an entry in a pack, and journal records. Its
 * <i>base</i> is the whole state, from the files or the pack, to which the records apply. Recovery and compaction both
 * read the data through this class. Not thread-safe.
 */
public final class ObjectSource implements RecordSource {
    private final StoreIndex index;
    private final Identity identity;
    private final List<StoredCheckpoint> files;
    private final @Nullable PackedObject packed;

    /** The position up to which the packs replace the journal. */
    private final long packedUpTo;

    /** Reads records directly at their positions; null if they must be read through the store. */
    private final DirectAccess.@Nullable LogRanges ranges;

    /** The positions of the object's records, including those in its pack entry; null if it has none. */
    private final @Nullable LoggedObject logged;

    private final long id;

    ObjectSource(
            StoreIndex index,
            Identity identity,
            List<StoredCheckpoint> files,
            @Nullable PackedObject packed,
            long packedUpTo,
            DirectAccess.@Nullable LogRanges ranges) {
        this.index = index;
        this.identity = identity;
        this.files = files;
        this.packed = packed;
        this.packedUpTo = packedUpTo;
        this.ranges = ranges;
        LogIndex log = index.log();
        long storedId = storedId(packed, files);
        LoggedObject byId = log.find(storedId);
        if (packed != null && !packed.records().isEmpty()) {
            // Compaction has copied some records into the pack entry without merging them. Index those too.
            byId = log.findPacked(storedId, packed.identity().inLog(), packedUpTo);
            packed.read(0, byId::carried);
        }
        // If no record has the stored id, search by name: earlier versions gave an object another id if all its records
        // had been pruned.
        this.logged = byId != null ? byId : index.resolver().logged(identity);
        this.id = logged == null ? storedId : logged.number();
    }

    /** Returns the object's id in the journal according to its pack entry, or else its newest file; otherwise 0. */
    private static long storedId(@Nullable PackedObject packed, List<StoredCheckpoint> files) {
        if (packed != null && packed.number() != 0) {
            return packed.number();
        }
        return files.isEmpty() ? 0 : files.get(0).header().number();
    }

    /** Returns all checkpoint files, newest first. */
    public List<StoredCheckpoint> files() {
        return files;
    }

    /** Returns the base of the object's newest state, without checking that the files are intact. */
    public RecoveryRule.Base base() {
        return base(_ -> true);
    }

    /** Returns the base of the object's newest state; {@code isReadable} is as in {@link RecoveryRule#base}. */
    public RecoveryRule.Base base(Predicate<List<StoredCheckpoint>> isReadable) {
        // A file is valid unless it has changes that were rolled back later.
        return RecoveryRule.base(files, packed, file -> logged == null || logged.isTrueAt(file.position()), isReadable);
    }

    /** Returns whether the object can be recovered from a base. */
    public boolean isRecoverableFrom(RecoveryRule.Base base) {
        return base.isSufficient(this::journalHasCreation);
    }

    /**
     * Returns whether the journal reaches back to the object's creation. Also true for an object that was never saved.
     */
    private boolean journalHasCreation() {
        CheckpointDirectory.Entry entry = index.resolver().entry(identity);
        if (logged == null) {
            return entry == null && files.isEmpty();
        }
        // If the directory has another id, the object is older than these records.
        return logged.isWhole() && (entry == null || entry.number() == logged.number());
    }

    /** Reads the given checkpoint files completely, and returns whether they are intact. */
    public boolean isIntact(List<StoredCheckpoint> chain) {
        try {
            chain.forEach(each -> index.store().readSnapshot(each.snapshot(), (record, type, data) -> {}));
            return true;
        } catch (StoreCorruptException damaged) {
            return false;
        }
    }

    /** Passes the records of the state that is stored in a recovery base to a receiver. */
    public void read(RecoveryRule.Base base, EncodedRecords.Taker to) {
        base.files().forEach(each -> read(each, to));
        PackedObject.Image image = base.image();
        if (image != null) {
            image.forEach(to::take);
        }
    }

    /** Passes the records of the state in one file to a receiver. */
    public void read(StoredCheckpoint file, EncodedRecords.Taker to) {
        index.store().readSnapshot(file.snapshot(), (record, type, data) -> {
            if (record > 1) { // The first record is the header.
                byte[] bytes = new byte[data.remaining()];
                data.get(bytes);
                to.take(type, bytes);
            }
        });
    }

    public @Nullable PackedObject packed() {
        return packed;
    }

    /** Returns the object's id in the journal; 0 if it has none yet. */
    public long number() {
        return id;
    }

    @Override
    public @Nullable LoggedObject logged() {
        return logged;
    }

    @Override
    public void read(long after, RecordReader reader) {
        read(after, index.store().durable(), reader);
    }

    /** Reads the records after one position, up to another. */
    public void read(long after, long until, RecordReader reader) {
        if (packed != null) {
            packed.read(after, reader);
        }
        if (logged == null || logged.firstAfter(after) > until) {
            return;
        }
        if (ranges != null) {
            logged.read(ranges, Math.max(after, packedUpTo), until, reader);
        } else {
            index.log().read(index.store(), logged, logged.firstAfter(after), reader);
        }
    }
}
