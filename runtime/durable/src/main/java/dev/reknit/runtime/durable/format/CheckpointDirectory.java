package dev.reknit.runtime.durable.format;

import dev.reknit.Durability;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.journal.records.JournalRecord;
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
 * The objects that have checkpoints, and which, as the log tells it apart from the checkpoints themselves: so that one that is damaged or missing is
 * missed, and its object never taken for a new one. An object is entered after each checkpoint. So one whose first did not come to its end is not
 * here, and begins with what the log has. Before the log is pruned where entries are, all are written again at its end; that is put off until it costs little
 * beside what was written since. Safe for use by several threads.
 */
public final class CheckpointDirectory {

    /** So many records more than there are objects may be kept because of old entries. */
    private static final int SLACK = 16;

    private static final int LONGEST_RECORD = 64 << 10;

    private final LogIndex index;
    private final Map<Identity, Entry> entries = new LinkedHashMap<>();

    /** Deletions that did not come to their end. */
    private final List<Deleted> unfinished = new ArrayList<>();

    /** Where the oldest entry is, or before; 0 if one is not in the log. */
    private long from = Long.MAX_VALUE;

    /**
     * What is known of an object.
     *
     * @param number of the object in the log when it was entered first; 0 if it was not declared there, so that the log never has all of it
     * @param formerNames what it was called before
     * @param checkpoints the numbers of those on which no other builds, the newest last; empty if that was not written down, as in stores of earlier
     *     versions, which entered an object before its first checkpoint
     */
    public record Entry(long number, List<String> formerNames, List<Long> checkpoints) {
        /** The newest that was written down; 0 if none was. */
        public long newest() {
            return checkpoints.isEmpty() ? 0 : checkpoints.get(checkpoints.size() - 1);
        }

        private boolean isCalledAs(@Nullable Entry other) {
            return other != null && number == other.number && formerNames.equals(other.formerNames);
        }
    }

    /**
     * An object that is to be deleted for good.
     *
     * @param numbers that it has in the log
     * @param position of the record that says so
     */
    public record Deleted(Identity identity, List<Long> numbers, long position) {}

    public CheckpointDirectory(LogIndex index) {
        this.index = index;
    }

    /** Applies the next record of the journal. */
    synchronized void read(JournalRecord record) {
        if (!(record instanceof JournalRecord.Directory)) {
            return;
        }
        from = Math.min(from, record.position());
        for (DirectoryItem each : DirectoryItem.in(record)) {
            Identity identity = each.identity();
            Entry entry = each.entry();
            if (entry != null) {
                put(identity, entry);
                continue;
            }
            entries.remove(identity);
            List<Long> numbers = Objects.requireNonNullElse(each.numbers(), List.of());
            index.forget(identity.name(), identity.key(), numbers, record.position());
            if (each.isErasure()) {
                unfinished.add(new Deleted(identity, numbers, record.position()));
            }
        }
    }

    /** Deletions that the log tells of, and that did not come to their end. */
    public synchronized List<Deleted> unfinished() {
        return List.copyOf(unfinished);
    }

    /**
     * Appends one record with the tombstones of some objects.
     *
     * @param objects with the numbers that they have in the log
     * @param erases whether their bytes have to be erased, which a crash leaves to the next opening
     * @return the position of the record, which may not be durable yet
     */
    public synchronized long giveUp(Store store, Map<Identity, Set<Long>> objects, boolean erases) {
        long position = store.append(
                RecordType.OBJECTS,
                to -> objects.forEach((identity, numbers) -> DirectoryItem.putRemoval(to, identity, numbers, erases)),
                Durability.ASYNC);
        objects.forEach((identity, numbers) -> {
            entries.remove(identity);
            index.forget(identity.name(), identity.key(), numbers, position);
            if (erases) {
                unfinished.add(new Deleted(identity, List.copyOf(numbers), position));
            }
        });
        return position;
    }

    /** Drops an entry that a pack has made obsolete, unless the object has another by now. */
    public synchronized void packed(Identity identity, Entry entry) {
        entries.remove(identity, entry);
    }

    /** Appends all entries again, if one is before a position where the log is about to be pruned. */
    public synchronized void carryPast(Store store, long position) {
        if (from < position && !entries.isEmpty()) {
            carry(store);
        }
    }

    /** Nothing is left of some objects. */
    public synchronized void finished(Collection<Identity> deleted) {
        unfinished.removeIf(each -> deleted.contains(each.identity()));
    }

    /** What went by a former name goes by it no more, unless it was entered by it again later. */
    private void put(Identity identity, Entry entry) {
        if (!entry.isCalledAs(entries.put(identity, entry))) {
            for (String each : entry.formerNames()) {
                entries.remove(identity.named(each));
                index.renamed(each, identity.name(), identity.key(), entry.number());
            }
        }
    }

