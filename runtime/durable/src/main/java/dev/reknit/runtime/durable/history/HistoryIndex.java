package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.CheckpointStamp;
import dev.reknit.runtime.durable.format.DirectoryItem;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.Pack;
import dev.reknit.runtime.durable.pack.PackFinder;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.Declaration;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.LoggedPart;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ObjectHistory} of each object that a store's checkpoint files or journal name, by name and by number. It
 * is built in one pass over the files and then the records, and keeps only positions. Not thread-safe.
 *
 * <p>A <i>number</i> is an object's id in the journal. {@link #noteFile} and {@link #note} fill the index. {@link
 * #noteCarried} adds the records of an object's pack entry later, when its state is requested.
 */
final class HistoryIndex {
    private static final long NO_NUMBER = 0;

    /** Selects the objects to index. If only one is wanted, that is every object with its key. */
    private final Predicate<Identity> isIndexed;

    /** The positions of the tombstones of erased objects, keyed by the former numbers of the objects. */
    private final Map<Long, Long> erasures = new HashMap<>();

    private final Map<Identity, ObjectHistory> byName = new LinkedHashMap<>();
    private final Map<Long, ObjectHistory> byNumber = new HashMap<>();
    /** The commits after the packs whose object no earlier record names, by object number. */
    private final Map<Long, List<ObjectHistory.Logged>> unnamed = new HashMap<>();

    private final boolean indexesAll;
    /** The store of each indexed file, by file number. A file that several stores have is indexed once. */
    private final Map<Long, Store> storeBySnapshot = new HashMap<>();

    /** The checkpoints whose last records have not been read yet, by object number. */
    private final Map<Long, ObjectHistory.Logged> incomplete = new HashMap<>();

    /** Whether no past state is needed, so that a removed object is dropped if the packs cover its tombstone. */
    private final boolean isOfPresent;

    /** Creates an index of all objects, or only of the given one. */
    HistoryIndex(@Nullable Identity only, boolean isOfPresent) {
        this.isOfPresent = isOfPresent;
        // A renamed object keeps its key.
        this.isIndexed = each -> only == null || Objects.equals(each.key(), only.key());
        this.indexesAll = only == null;
    }

    /**
     * Indexes a checkpoint file, or passes a pack to the finder.
     *
     * @param backupFiles the only packs that count; empty if all do
     */
    void noteFile(Store store, Snapshot snapshot, PackFinder finder, Set<String> backupFiles) {
        if (storeBySnapshot.containsKey(snapshot.number())) {
            return;
        }
        try {
            store.readHead(snapshot, (number, type, data) -> {
                if (type != Pack.HEAD) {
                    CheckpointHeader header = CheckpointHeader.read(data);
                    register(header.identity(), header.number()).add(new StoredCheckpoint(snapshot, header));
                } else if (backupFiles.isEmpty() || backupFiles.contains(Snapshot.file(snapshot.number()))) {
                    finder.add(snapshot, data);
                } else {
                    return; // A pack that the backup does not include.
                }
                storeBySnapshot.put(snapshot.number(), store);
            });
        } catch (StoreCorruptException damaged) {
            // An unreadable file is reported later, if a state needs it.
        }
    }

    /**
     * Indexes a record of the given size. Commands are only counted; they are read once it is known which are needed.
     */
    void note(JournalRecord record, int bytes, BasePacks packs) {
        noteContent(record, packs);
        if (record instanceof JournalRecord.OfObject ofObject) {
            find(ofObject.object()).ifPresent(object -> {
                object.addJournalBytes(bytes);
                object.addRecordAt(record.position());
            });
        }
    }

    private void noteContent(JournalRecord record, BasePacks packs) {
        long position = record.position();
        switch (record) {
            case JournalRecord.Commit redo -> noteCommit(position, redo.commit(), packs);
            case JournalRecord.Declared declared -> {
                Declaration declaration = declared.declaration();
                ObjectHistory object =
                        register(new Identity(declaration.name().intern(), declaration.key()), declared.object());
                if (declared.isCreation()) {
                    object.addCreation(position);
                }
            }
            case JournalRecord.CheckpointPart ofCheckpoint -> {
                if (ofCheckpoint.part().isFirst()) {
                    register(
                            CheckpointHeader.read(ofCheckpoint.data().duplicate())
                                    .identity(),
                            ofCheckpoint.object());
                }
                notePart(ofCheckpoint, completed -> find(ofCheckpoint.object()).ifPresent(it -> it.add(completed)));
            }
            case JournalRecord.Call call ->
                find(call.object()).ifPresent(object -> object.addCommand(call.object(), position));
            case JournalRecord.Erasure erasure -> erasures.putAll(erasure.tombstones());
            case JournalRecord.Abort abort ->
                find(abort.object()).ifPresent(object -> object.addAbort(abort.target(), position));
            case JournalRecord.Transaction outcome
            when outcome.transaction().kind().isKept() -> { // The transaction has committed.
                for (TransactionRecord.Part each : outcome.transaction().parts()) {
                    find(each.object()).ifPresent(object -> object.addCommit(each.position(), position));
                }
            }
            default ->
                DirectoryItem.in(record).forEach(each -> noteEntry(position, each.identity(), each.entry(), packs));
        }
    }

    private void noteCommit(long position, CommitRecord commit, BasePacks packs) {
        for (CommitRecord.Section each : commit.sections()) {
            ObjectHistory object = byNumber.get(each.object());
            if (object != null && each.isInline()) {
                object.add(loggedState(position, commit, each));
                object.addJournalBytes(each.data().remaining());
            } else if (object != null) {
                // The changes were too large for this record, and precede it.
                object.addCommit(each.spilledAt(), position);
            } else if (indexesAll && each.isInline() && packs.isAny() && position > packs.position()) {
                unnamed.computeIfAbsent(each.object(), _ -> new ArrayList<>()).add(loggedState(position, commit, each));
            }
        }
    }

