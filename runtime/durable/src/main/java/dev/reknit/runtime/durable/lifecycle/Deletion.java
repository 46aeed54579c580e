package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.DirectoryItem;
import dev.reknit.runtime.durable.format.RecordErasure;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.journal.records.Declaration;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Deletes objects permanently: afterwards no file of the store contains any data of the objects, not even their names
 * and keys.
 *
 * <p>A deletion record that identifies the objects is logged first, so a crash leaves either the intact objects or a
 * deletion that the next opening of the store completes. Then their checkpoints are deleted, and their log records are
 * erased, the deletion record last. Records that new objects with the same identities write come after the deletion
 * record, and are kept. What remains is an <i>erasure record</i> for each object, without its name or key, which keeps
 * a restore from bringing the object back, and has the time of the deletion.
 *
 * <p>The steps are {@link #begin}, or {@link #resume} for a deletion that is logged already, and then {@link #end}.
 */
final class Deletion {

    private final DurableStore store;

    /** The log position of each object's deletion record. */
    private final Map<Identity, Long> positionsByIdentity = new HashMap<>();

    /** The same positions, keyed by object <i>number</i>: an id by which journal records refer to an object. */
    private final Map<Long, Long> positionsByNumber = new HashMap<>();

    /** Each appends one erasure record, and returns its position. */
    private final List<LongSupplier> erasureAppends = new ArrayList<>();

    Deletion(DurableStore store) {
        this.store = store;
    }

    /** Logs the deletion of objects durably. From then on, their states cannot be recovered. */
    void begin(Collection<Identity> all) {
        Map<Identity, Set<Long>> numbersByIdentity = new HashMap<>();
        all.forEach(each -> numbersByIdentity.put(each, numbers(store, each)));
        try {
            addNumbersInJournal(numbersByIdentity);
        } catch (StoreCorruptException damaged) {
            dropDamagedRecords();
            addNumbersInJournal(numbersByIdentity);
        }
        // Append one deletion record for each object.
        Set<Long> positions = new HashSet<>();
        numbersByIdentity.forEach((identity, objectNumbers) -> positions.add(
                store.directory().giveUp(store.storage(), Map.of(identity, objectNumbers), /* erases= */ true)));
        store.storage().awaitDurable(Collections.max(positions));
        store.directory().unfinished().stream()
                .filter(each -> positions.contains(each.position()))
                .forEach(this::resume);
    }

    /** Rewrites the journal without its damaged records if the packs replace them, and throws otherwise. */
    private void dropDamagedRecords() {
        store.storage().erase((position, type, data) -> null); // Null keeps an intact record as it is.
    }

    /** Adds all numbers that the journal has for these identities, since the indexes may lack some of them. */
    private void addNumbersInJournal(Map<Identity, Set<Long>> numbersByIdentity) {
        store.storage().read(store.storage().first(), JournalRecord.reader(record -> {
            if (record instanceof JournalRecord.Declared declared) {
                Declaration declaration = declared.declaration();
                Set<Long> objectNumbers = numbersByIdentity.get(new Identity(declaration.name(), declaration.key()));
                if (objectNumbers != null) {
                    objectNumbers.add(declared.object());
                }
            }
            for (DirectoryItem each : DirectoryItem.in(record)) {
                Set<Long> objectNumbers = numbersByIdentity.get(each.identity());
                if (objectNumbers != null && each.numbers() != null) {
                    objectNumbers.addAll(each.numbers());
                }
            }
        }));
    }

    /** Returns the numbers that the indexes have for an object. */
    static Set<Long> numbers(DurableStore store, Identity identity) {
        Set<Long> found = new HashSet<>();
        store.checkpointIndex()
                .of(identity)
                .forEach(each -> found.add(each.header().number()));
        CheckpointDirectory.Entry entry = store.directory().find(identity);
        found.add(entry == null ? 0 : entry.number());
        found.add(store.index().numberOf(identity.name(), identity.key()));
        for (CheckpointDirectory.Deleted each : store.directory().unfinished()) {
            found.addAll(each.identity().equals(identity) ? each.numbers() : List.of());
        }
        PackedObject packed = store.contents().packed(identity);
        found.add(packed == null ? 0 : packed.number());
        found.remove(0L); // 0 stands for no number.
        return found;
    }

    /** Continues a deletion that has been logged. */
    void resume(CheckpointDirectory.Deleted deleted) {
        Identity identity = deleted.identity();
        long position = deleted.position();
        positionsByIdentity.put(identity, position);
        erasureAppends.add(
                () -> JournalRecord.Erasure.append(store.storage(), deleted.numbers(), position, deleted.millis()));
        deleted.numbers().forEach(each -> positionsByNumber.put(each, position));
        store.contents().discard(store.checkpointIndex().takeBefore(identity, position));
        store.resolver().forget(identity);
    }

    /**
     * Erases the objects' records from the log.
     *
     * @throws dev.reknit.runtime.store.StoreException if that fails; the next opening of the store completes the
     *     deletion
     */
    void end() {
        erasureAppends.stream().mapToLong(LongSupplier::getAsLong).max().ifPresent(store.storage()::awaitDurable);
        store.contents().deleteObsolete();
        if (!positionsByIdentity.isEmpty()) {
            store.context().extensions().forEach(each -> each.erase(positionsByIdentity.keySet()));
            store.storage().erase(RecordErasure.ofObjects(positionsByIdentity, positionsByNumber));
            positionsByIdentity.forEach(
                    (identity, position) -> store.index().removed().remove(identity.inLog(), position));
            store.directory().finished(positionsByIdentity.keySet());
        }
    }
}