    /**
     * Enters what was found and is not here: a process that goes down between a checkpoint and its entry leaves that to the next one, and earlier versions did
     * not name checkpoints.
     */
    public synchronized void complete(Store store, CheckpointIndex checkpointIndex) {
        Map<Identity, Entry> found = new LinkedHashMap<>();
        for (Identity owner : checkpointIndex.owners()) {
            List<StoredCheckpoint> newestFirst = checkpointIndex.of(owner);
            Entry known = entries.get(owner);
            if (known == null
                    ? !isFormer(owner)
                    : known.newest() < newestFirst.get(0).number()) {
                long number = newestFirst.get(newestFirst.size() - 1).header().number();
                found.put(owner, entry(known, number, newestFirst));
            }
        }
        if (!found.isEmpty()) {
            from = Math.min(from, write(store, found));
            entries.putAll(found);
        }
    }

    private boolean isFormer(Identity identity) {
        for (Map.Entry<Identity, Entry> each : entries.entrySet()) {
            boolean isNamed = each.getValue().formerNames().contains(identity.name());
            if (isNamed && each.getKey().named(identity.name()).equals(identity)) {
                return true;
            }
        }
        return false;
    }

    /** What is known of an object; null if it never had a checkpoint. */
    public synchronized @Nullable Entry find(Identity identity) {
        return entries.get(identity);
    }

    /** All entries as they are now. */
    public synchronized Map<Identity, Entry> all() {
        return new LinkedHashMap<>(entries);
    }

    /**
     * Enters which checkpoints an object has.
     *
     * @param number as in the entry, if it has none yet
     * @param newestFirst its checkpoints
     * @return the position of the entry, which may not be safe yet
     */
    public synchronized long enter(Store store, Identity identity, long number, List<StoredCheckpoint> newestFirst) {
        return enter(store, identity, entry(entries.get(identity), number, newestFirst));
    }

    /** Enters an object. */
    public synchronized long enter(Store store, Identity identity, Entry entry) {
        long position = append(store, DirectoryItem.encodeEntry(identity, entry));
        from = Math.min(from, position);
        put(identity, entry);
        return position;
    }

    private static Entry entry(@Nullable Entry before, long number, List<StoredCheckpoint> newestFirst) {
        return new Entry(
                before == null ? number : before.number(),
                before == null ? List.of() : before.formerNames(),
                tips(newestFirst));
    }

    /** Those on which no other builds. */
    private static List<Long> tips(List<StoredCheckpoint> newestFirst) {
        Set<Long> bases = new HashSet<>();
        newestFirst.forEach(each -> bases.add(each.header().base()));
        return newestFirst.stream()
                .map(StoredCheckpoint::number)
                .filter(each -> !bases.contains(each))
                .sorted()
                .toList();
    }

    /** Takes objects out. They begin anew when they are constructed next. */
    public static void giveUp(Store store, List<Identity> lost) {
        for (Identity each : lost) {
            long unused = store.append(RecordType.OBJECTS, to -> DirectoryItem.putReset(to, each), Durability.SYNC);
        }
    }

    /**
     * Sees that entries are no reason to keep much of the log.
     *
     * @param needed from where on the log is needed for other reasons
     * @return from where on it is needed
     */
    public synchronized long carriedBefore(Store store, long needed) {
        if (needed - from > SLACK + entries.size()) {
            carry(store);
        }
        return Math.min(needed, from);
    }

    private void carry(Store store) {
        from = write(store, entries);
    }

    /** The position of the first record; all are safe. */
    private static long write(Store store, Map<Identity, Entry> entries) {
        int longest = Math.min(LONGEST_RECORD, store.maxRecordBytes());
        ByteBuffer record = ByteBuffer.allocate(longest);
        long first = 0;
        long last = 0;
        for (Map.Entry<Identity, Entry> each : entries.entrySet()) {
            byte[] next = DirectoryItem.encodeEntry(each.getKey(), each.getValue());
            if (next.length > record.remaining() && record.position() > 0) {
                last = append(store, taken(record));
                first = first == 0 ? last : first;
            }
            record = next.length > record.remaining() ? ByteBuffer.allocate(next.length) : record;
            record.put(next);
        }
        last = append(store, taken(record));
        store.awaitDurable(last);
        return first == 0 ? last : first;
    }

    private static byte[] taken(ByteBuffer record) {
        byte[] bytes = new byte[record.flip().remaining()];
        record.get(bytes).clear();
        return bytes;
    }

    private static long append(Store store, byte[] entries) {
        return store.append(RecordType.OBJECTS, to -> to.put(entries), Durability.ASYNC);
    }
}