    /** Assigns the commits without a declaration by the numbers in the pack entries, as recovery does. */
    void assignUnnamed(BasePacks packs) {
        if (!unnamed.isEmpty()) {
            packs.intact()
                    .filter(each -> unnamed.containsKey(each.number()) && !byNumber.containsKey(each.number()))
                    .forEach(each -> register(each.identity(), each.number()));
            unnamed.forEach((number, commits) -> find(number).ifPresent(object -> commits.forEach(object::add)));
            unnamed.clear();
        }
    }

    /** Describes a redo record. If a checkpoint file with the same state follows, the record is a copy of that file. */
    private static ObjectHistory.Logged loggedState(long position, CommitRecord commit, CommitRecord.Section section) {
        return new ObjectHistory.Logged(
                /* first= */ position,
                /* last= */ position,
                section.base(),
                /* isCopy= */ commit.has(CommitRecord.BEFORE_FILE),
                /* committedAt= */ position);
    }

    /** Indexes a record that compaction has copied into the object's pack entry. */
    void noteCarried(ObjectHistory object, JournalRecord record) {
        if (record instanceof JournalRecord.Commit redo) {
            redo.commit()
                    .sections()
                    .forEach(each -> object.addCarried(loggedState(redo.position(), redo.commit(), each)));
        } else if (record instanceof JournalRecord.CheckpointPart part) {
            notePart(part, object::addCarried);
        } else if (record instanceof JournalRecord.Abort abort) {
            object.addAbort(abort.target(), abort.position());
        }
    }

    /** Notes one record of a logged checkpoint. At its last record, passes the whole checkpoint to the consumer. */
    private void notePart(JournalRecord.CheckpointPart record, Consumer<ObjectHistory.Logged> completed) {
        long position = record.position();
        LoggedPart part = record.part();
        if (part.isFirst()) {
            long base = CheckpointHeader.read(record.data().duplicate()).base();
            incomplete.put(
                    part.object(),
                    new ObjectHistory.Logged(
                            position,
                            /* last= */ 0,
                            base,
                            CheckpointStamp.of(record).isCopy(),
                            /* committedAt= */ 0));
        }
        ObjectHistory.Logged begun = part.isLast() ? incomplete.remove(part.object()) : null;
        if (begun != null) {
            // A transaction's checkpoint is valid only from its commit, which ObjectHistory.addCommit fills in.
            long committedAt = part.ofTransaction() ? Long.MAX_VALUE : position;
            completed.accept(
                    new ObjectHistory.Logged(begun.first(), position, begun.base(), begun.isCopy(), committedAt));
        }
    }

    /** Indexes an entry of the checkpoint directory, and joins the histories of an object that it shows as renamed. */
    private void noteEntry(
            long position, Identity identity, CheckpointDirectory.@Nullable Entry entry, BasePacks packs) {
        if (entry == null) {
            ObjectHistory removed = register(identity, NO_NUMBER); // An item without an entry is a tombstone.
            removed.addRemoval(position);
            if (isOfPresent
                    && position <= packs.position()
                    && !removed.hasFiles()
                    && removed.names().size() == 1) {
                byName.remove(identity);
                removed.numbers().forEach(number -> byNumber.remove(number, removed));
            }
            return;
        }
        for (String each : entry.formerNames()) {
            joinRenamed(identity.named(each), identity, packs);
        }
        register(identity, entry.number()).addDirectoryEntry(position, entry);
    }

    /** Makes the history under a former identity that of the current one too. */
    private void joinRenamed(Identity formerIdentity, Identity identity, BasePacks packs) {
        // The former name may occur only in a pack, in which case it has no history yet.
        ObjectHistory former = isIndexed.test(identity) && packs.mayHave(formerIdentity)
                ? register(formerIdentity, NO_NUMBER)
                : byName.get(formerIdentity);
        if (former != null && former != byName.get(identity)) {
            former.continueAs(register(identity, NO_NUMBER));
            former.names().forEach(name -> byName.put(name, former));
            former.numbers().forEach(number -> byNumber.put(number, former));
        }
    }

    /**
     * Returns the history of an object, which is created if necessary. For an object that is not indexed, returns an
     * empty history that is not retained. The number is 0 if none is known.
     */
    ObjectHistory register(Identity identity, long number) {
        if (!isIndexed.test(identity)) {
            return new ObjectHistory(identity);
        }
        ObjectHistory object = byName.computeIfAbsent(identity, ObjectHistory::new);
        if (number != NO_NUMBER) {
            object.numbers().add(number);
            byNumber.put(number, object);
        }
        return object;
    }

    /** Returns the history of the object with a number. */
    Optional<ObjectHistory> find(long number) {
        return Optional.ofNullable(byNumber.get(number));
    }

    /** Returns the history of an object; null if no file or record names it. */
    @Nullable
    ObjectHistory find(Identity identity) {
        return byName.get(identity);
    }

    /** Returns whether an object belongs into this index, but no file or record names it. */
    boolean lacks(Identity identity) {
        return isIndexed.test(identity) && !byName.containsKey(identity);
    }

    /** Returns all histories, ordered by identity. */
    List<ObjectHistory> objects() {
        return byName.values().stream()
                .distinct()
                .sorted(Comparator.comparing(ObjectHistory::identity, Identity.ORDER))
                .toList();
    }

    /** See {@link Timeline#erasures}. */
    Map<Long, Long> erasures() {
        return erasures;
    }

    /** Returns the store that holds an indexed file. */
    Store storeOf(long snapshot) {
        return Objects.requireNonNull(storeBySnapshot.get(snapshot));
    }
}
