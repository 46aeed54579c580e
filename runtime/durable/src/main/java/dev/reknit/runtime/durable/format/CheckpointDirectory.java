package dev.reknit.runtime.durable.format;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.Durability;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.Store;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The directory of objects and their checkpoints. It is stored in the journal, independently of the checkpoint files,
 * so that a damaged or missing file is detected and its object is never mistaken for a new one. It also records
 * removals, as <i>tombstones</i>. Thread-safe.
 *
 * <p>There are two kinds of <i>number</i> here, and neither is that of a part. {@link Entry#number} and {@link
 * CheckpointHeader#number} are the id of a durable object in the journal. {@link StoredCheckpoint#number} and {@link
 * Entry#newest} identify a checkpoint file.
 *
 * <p>An object is entered after each checkpoint. If its first checkpoint did not complete, it has no entry, and is
 * recovered from the journal alone. Before entries are pruned from the journal, all are appended again
 * (<i>carried</i>); that is deferred until its cost is small compared with the records written since.
 *
 * <ul>
 *   <li>Opening a store: {@link #read} for each record, then {@link #complete}.
 *   <li>After a checkpoint: {@code enter}.
 *   <li>Removing an object: {@link #giveUp}. A <i>deletion</i> also erases the object's bytes, and is {@link
 *       #unfinished()} until {@link #finished}.
 *   <li>Before pruning: {@link #carriedBefore} or, in a store with packs, {@link #carryPast}.
 * </ul>
 */
public final class CheckpointDirectory {

    /**
     * The number of journal records that old entries may keep from being pruned. One more record is allowed for each
     * object.
     */
    private static final int MAX_RETAINED_RECORDS = 16;

    private static final int MAX_RECORD_BYTES = 64 << 10;

    private final LogIndex logIndex;

    @GuardedBy("this")
    private final Map<Identity, Entry> entries = new LinkedHashMap<>();

    /** The deletions that have not completed. */
    @GuardedBy("this")
    private final List<Deleted> unfinished = new ArrayList<>();

    /** A journal position at or before the oldest entry; {@link Long#MAX_VALUE} until there is one. */
    @GuardedBy("this")
    private long oldestPosition = Long.MAX_VALUE;

    /**
     * The entry of an object.
     *
     * @param number the object's id in the journal when it was first entered; 0 if it was not declared there, in which
     *     case the journal alone can never recover it
     * @param formerNames its former names
     * @param checkpoints the numbers of the checkpoint files on which no other builds, newest last. Empty in stores of
     *     earlier versions, which entered an object before its first checkpoint
     */
    public record Entry(long number, List<String> formerNames, List<Long> checkpoints) {
        /** Returns the number of the newest recorded checkpoint, or 0 if there is none. */
        public long newest() {
            return checkpoints.isEmpty() ? 0 : checkpoints.getLast();
        }

        private boolean hasSameNumberAndNames(@Nullable Entry other) {
            return other != null && number == other.number && formerNames.equals(other.formerNames);
        }
    }

    /**
     * An object that is being deleted permanently.
     *
     * @param numbers its ids in the journal
     * @param position the position of its tombstone
     * @param millis the time of the deletion, in milliseconds since the epoch; 0 if it is unknown
     */
    public record Deleted(Identity identity, List<Long> numbers, long position, long millis) {}

    public CheckpointDirectory(LogIndex logIndex) {
        this.logIndex = logIndex;
    }

    // ---- opening a store

    /** Applies the next record of the journal. */
    synchronized void read(JournalRecord record) {
        if (!(record instanceof JournalRecord.Directory)) {
            return;
        }
        oldestPosition = Math.min(oldestPosition, record.position());
        for (DirectoryItem each : DirectoryItem.in(record)) {
            Identity identity = each.identity();
            Entry entry = each.entry();
            if (entry != null) {
                put(identity, entry);
                continue;
            }
            entries.remove(identity); // An item without an entry is a tombstone.
            List<Long> numbers = Objects.requireNonNullElse(each.numbers(), List.of());
            logIndex.forget(identity.name(), identity.key(), numbers, record.position());
            if (each.isErasure()) {
                unfinished.add(new Deleted(identity, numbers, record.position(), each.millis()));
            }
        }
    }

    /**
     * Enters the checkpoint files that have no entry. A process may have crashed between a checkpoint and its entry,
     * and earlier versions did not record checkpoints.
     */
    public synchronized void complete(Store store, CheckpointIndex checkpointIndex) {
        Map<Identity, Entry> unlisted = new LinkedHashMap<>();
        for (Identity owner : checkpointIndex.owners()) {
            List<StoredCheckpoint> newestFirst = checkpointIndex.of(owner);
            Entry known = entries.get(owner);
            // The files of a renamed object belong to the entry of its new name.
            boolean isUnlisted = known == null
                    ? !isFormerName(owner)
                    : known.newest() < newestFirst.get(0).number();
            if (isUnlisted) {
                StoredCheckpoint oldest = newestFirst.getLast();
                long objectNumber = oldest.header().number();
                unlisted.put(owner, updatedEntry(known, objectNumber, newestFirst));
            }
        }
        if (!unlisted.isEmpty()) {
            oldestPosition = Math.min(oldestPosition, appendDurably(store, unlisted));
            entries.putAll(unlisted);
        }
    }

    /** Returns whether an entry with the same key lists the name of an identity among its former names. */
    @GuardedBy("this")
    private boolean isFormerName(Identity identity) {
        for (Map.Entry<Identity, Entry> each : entries.entrySet()) {
            boolean isNamed = each.getValue().formerNames().contains(identity.name());
            if (isNamed && each.getKey().named(identity.name()).equals(identity)) {
                return true;
            }
        }
        return false;
    }

    // ---- entries

    /** Returns the entry of an object, or null if it never had a checkpoint. */
    public synchronized @Nullable Entry find(Identity identity) {
        return entries.get(identity);
    }

    /** Returns a copy of all entries. */
    public synchronized Map<Identity, Entry> all() {
        return new LinkedHashMap<>(entries);
    }

    /**
     * Records the checkpoints of an object.
     *
     * @param objectNumber the object's id in the journal, used if it has no entry yet
     * @param newestFirst its checkpoints
     * @return the position of the entry, which may not be durable yet
     */
    public synchronized long enter(
            Store store, Identity identity, long objectNumber, List<StoredCheckpoint> newestFirst) {
        return enter(store, identity, updatedEntry(entries.get(identity), objectNumber, newestFirst));
    }

    /** Appends the directory entry of an object to the journal, and returns the position of the record. */
    public synchronized long enter(Store store, Identity identity, Entry entry) {
        long position = append(store, DirectoryItem.encodeEntry(identity, entry));
        oldestPosition = Math.min(oldestPosition, position);
        put(identity, entry);
        return position;
    }

    /**
     * Stores an entry. Data stored under the object's former names is reassigned to the object, unless a former name
     * later gets its own entry again.
     */
    @GuardedBy("this")
    private void put(Identity identity, Entry entry) {
        Entry replaced = entries.put(identity, entry);
        if (!entry.hasSameNumberAndNames(replaced)) {
            for (String each : entry.formerNames()) {
                entries.remove(identity.named(each));
                logIndex.renamed(each, identity.name(), identity.key(), entry.number());
            }
        }
    }

    /** Returns an entry for the given files, with the number and former names of the previous entry, if any. */
    private static Entry updatedEntry(@Nullable Entry before, long objectNumber, List<StoredCheckpoint> newestFirst) {
        return new Entry(
                before == null ? objectNumber : before.number(),
                before == null ? List.of() : before.formerNames(),
                chainTips(newestFirst));
    }

    /**
     * Returns the numbers of the checkpoints on which no other builds. An older one whose base is gone is obsolete, and
     * not required: a crash has interrupted the deletion of its chain.
     */
    private static List<Long> chainTips(List<StoredCheckpoint> newestFirst) {
        Set<Long> bases = new HashSet<>();
        newestFirst.forEach(each -> bases.add(each.header().base()));
        return newestFirst.stream()
                .filter(each -> !bases.contains(each.number()))
                .filter(each -> each.equals(newestFirst.get(0)) || RecoveryRule.chain(newestFirst, each) != null)
                .map(StoredCheckpoint::number)
                .sorted()
                .toList();
    }

    /** Drops an entry that a pack has made obsolete, unless it has been replaced meanwhile. */
    public synchronized void dropSuperseded(Identity identity, Entry entry) {
        entries.remove(identity, entry);
    }

    // ---- removing objects

    /**
     * Removes objects: appends one record with their tombstones, and drops them from this directory and the index.
     *
     * @param objects the objects, each with the numbers that it has in the log
     * @param erases whether the bytes of the objects must be erased; after a crash, the erasure is done when the store
     *     is next opened
     * @return the position of the record, which may not be durable yet
     */
    public synchronized long giveUp(Store store, Map<Identity, Set<Long>> objects, boolean erases) {
        long millis = System.currentTimeMillis();
        long position = store.append(
                RecordType.OBJECTS,
                to -> objects.forEach(
                        (identity, numbers) -> DirectoryItem.putRemoval(to, identity, numbers, millis, erases)),
                Durability.ASYNC);
        objects.forEach((identity, numbers) -> {
            entries.remove(identity);
            logIndex.forget(identity.name(), identity.key(), numbers, position);
            if (erases) {
                unfinished.add(new Deleted(identity, List.copyOf(numbers), position, millis));
            }
        });
        return position;
    }

    /**
     * Appends a durable tombstone for each object, so that it starts empty when it is next constructed. Unlike {@link
     * #giveUp}, this changes nothing in memory: it takes effect when the journal is next read.
     */
    public static void appendResets(Store store, List<Identity> objects) {
        for (Identity each : objects) {
            long _ = store.append(RecordType.OBJECTS, to -> DirectoryItem.putReset(to, each), Durability.SYNC);
        }
    }

    /** Returns the deletions that the journal records and that have not completed. */
    public synchronized List<Deleted> unfinished() {
        return List.copyOf(unfinished);
    }

    /** Notes that the deletion of some objects is complete. */
    public synchronized void finished(Collection<Identity> deleted) {
        unfinished.removeIf(each -> deleted.contains(each.identity()));
    }

    // ---- pruning the journal

    /**
     * Returns the position before which the journal may be pruned. If old entries would retain much of the journal,
     * this first <em>writes</em>: it appends all entries again, and waits until they are durable.
     *
     * @param needed the first position that is needed for other reasons
     * @return the first position that is needed
     */
    public synchronized long carriedBefore(Store store, long needed) {
        if (needed - oldestPosition > MAX_RETAINED_RECORDS + entries.size()) {
            appendAllAgain(store);
        }
        return Math.min(needed, oldestPosition);
    }

    /** Appends all entries again, if any entry precedes the position up to which the log is about to be pruned. */
    public synchronized void carryPast(Store store, long position) {
        if (oldestPosition < position && !entries.isEmpty()) {
            appendAllAgain(store);
        }
    }

    @GuardedBy("this")
    private void appendAllAgain(Store store) {
        oldestPosition = appendDurably(store, entries);
    }

    /** Appends entries, waits until they are durable, and returns the position of the first record. */
    private static long appendDurably(Store store, Map<Identity, Entry> entries) {
        int maxBytes = Math.min(MAX_RECORD_BYTES, store.maxRecordBytes());
        ByteBuffer record = ByteBuffer.allocate(maxBytes);
        long first = 0; // No record has been appended yet.
        long last = 0;
        for (Map.Entry<Identity, Entry> each : entries.entrySet()) {
            byte[] next = DirectoryItem.encodeEntry(each.getKey(), each.getValue());
            if (next.length > record.remaining() && record.position() > 0) {
                last = append(store, drain(record));
                first = first == 0 ? last : first;
            }
            if (next.length > record.remaining()) { // The entry alone exceeds the limit.
                record = ByteBuffer.allocate(next.length);
            }
            record.put(next);
        }
        last = append(store, drain(record));
        store.awaitDurable(last);
        return first == 0 ? last : first;
    }

    private static byte[] drain(ByteBuffer record) {
        byte[] bytes = new byte[record.flip().remaining()];
        record.get(bytes).clear();
        return bytes;
    }

    private static long append(Store store, byte[] entries) {
        return store.append(RecordType.OBJECTS, to -> to.put(entries), Durability.ASYNC);
    }
}
