package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.Identity;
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
 * All data that a store holds for one object. Recovery and compaction both read the data through this class. Not
 * thread-safe.
 */
public final class ObjectSource implements RecordSource {
    private final StoreIndex index;
    private final Identity identity;
    private final List<StoredCheckpoint> files;
    private final @Nullable PackedObject packed;
    private final long packedUpTo;
    private final DirectAccess.@Nullable LogRanges ranges;
    private final @Nullable LoggedObject logged;
    private final long number;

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
        long known = packed != null && packed.number() != 0
                ? packed.number()
                : files.isEmpty() ? 0 : files.get(0).header().number();
        LoggedObject found = log.find(known);
        if (packed != null && !packed.records().isEmpty()) {
            found = log.findPacked(known, packed.identity().inLog(), packedUpTo);
            packed.read(0, found::carried);
        }
        // Earlier versions gave an object another number if all its records had been pruned.
        this.logged = found != null ? found : index.resolver().logged(identity);
        this.number = logged == null ? known : logged.number();
    }

    /** Returns all checkpoint files, newest first. */
    public List<StoredCheckpoint> files() {
        return files;
    }

    /** Returns the base of the object's newest state, without checking that the files are intact. */
    public RecoveryRule.Base base() {
        return base(any -> true);
    }

    /** Returns the base of the object's newest state; {@code isReadable} is as in {@link RecoveryRule#base}. */
    public RecoveryRule.Base base(Predicate<List<StoredCheckpoint>> isReadable) {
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
        return logged.isWhole() && (entry == null || entry.number() == logged.number());
    }

    /** Reads the given checkpoint files completely, and returns whether they are intact. */
    public boolean isIntact(List<StoredCheckpoint> chain) {
        try {
            chain.forEach(each -> index.store().readSnapshot(each.snapshot(), (number, type, data) -> {}));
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
            if (record > 1) {
                byte[] bytes = new byte[data.remaining()];
                data.get(bytes);
                to.take(type, bytes);
            }
        });
    }

    public @Nullable PackedObject packed() {
        return packed;
    }

    /** Returns the object's number in the log; 0 if the object was never declared. */
    public long number() {
        return number;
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
