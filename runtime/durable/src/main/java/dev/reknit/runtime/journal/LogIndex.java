package dev.reknit.runtime.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.Declaration;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The index of the objects in a journal, and of their records. It is built by one scan when the store is opened, and
 * updated with each append. An object's <i>number</i> is its id in the journal, which a {@link Declaration} links to
 * its name and key. A <i>tombstone</i> is the record of an object's removal. Thread-safe.
 *
 * <p>The index covers the journal after the packs, so an object that it lacks may still exist. An object passes through
 * it as follows:
 *
 * <ol>
 *   <li>Its first record adds it under its number. It can be found by name once a declaration is read or, if that was
 *       pruned, once {@link #findOrName} supplies the name from another source.
 *   <li>If a transaction removes it, the removal is <i>pending</i> from the commit until the tombstone is written. The
 *       journal is retained meanwhile, since only the transaction's record shows the removal.
 *   <li>The tombstone ({@code forget}) drops the object, and stays in {@link #removed()} to hide its entry in a pack.
 *   <li>After a compaction, {@link #discardUpTo} drops the tombstones and the unused objects that the packs now cover.
 * </ol>
 *
 * <p>Lookups by name or number take no lock. The monitor orders naming against eviction, and keeps the sorted names in
 * step.
 *
 * @hidden Internal; not part of the API.
 */
public final class LogIndex implements RecordReader {
    /** The indexed objects, by number. */
    private final Map<Long, LoggedObject> objects = new ConcurrentHashMap<>();

    /** The number of each object whose name and key are known. */
    private final Map<Named, Long> numbersByName = new ConcurrentHashMap<>();

    /** The position of the last record of a clean shutdown; 0 if there is none. */
    private volatile long lastCleanShutdown;

    /** The transactions that have other participants. */
    private final TransactionIndex transactions = new TransactionIndex();
    /** Reads and caches the records of single objects for their recovery. */
    private final ObjectRecords records = new ObjectRecords();

    /** The keys of {@link #numbersByName}, in order. Null until a page of them is requested. */
    @GuardedBy("this")
    private @Nullable NavigableSet<Named> sortedNames;

    /** The name that was interned last. Interning is a native call, and most declarations repeat the name. */
    @GuardedBy("this")
    private String lastName = "";

    /** The positions of the tombstones that are not yet in a pack. */
    private final Map<Named, Long> tombstones = new ConcurrentHashMap<>();

    /**
     * Maps the number of each object whose removal is pending to the position of the changes that the removing
     * transaction has logged for it.
     */
    private final Map<Long, Long> pendingRemovals = new ConcurrentHashMap<>();

    /** The name and key of an object. */
    public record Named(String name, @Nullable String key) implements Comparable<Named> {
        @Override
        public int compareTo(Named other) {
            return compare(name, key, other.name, other.key);
        }

        // Implemented by hand, since the generated record methods take 20 ms to link.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Named that && name.equals(that.name) && Objects.equals(key, that.key);
        }

        @Override
        public int hashCode() {
            return 31 * name.hashCode() + Objects.hashCode(key);
        }
    }

    /** Compares two objects by name, then by key; no key comes first. */
    public static int compare(String name, @Nullable String key, String otherName, @Nullable String otherKey) {
        if (!name.equals(otherName)) {
            return name.compareTo(otherName);
        }
        return key == null || otherKey == null
                ? Boolean.compare(key != null, otherKey != null)
                : key.compareTo(otherKey);
    }

    // ---- indexing records

    @Override
    public void read(long position, int type, ByteBuffer data) {
        read(JournalRecord.read(position, type, data));
    }

    /** Adds the next record of the journal to the index. */
    @SuppressWarnings("exports") // Only this module calls it.
    public void read(JournalRecord record) {
        long position = record.position();
        if (record instanceof JournalRecord.Commit redo) {
            CommitRecord commit = redo.commit();
            for (CommitRecord.Section each : commit.sections()) {
                // The changes are in this record or in earlier ones, unless they were erased.
                if (each.isInline() || each.spilledAt() != 0) {
                    findOrAdd(each.object())
                            .committed(
                                    position,
                                    each.spilledAt(),
                                    each.base(),
                                    commit.isOfCall(),
                                    commit.sections().size());
                }
            }
        } else if (record instanceof JournalRecord.Declared declared) {
            LoggedObject _ = declared(position, declared.declaration());
        } else if (record instanceof JournalRecord.Call call) {
            findOrAdd(call.object()).called(position);
        } else if (record instanceof JournalRecord.Abort abort) {
            findOrAdd(abort.object()).aborted(position, abort.target());
        } else if (record instanceof JournalRecord.CheckpointPart part) {
            findOrAdd(part.object()).checkpointed(position, part.part());
        } else if (record instanceof JournalRecord.Transaction transaction) {
            transaction(position, transaction.transaction());
        } else if (record instanceof JournalRecord.Run run && !run.isStart()) {
            lastCleanShutdown = position;
        }
    }

    /** Notes a declaration, and returns its object. */
    synchronized LoggedObject declared(long position, Declaration declaration) {
        LoggedObject declared = name(declaration.objectAt(position), declaration.name(), declaration.key());
        declared.declared(position);
        return declared;
    }

    /** Assigns a name and key to the object with the given number, and returns the object. */
    public synchronized LoggedObject name(long number, String name, @Nullable String key) {
        if (!name.equals(lastName)) {
            lastName = name.intern();
        }
        Named named = new Named(lastName, key);
        LoggedObject object = findOrAdd(number);
        if (!named.equals(object.named())) {
            object.named(named);
        }
        putName(named, number);
        return object;
    }

    @GuardedBy("this")
    private void putName(Named named, long number) {
        if (numbersByName.put(named, number) == null && sortedNames != null) {
            sortedNames.add(named);
        }
    }

    @GuardedBy("this")
    private void removeName(Named named, long number) {
        if (numbersByName.remove(named, number) && sortedNames != null) {
            sortedNames.remove(named);
        }
    }

    /**
     * Returns the object with the given number. If the journal has no named object with that number, registers one
     * under the given name and key.
     */
    public synchronized LoggedObject findOrName(long number, String name, @Nullable String key) {
        LoggedObject known = objects.get(number);
        return known != null && known.named() != null ? known : name(number, name, key);
    }

    /** As {@link #findOrName}, for a pack's entry. An object that was removed meanwhile stays out of the index. */
    public synchronized LoggedObject findPacked(long number, Named named, long packedUpTo) {
        return tombstones.getOrDefault(named, 0L) > packedUpTo
                ? new LoggedObject(number)
                : findOrName(number, named.name(), named.key());
    }

    /**
     * Notes that the record at {@code position} cancels the one at {@code target}. A replay writes such a record
     * without declaring the object first, so the object may have been evicted, and is added again.
     */
    synchronized void aborted(LoggedObject object, long position, long target) {
        object.aborted(position, target);
        objects.putIfAbsent(object.number(), object);
    }

    /** Indexes a record that prepares a transaction or gives its outcome. */
    public void transaction(long position, TransactionRecord record) {
        if (record.kind().isKept()) { // The transaction has committed.
            for (TransactionRecord.Part each : record.parts()) {
                noteCommitted(position, record, each);
            }
        }
        transactions.note(position, record);
    }

    /** Notes that the record at a position commits the logged changes of one object, or its removal. */
    private void noteCommitted(long position, TransactionRecord record, TransactionRecord.Part changes) {
        LoggedObject object = objects.get(changes.object());
        if (object == null) {
            return;
        }
        if (record.removed().contains(changes.object())) {
            pendingRemovals.put(changes.object(), changes.position());
        }
        boolean hasOtherParticipants =
                record.parts().size() > 1 || !record.stores().isEmpty();
        object.decided(position, changes.position(), hasOtherParticipants);
    }

    /** Returns the transactions that have other participants. */
    public TransactionIndex transactions() {
        return transactions;
    }

    private LoggedObject findOrAdd(long number) {
        return objects.computeIfAbsent(number, LoggedObject::new);
    }

    // ---- lookups

    /**
     * Fetches the declarations, calls and checkpoints of one object from the journal. Unlike the other {@code read}
     * methods, this indexes nothing. Records of other objects may be among them.
     *
     * @param store has the journal
     * @param from the first position
     * @throws dev.reknit.runtime.store.StoreException if the journal cannot be read
     */
    public void read(Store store, LoggedObject object, long from, RecordReader reader) {
        records.read(store, object, from, reader);
    }

    /** Drops the cached records of an object that was recovered. */
    public void recovered(LoggedObject object) {
        records.forget(object);
    }

    /** Returns the object with a number; null if the journal has no record of it. */
    public @Nullable LoggedObject find(long number) {
        return objects.get(number);
    }

    /** Returns the number of the object with a name and key; 0 if the journal does not declare it. */
    public long numberOf(String name, @Nullable String key) {
        return numbersByName.getOrDefault(new Named(name, key), 0L);
    }

    // ---- renaming and removal

    /**
     * Moves an object from the name {@code from} to the name {@code to} for lookups, unless another object has the new
     * name. Does nothing if {@code number} is 0, which stands for no object.
     */
    public synchronized void pass(String from, String to, @Nullable String key, long number) {
        if (number != 0) {
            removeName(new Named(from, key), number);
            if (numberOf(to, key) == 0) {
                putName(new Named(to, key), number);
            }
        }
    }

    /** Like {@link #pass}, but also renames the object itself. Call it once the journal has the new name. */
    public synchronized void renamed(String from, String to, @Nullable String key, long number) {
        pass(from, to, key, number);
        if (number != 0) {
            findOrAdd(number).named(new Named(to, key));
        }
    }

    /** Notes the tombstone of an object, which may have had more numbers than the journal declares. */
    public synchronized void forget(String name, @Nullable String key, Collection<Long> otherNumbers, long position) {
        Named named = new Named(name.intern(), key);
        tombstones.put(named, position);
        long number = numberOf(name, key);
        removeName(named, number);
        objects.remove(number);
        otherNumbers.forEach(objects::remove);
        pendingRemovals.remove(number);
        otherNumbers.forEach(pendingRemovals::remove);
    }

    /**
     * Returns whether a committed transaction removes the object with the given number, and its tombstone has not been
     * written yet.
     */
    public boolean isRemovalPending(long number) {
        return !pendingRemovals.isEmpty() && pendingRemovals.containsKey(number);
    }

    /** Returns all objects whose {@linkplain #isRemovalPending removal is pending}. */
    public List<Named> pendingRemovals() {
        List<Named> names = new ArrayList<>(0);
        for (long number : pendingRemovals.keySet()) {
            Named named = nameOf(number);
            if (named != null) {
                names.add(named);
            }
        }
        return names;
    }

    /**
     * Returns the position from which the journal has to be kept for pending removals; {@link Long#MAX_VALUE} if there
     * are none.
     */
    public long pendingRemovalsFrom() {
        return pendingRemovals.entrySet().stream()
                .filter(each -> nameOf(each.getKey()) != null)
                .mapToLong(Map.Entry::getValue)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private @Nullable Named nameOf(long number) {
        LoggedObject object = objects.get(number);
        return object == null ? null : object.named();
    }

    /**
     * Returns the tombstones that are not yet in a pack, with their positions. This is the live map, because a deletion
     * removes its tombstone from it after erasing that record.
     */
    public Map<Named, Long> removed() {
        return tombstones;
    }

    // ---- eviction and listing

    /**
     * Discards the records up to a position, which are now in packs, and the objects that are not live and have no
     * later record.
     */
    public void discardUpTo(long position, Predicate<Named> isLive) {
        for (LoggedObject each : objects.values()) {
            each.discardUpTo(position);
            Named named = each.named();
            // An object that becomes live after this check declares itself before it writes.
            if (each.last() <= position && (named == null || !isLive.test(named))) {
                evict(each, position);
            }
        }
        numbersByName.forEach(this::removeIfEvicted);
        tombstones.values().removeIf(each -> each <= position);
    }

    private synchronized void evict(LoggedObject object, long position) {
        if (object.last() <= position) {
            objects.remove(object.number());
        }
    }

    private synchronized void removeIfEvicted(Named named, long number) {
        if (!objects.containsKey(number)) {
            removeName(named, number);
        }
    }

    /** Returns up to {@code limit} declared objects that follow {@code previous} in the order of name and key. */
    public synchronized List<Named> after(Named previous, int limit) {
        if (sortedNames == null) {
            sortedNames = new TreeSet<>(numbersByName.keySet());
        }
        List<Named> page = new ArrayList<>();
        Iterator<Named> rest =
                sortedNames.tailSet(previous, /* inclusive= */ false).iterator();
        while (page.size() < limit && rest.hasNext()) {
            page.add(rest.next());
        }
        return page;
    }

    /** Returns the number of objects and tombstones in memory. */
    public int size() {
        return objects.size() + tombstones.size();
    }

    /**
     * Returns whether the application has shut down cleanly after a position, so that no earlier call was cut short.
     */
    public boolean hasEndedWellAfter(long position) {
        return lastCleanShutdown > position;
    }

    /** Passes the name and key of each declared object to a consumer. */
    public void names(BiConsumer<String, @Nullable String> to) {
        numbersByName.keySet().forEach(each -> to.accept(each.name(), each.key()));
    }

    /** Returns all indexed objects. */
    public Iterable<LoggedObject> all() {
        return objects.values();
    }

    /** Returns the number of calls in the journal. */
    public long entries() {
        long entries = 0;
        for (LoggedObject each : objects.values()) {
            entries += each.entries();
        }
        return entries;
    }
}
