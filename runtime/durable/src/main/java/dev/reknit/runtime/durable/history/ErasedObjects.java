package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.format.DirectoryItem;
import dev.reknit.runtime.durable.format.RecordErasure;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackErasure;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.journal.records.Declaration;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Repeats erasures in a store that was assembled from older copies, which still contained the erased objects. The
 * journal identifies those objects only by their ids, called {@linkplain JournalRecord.Erasure numbers}. An instance is
 * used once, on a store that is not open.
 */
public final class ErasedObjects {
    /** The positions of the tombstones (the records of the removals), keyed by the numbers of the erased objects. */
    private final Map<Long, Long> tombstonesByNumber = new HashMap<>();

    private final Map<Identity, Long> tombstonesByIdentity = new HashMap<>();

    /** The erased objects that still have an entry in a pack. */
    private final Set<Identity> inPacks = new HashSet<>();

    /** The numbers of the erased objects of which the store still has data. */
    private final Set<Long> withRemains = new HashSet<>();

    /** The position of the last erasure of an object without a number; 0 for none. */
    private long lastUnnumbered;

    private ErasedObjects() {}

    /**
     * Erases all data of the erased objects from the files in a folder.
     *
     * @return the position of the last erasure that cannot be repeated, since its object had no number; 0 for none
     */
    public static long eraseAgain(Folder folder, @Nullable KeyProvider keys) throws IOException {
        ErasedObjects erased = new ErasedObjects();
        try (StoreView view = StoreView.of(ForwardingFolder.borrow(folder), keys)) {
            view.read(view.first(), JournalRecord.reader(erased::noteErasure));
            if (!erased.tombstonesByNumber.isEmpty()) {
                erased.findRemains(view);
            }
        }
        if (!erased.withRemains.isEmpty()) {
            StoreFiles.erase(
                    folder,
                    /* from= */ 0,
                    keys,
                    RecordErasure.ofObjects(erased.tombstonesByIdentity, erased.tombstonesByNumber));
            try (FolderStore store =
                    FolderStore.open(ForwardingFolder.borrow(folder), StoreFiles.settings(folder, keys))) {
                erased.eraseFiles(store);
            }
        }
        return erased.lastUnnumbered;
    }

    private void noteErasure(JournalRecord record) {
        if (record instanceof JournalRecord.Erasure erasure) {
            tombstonesByNumber.putAll(erasure.tombstones());
            // The key 0 stands for an object that had no number.
            lastUnnumbered = Math.max(lastUnnumbered, Objects.requireNonNullElse(tombstonesByNumber.remove(0L), 0L));
        }
    }

    private void findRemains(Store store) {
        StoreIndex index = new StoreIndex(store)
                .build(
                        file -> noteIfErased(file.header().number(), file.owner()),
                        JournalRecord.reader(this::noteRecord));
        index.leases().current().forEachIntact(each -> {
            if (noteIfErased(each.number(), each.identity())) {
                inPacks.add(each.identity());
            }
        });
    }

    private void noteRecord(JournalRecord record) {
        if (record instanceof JournalRecord.Declared declared && tombstonesByNumber.containsKey(declared.object())) {
            Declaration declaration = declared.declaration();
            noteIfErased(declared.object(), new Identity(declaration.name(), declaration.key()));
        } else if (record instanceof JournalRecord.OfObject ofObject
                && tombstonesByNumber.containsKey(ofObject.object())) {
            withRemains.add(ofObject.object());
        } else if (record instanceof JournalRecord.Commit redo) {
            redo.commit().sections().stream()
                    .filter(each -> each.isInline() && tombstonesByNumber.containsKey(each.object()))
                    .forEach(each -> withRemains.add(each.object()));
        }
        for (DirectoryItem each : DirectoryItem.in(record)) {
            if (each.entry() != null) {
                noteIfErased(each.entry().number(), each.identity());
            }
        }
    }

    /** Notes that data of an object remains, if that object was erased. Returns whether it was. */
    private boolean noteIfErased(long number, Identity identity) {
        Long tombstone = tombstonesByNumber.get(number);
        if (tombstone != null) {
            withRemains.add(number);
            tombstonesByIdentity.merge(identity, tombstone, Math::max);
        }
        return tombstone != null;
    }

    private void eraseFiles(Store store) {
        StoreIndex index = new StoreIndex(store).build(file -> {}, (position, type, data) -> {});
        tombstonesByIdentity.forEach(
                (identity, tombstone) -> index.discard(index.files().takeBefore(identity, tombstone)));
        Packs before = index.leases().current();
        Map<Long, Identity> names = new HashMap<>(before.names(store));
        if (names.keySet().removeAll(tombstonesByNumber.keySet()) || !inPacks.isEmpty()) {
            PackErasure.rewrite(store, before, inPacks, names, index::open).announce(store);
            before.snapshots().forEach(index::discard);
        }
        index.deleteObsolete();
    }
}
