package dev.reknit.runtime.durable.history;

import dev.reknit.Durability;
import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.CheckpointStamp;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.commands.Journal;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.JournaledMethods;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.UnfinishedRestore;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes past states of objects into a store that no application has open. Each object is removed and created again in
 * the journal, with its checkpoint and the following calls, which the next start of the application replays.
 *
 * <p>A transaction record before the objects carries the time and binds them together; another one after them marks the
 * import as complete. Only then are the files of the old states deleted. A retry after a crash therefore finds either
 * the same input as the first attempt, or nothing left to write.
 *
 * <p>The caller first tries {@link #finishWritten}, and calls {@code write} if that has nothing to finish. While an
 * import runs, the folder has a note with its object and moment, by which a retry recognizes it and a different import
 * is rejected. The static methods also serve other writers of past states, and leave no note.
 */
public final class ObjectImport {
    /** The method names in the two transaction records that enclose an import. */
    private static final String BEGINS = "reknit.restore";

    private static final String ENDS = "reknit.restored";
    /** The moment that includes the whole journal. */
    private static final Moment NOW = new Moment(Instant.MAX, Long.MAX_VALUE);

    private static final JournaledMethods NO_METHODS = JournaledMethods.of(MethodHandles.lookup());

    /** The store's folder. From {@code begin(note)} until {@code finish()}, other readers reject it. */
    private final UnfinishedRestore folder;

    private final @Nullable KeyProvider keys;
    private final Moment moment;

    /**
     * The position in the note of an interrupted import: where the journal ended before it began, but at least 1. It is
     * 0 if that import began in a new folder, or there is no note.
     */
    private final long begunAt;

    /** The object and the moment of the interrupted import, as text; null if there is none. */
    private final @Nullable String interruptedTask;

    public ObjectImport(UnfinishedRestore folder, @Nullable KeyProvider keys, Moment moment) throws IOException {
        this.folder = folder;
        this.keys = keys;
        this.moment = moment;
        // An interrupted import leaves the note "<position> <task>"; a restore of the whole store, an empty one.
        String note = folder.note();
        if (note != null && note.isEmpty()) {
            throw interruptedFailure("the whole store");
        }
        begunAt = note == null ? 0 : Long.parseLong(note.substring(0, note.indexOf(' ')));
        interruptedTask = note == null ? null : note.substring(note.indexOf(' ') + 1);
    }

    /** Returns whether the folder contains nothing but an interrupted import. */
    public boolean wasNew() {
        return interruptedTask != null && begunAt == 0;
    }

    /**
     * Finishes an import that was interrupted after all its records were written. Returns its object, or an empty list
     * if there is no such import.
     */
    public List<Identity> finishWritten(Predicate<Identity> wanted) throws IOException {
        if (interruptedTask == null) {
            return List.of();
        }
        List<Identity> found;
        try (FolderStore store = FolderStore.open(folder, StoreFiles.settings(folder, keys))) {
            if (!endsWithThisImport(store)) {
                return List.of();
            }
            found = currentTimeline(store).objects().stream()
                    .map(ObjectHistory::identity)
                    .filter(wanted.and(each -> describeTask(each).equals(interruptedTask)))
                    .toList();
            if (found.isEmpty()) {
                throw interruptedFailure(interruptedTask);
            }
            deleteObsolete(store);
        }
        folder.finish();
        return found;
    }

    /** Returns whether the last record of the journal marks the interrupted import as complete. */
    private boolean endsWithThisImport(Store store) {
        AtomicBoolean isEndMark = new AtomicBoolean(); // Each record overwrites it.
        store.read(
                Math.max(store.first(), begunAt),
                (position, type, data) -> isEndMark.set(position > begunAt
                        && JournalRecord.read(position, type, data) instanceof JournalRecord.Transaction outcome
                        && outcome.transaction().method().equals(ENDS)));
        return isEndMark.get();
    }

    /**
     * Writes the state of an object, followed by the states of those that are rolled back with it because they shared a
     * transaction. If {@code isNew}, the folder is emptied first.
     */
    public void write(List<PastState> states, FolderStoreSettings settings, boolean isNew) throws IOException {
        String task = describeTask(states.get(0).object().identity());
        // Leave the note first; see begunAt for its position.
        if (isNew) {
            folder.begin("0 " + task);
            folder.clear();
        } else if (interruptedTask != null && !interruptedTask.equals(task)) {
            throw interruptedFailure(interruptedTask);
        }
        try (FolderStore store = FolderStore.open(folder, settings)) {
            if (!isNew) {
                folder.begin(Math.max(1, store.durable()) + " " + task);
            }
            appendTransaction(store, BEGINS, isNew ? List.of() : existingObjects(states));
            states.forEach(each -> recreate(store, each));
            appendTransaction(store, ENDS, List.of());
            deleteObsolete(store);
        }
        folder.finish();
    }

    /** Names the objects that the journal already has, under their last numbers. */
    private static List<TransactionRecord.Part> existingObjects(List<PastState> states) {
        return states.stream()
                .map(each -> each.object().numbers())
                .filter(numbers -> !numbers.isEmpty())
                .map(numbers -> new TransactionRecord.Part(numbers.last(), /* position= */ 0))
                .toList();
    }

    private String describeTask(Identity object) {
        return object + " at " + (moment.isTime() ? moment.time() : "position " + moment.position());
    }

    private StoreException interruptedFailure(String task) {
        return Timeline.refused(
                "The object", "a restore of " + task + " into " + folder + " was interrupted. Run that again first");
    }

    // ---- writing states; also used by other classes

    private static void appendTransaction(Store store, String name, List<TransactionRecord.Part> parts) {
        long _ = store.append(RecordType.TRANSACTION, transaction(name, parts)::write, Durability.SYNC);
    }

    /** Returns the transaction record that binds together the objects of one restore. */
    public static TransactionRecord restoring(List<TransactionRecord.Part> parts) {
        return transaction(BEGINS, parts);
    }

    private static TransactionRecord transaction(String name, List<TransactionRecord.Part> parts) {
        return new TransactionRecord(
                TransactionRecord.Kind.DECIDED, new UUID(0, 0), System.currentTimeMillis(), name, List.of(), parts);
    }

    /** Removes an object, and creates it again with a state. */
    static void recreate(Store store, PastState state) {
        Identity identity = state.object().identity();
        // Record the removal, then declare the object again, which gives it a new number (its id in the journal).
        CheckpointDirectory.appendResets(store, List.copyOf(state.object().names()));
        Journal journal = new Journal(store, new LogIndex(), identity.name(), identity.key(), NO_METHODS);
        long number = journal.declared();
        CheckpointHeader old = state.header();
        if (old != null) {
            CheckpointHeader header = new CheckpointHeader(
                    identity,
                    number,
                    old.hash(),
                    old.root(),
                    /* base= */ 0,
                    /* clean= */ false,
                    /* failures= */ 0,
                    /* runMillis= */ 0);
            writeCheckpoint(store, journal, header, state);
        }
        long _ = appendCalls(store, journal, number, state);
    }

    /** Appends the commands of a state under a new number, and returns the last position; 0 if there are none. */
    static long appendCalls(Store store, Journal journal, long number, PastState state) {
        Identity identity = state.object().identity();
        Map<Long, Long> newPositions = new HashMap<>();
        long[] last = {0};
        state.calls((position, type, data) -> {
            if (JournalRecord.read(position, type, data) instanceof JournalRecord.Abort abort) {
                // An abort record has to name the new position of the command that it cancels.
                Long call = newPositions.get(abort.target());
                if (call != null) {
                    last[0] = journal.abort(call);
                }
            } else {
                data.position(Long.BYTES); // Skips the object's old number.
                last[0] = store.append(
                        type, to -> copyRecord(type, data.duplicate(), identity, to.putLong(number)), Durability.ASYNC);
                newPositions.put(position, last[0]);
            }
        });
        return last[0];
    }

    /**
     * Writes the checkpoint both to a file and to the journal, in the same way as a store whose journal is backed up.
     */
    private static void writeCheckpoint(Store store, Journal journal, CheckpointHeader header, PastState state) {
        // In the journal, the first record is the header, followed by a stamp that marks the checkpoint as the copy of
        // a file.
        List<Integer> types = new ArrayList<>(List.of(CheckpointHeader.TYPE));
        List<byte[]> records =
                new ArrayList<>(List.of(CheckpointStamp.now(/* isCopy= */ true).behind(header)));
        state.values((type, bytes) -> {
            types.add(type);
            records.add(bytes);
        });
        store.writeSnapshot(journal.checkpoint(types, records, /* ofTransaction= */ false), file -> {
            file.add(CheckpointHeader.TYPE, header::write);
            state.values((type, bytes) -> file.add(type, to -> to.put(bytes)));
        });
    }

    /** Copies the part of a record after the object's number. A declaration gets the object's current name. */
    private static void copyRecord(int type, ByteBuffer from, Identity identity, ByteBuffer to) {
        if (type == RecordType.DECLARATION) {
            to.put(from.get()); // The flags, which precede the name.
            String _ = Identity.text(from); // Skips the old name.
            Identity.putText(to, identity.name());
        }
        to.put(from);
    }

    /** Deletes the checkpoint files that precede a removal of their object. */
    static void deleteObsolete(Store store) {
        currentTimeline(store)
                .objects()
                .forEach(object ->
                        object.obsoleteAt(store.durable()).forEach(each -> store.deleteSnapshot(each.snapshot())));
    }

    static Timeline currentTimeline(Store store) {
        return new Timeline(List.of(store), NOW, Set.of(), 0);
    }
}
