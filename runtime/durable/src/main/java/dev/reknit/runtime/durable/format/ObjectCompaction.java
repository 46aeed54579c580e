package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.stored.GraphMerge;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compacts one object: merges its redo records into one full state (an <i>image</i>) by the rules of recovery, and
 * copies (<i>carries</i>) the records that cannot be merged into its entry in the new
 * {@linkplain dev.reknit.runtime.durable pack}. The entry's <i>floor</i> is the position up to which records were
 * discarded. Loads no class of the application. An instance is used once, by one thread.
 *
 * <p>{@link #run} returns one of three kinds of entry:
 *
 * <ul>
 *   <li>Normally, a new image of the base and its changes. Only the records after the last merged one, such as
 *       commands, are carried.
 *   <li>If there is nothing to merge, or the base is too large, damaged, newer than {@code until} or followed by a gap,
 *       the file or the previous image remains the base. The records after it are carried.
 *   <li>If the previous entry only continues one in an older pack, the new entry does too, and carries all records.
 * </ul>
 */
public final class ObjectCompaction {
    private static final long MAX_CARRIED_BYTES =
            Math.min(1 << 29, Runtime.getRuntime().maxMemory() / 8);

    /** The bytes of heap that are assumed for each carried record, in addition to its data. */
    private static final int CARRIED_OVERHEAD = 96;

    /** The stored name of the class of outboxes, which is part of the format. */
    private static final String OUTBOX_CLASS = "dev.reknit.runtime.durable.Outbox";

    private final Identity identity;

    /** The object's files, pack entry and records. */
    private final ObjectSource source;

    /** The positions of the object's records; null if it has none. */
    private final @Nullable LoggedObject logged;

    /** The object's entry in the existing packs; null if it has none. */
    private final @Nullable PackedObject previous;

    /** The last journal position to compact. */
    private final long until;

    /**
     * Whether later records come only from an object that has loaded the compacted state. Otherwise a live object may
     * still refer to its declarations, and to parts that are unreachable now, so both have to be kept.
     */
    private final boolean isPassive;

    /** The state to which the records apply: a chain of files, or the previous image. */
    private RecoveryRule.Base base;

    private final List<PackedObject.Carried> carried = new ArrayList<>();
    private long carriedBytes;

    /** The position of the first record of the logged checkpoint that was read last. */
    private long checkpointStart;

    /** The time of the newest file or record that was read. */
    private long lastChangeMillis;

    /** The merged state; replaced whenever a whole state is read. */
    private GraphMerge graph = new GraphMerge();

    /**
     * Prepares the compaction of one object.
     *
     * @param until the last position to compact. Atomic calls that are still undecided at that position have failed
     * @param isPassive whether every later record comes from an object that has loaded the state as of that position
     */
    public ObjectCompaction(Identity identity, ObjectSource source, long until, boolean isPassive) {
        this.identity = identity;
        this.source = source;
        this.logged = source.logged();
        this.previous = source.packed();
        this.until = until;
        this.isPassive = isPassive;
        this.base = source.base();
        this.lastChangeMillis = previous == null ? 0 : previous.millis();
    }

    /** Skips damaged files, as recovery does, so that the records which replace them are not discarded. */
    public ObjectCompaction fromIntactFiles() {
        long floor = previousFloor();
        // A chain that ends at the floor is not read, since the records that could replace it are already gone.
        base = source.base(files -> files.getLast().position() <= floor || source.isIntact(files));
        return this;
    }

    /**
     * Returns the object's new entry.
     *
     * @param maxFileBytes the size limit for merging checkpoint files; the records that follow larger files are carried
     *     over unmerged
     * @param copiesFile whether to copy a checkpoint file into an image even if no record follows the file
     */
    public PackedObject run(long maxFileBytes, boolean copiesFile) {
        if (previous != null && previous.floor() == PackedObject.CONTINUES) {
            // Such an entry only adds records to one in an older pack, so it has no state to merge them into.
            carryAllAfter(0);
            return entry(
                    PackedObject.CONTINUES, /* supersededFile= */ 0, /* image= */ null, /* mayHaveMessages= */ true);
        }
        StoredCheckpoint file = base.file();
        long basePosition = file != null ? file.position() : previousFloor();
        long fileBytes = 0;
        for (StoredCheckpoint each : base.files()) {
            fileBytes += each.snapshot().bytes();
            lastChangeMillis =
                    Math.max(lastChangeMillis, each.snapshot().created().toEpochMilli());
        }
        // lastCheckpoint() covers redo records as well as logged checkpoints.
        boolean hasChanges = logged != null && logged.lastCheckpoint() > basePosition;
        boolean needsImage = hasChanges || (copiesFile && file != null);
        if (needsImage && fileBytes <= maxFileBytes && basePosition <= until) {
            try {
                PackedObject merged = tryMerge(file, basePosition, copiesFile);
                if (merged != null) {
                    return merged;
                }
            } catch (StateReadException | StoreCorruptException damaged) {
                // Carrying the records loses nothing, so the object recovers if an intact copy of its file is restored.
            }
        }
        return keepBase(file, basePosition);
    }

    /** Returns an entry that leaves the base as it is, and carries all records after it. */
    private PackedObject keepBase(@Nullable StoredCheckpoint file, long basePosition) {
        clearCarried();
        carryAllAfter(basePosition);
        if (file != null) {
            // The base is a file. Nothing after the object's last record is discarded, so an older file from there on
            // stays usable.
            return entry(
                    Math.min(basePosition, lastRecord()),
                    previouslySuperseded(),
                    /* image= */ null,
                    /* mayHaveMessages= */ true);
        }
        if (previous == null) {
            // There is no saved state, so all records are carried.
            return entry(/* floor= */ 0, /* supersededFile= */ 0, /* image= */ null, /* mayHaveMessages= */ true);
        }
        // The base is that of the previous entry.
        return entry(basePosition, previous.file(), previous.image(), previous.mayHaveMessages());
    }

    private void carryAllAfter(long basePosition) {
        source.read(
                basePosition,
                until,
                (position, type, data) -> carry(JournalRecord.read(position, type, data), type, data));
    }

    /** Merges the object's records into a new entry. Returns null if no record can be merged. */
    private @Nullable PackedObject tryMerge(@Nullable StoredCheckpoint file, long basePosition, boolean copiesFile) {
        source.read(base, (type, bytes) -> {
            // Cluster calls can be skipped, because the first change after them is logged as a whole state.
            if (type != EncodedRecords.CLUSTER_CALL) {
                graph.record(type, bytes);
            }
        });
        LoggedCheckpoints changes = new LoggedCheckpoints(
                logged, base, () -> graph = new GraphMerge(), (type, bytes) -> graph.record(type, bytes));
        // Reading starts at the last whole state, if that is within the range, since it replaces all earlier records.
        long lastWholeAt = logged == null ? 0 : logged.lastImage();
        long readAfter = lastWholeAt <= until ? Math.max(basePosition, lastWholeAt - 1) : basePosition;
        source.read(readAfter, until, (position, type, data) -> {
            JournalRecord record = JournalRecord.read(position, type, data);
            changes.read(record);
            if (changes.position() == position) { // The record was merged, and replaces those carried before it.
                noteTime(record);
                clearCarried();
            } else {
                carry(record, type, data);
            }
        });
        if (changes.gap() != 0) {
            return null;
        }
        if (changes.isAny()) {
            return imageEntry(changes.position(), changes.root(), changes.hash());
        }
        return file != null && copiesFile
                ? imageEntry(basePosition, file.header().root(), file.header().hash())
                : null;
    }

    /** Returns an entry with the merged state as its image. It supersedes the base and all earlier files. */
    private PackedObject imageEntry(long position, long root, long hash) {
        graph.keep(root);
        if (!isPassive || carriesChanges()) {
            graph.keepAll(); // A later record may refer to a part that is unreachable now.
        }
        // A file at the image's own position may have further changes, so it is superseded only if it was merged.
        long supersededFile = previouslySuperseded();
        for (StoredCheckpoint each : source.files()) {
            if (each.position() < position || base.files().contains(each)) {
                supersededFile = Math.max(supersededFile, each.number());
            }
        }
        return entry(position, supersededFile, PackedObject.Image.of(root, hash, graph), hasMessages(graph));
    }

    /** Returns whether the objects that a merge keeps include an outbox with a pending message. */
    public static boolean hasMessages(GraphMerge graph) {
        return graph.hasElementsIn(OUTBOX_CLASS, "messages");
    }

    /**
     * Creates the entry with the carried records. Drops them if they are only declarations that nothing needs.
     *
     * @param supersededFile the file number up to which checkpoint files are superseded
     * @param mayHaveMessages false only if the state is known to have no pending outbox message
     */
    private PackedObject entry(
            long floor, long supersededFile, PackedObject.@Nullable Image image, boolean mayHaveMessages) {
        // With a full state, the entry needs no record of the creation. And a passive object declares itself again when
        // it is loaded.
        if (isPassive && !carriesChanges() && (image != null || base.file() != null)) {
            clearCarried();
        }
        long lastTransaction = Math.max(
                previous == null ? 0 : previous.lastTransaction(), logged == null ? 0 : logged.lastTransaction());
        boolean hasFloor = floor != PackedObject.CONTINUES; // The floor of a continuation is a marker, not a position.
        return new PackedObject(
                identity,
                source.number(),
                floor,
                supersededFile,
                /* last= */ hasFloor ? Math.max(floor, lastRecord()) : lastRecord(),
                lastChangeMillis,
                lastTransaction,
                image,
                List.copyOf(carried),
                mayHaveMessages || carriesChanges());
    }

    private long previousFloor() {
        return previous == null ? 0 : previous.floor();
    }

    private long previouslySuperseded() {
        return previous == null ? 0 : previous.file();
    }

    /** Returns the position of the object's last record that is compacted, now or before. */
    private long lastRecord() {
        return Math.max(previous == null ? 0 : previous.last(), logged == null ? 0 : logged.lastUpTo(until));
    }

    /** Returns whether any carried record is more than a declaration. */
    private boolean carriesChanges() {
        return !carried.isEmpty() && carried.stream().anyMatch(each -> each.type() != RecordType.DECLARATION);
    }

    /**
     * Copies a record into the entry. Of a redo record, only this object's section is kept; of a transaction record,
     * nothing.
     */
    private void carry(JournalRecord record, int type, ByteBuffer data) {
        noteTime(record);
        long position = record.position();
        if (record instanceof JournalRecord.Commit redo) {
            for (CommitRecord.Section each : redo.commit().sections()) {
                if (each.object() == source.number() && each.isInline()) {
                    addCarried(position, type, redo.commit().only(each));
                }
            }
        } else if (!(record instanceof JournalRecord.Transaction)) {
            addCarried(
                    position,
                    type,
                    ByteBuffer.allocate(data.remaining()).put(data.duplicate()).flip());
        }
        if (record instanceof JournalRecord.CheckpointPart part) {
            if (part.part().isFirst()) {
                checkpointStart = position;
            }
            if (logged != null && logged.isUndecided(position)) { // Its atomic call has failed: drop the checkpoint.
                carried.removeIf(each -> each.type() == type && each.position() >= checkpointStart);
            }
        }
    }

    private void noteTime(JournalRecord record) {
        lastChangeMillis = Math.max(lastChangeMillis, CheckpointStamp.millisOf(record));
    }

    private void addCarried(long position, int type, ByteBuffer data) {
        carriedBytes += data.remaining() + CARRIED_OVERHEAD;
        if (carriedBytes > MAX_CARRIED_BYTES) {
            throw new StoreException(
                    identity + " has over " + MAX_CARRIED_BYTES + " bytes of records that compaction cannot merge."
                            + " Load the object, and call Checkpoints.checkpoint with it.",
                    null);
        }
        carried.add(new PackedObject.Carried(position, type, data));
    }

    private void clearCarried() {
        carried.clear();
        carriedBytes = 0;
    }
}
