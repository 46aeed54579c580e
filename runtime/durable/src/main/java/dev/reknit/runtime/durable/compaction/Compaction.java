package dev.reknit.runtime.durable.compaction;

import dev.reknit.runtime.durable.changes.LogVolume;
import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.ObjectCompaction;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.Pack;
import dev.reknit.runtime.durable.pack.PackCursor;
import dev.reknit.runtime.durable.pack.PackEntry;
import dev.reknit.runtime.durable.pack.PackWriter;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.durable.pack.TombstoneCopy;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotOutput;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One run of compaction: writes a {@linkplain dev.reknit.runtime.durable pack} with the objects that have changed since
 * the last pack. It merges the newest packs into it while they are of similar size, so a store has few packs, and
 * rewrites an entry a logarithmic number of times. An object is <i>passive</i> if it is not in memory, and has no
 * record after the compacted part of the journal. The pack may <i>absorb</i> such an object's checkpoint files: it
 * takes over their state, so that they can be deleted.
 *
 * <p>{@link Compactor} calls {@code write} once, installs the result, and then runs the {@link #cleanup()} tasks.
 * Writing has three steps:
 *
 * <ol>
 *   <li>Collect the objects that need a new entry: those that were changed, removed or renamed, or are absorbed.
 *   <li>Divide the old packs into the newest ones, which are <i>merged</i> and so replaced, and the <i>bases</i>, which
 *       stay.
 *   <li>Walk through those objects and the merged packs together, in the order of identities. An unchanged entry is
 *       copied. A changed one is computed from the object's previous entry, its files and its journal records.
 * </ol>
 */
final class Compaction {
    /** If more objects than this have checkpoint files, the files of small passive objects move into the pack. */
    static final int MAX_FILE_OWNERS = 1_000;

    /** An old pack is merged if it is at most this many times as large as all that is newer. */
    private static final int SIZE_RATIO = 2;

    private final DurableStore store;
    private final StoreIndex index;
    private final DirectAccess access;
    private final Packs oldPacks;

    /** The last journal position that the new pack replaces. */
    private final long position;

    /** The objects that need a new entry or a tombstone. */
    private final NavigableSet<Identity> changed = new TreeSet<>(Identity.ORDER);

    /**
     * The objects that are not passive, by their ids in the journal. The pack records these ids, since later records
     * may use them after the declarations are pruned.
     */
    private final Map<Long, Identity> activeIdentities = new HashMap<>();

    /** The checkpoint directory, which lists each object's files and former names, as it was when this run began. */
    private final Map<Identity, CheckpointDirectory.Entry> directoryEntries;

    /** The old identities of renamed objects. Each gets a tombstone, which hides its entry in the bases. */
    private final Set<Identity> formerNames = new HashSet<>();

    /** The objects whose checkpoint files may move into the pack. */
    private final Set<Identity> toAbsorb = new HashSet<>();

    /** Deletions that must wait until nobody reads the old packs. */
    private final List<Runnable> cleanup = new ArrayList<>();

    Compaction(DurableStore store, DirectAccess access, long position) {
        this.store = store;
        this.index = store.contents();
        this.access = access;
        this.oldPacks = index.leases().current();
        this.position = position;
        // Taking the directory's lock also waits until a tombstone that is being appended has reached the index.
        this.directoryEntries = index.directory().all();
    }

    /**
     * Returns the new packs, which are durable.
     *
     * @param mergesAll whether to leave a single pack, which has no removed objects
     */
    Packs write(int maxFileOwners, boolean mergesAll) {
        findChanged(maxFileOwners);
        int wanted = mergesAll ? oldPacks.all().size() : packsToMerge();
        int earlierTasks = cleanup.size(); // A failed attempt must drop the tasks that it has added.
        while (true) {
            int mergeCount = Math.min(wanted, intactPacks());
            try {
                return writeMerging(mergeCount);
            } catch (StoreCorruptException damaged) {
                if (intactPacks() >= mergeCount) {
                    throw damaged;
                }
                // The attempt has found another damaged pack. Try again with only the packs that are newer.
                cleanup.subList(earlierTasks, cleanup.size()).clear();
            }
        }
    }

    /**
     * Counts the packs that are newer than the newest pack with a damaged block. The damaged pack is left unchanged, so
     * that it can be repaired. A placeholder, which an earlier release wrote for lost blocks, counts as damaged.
     */
    private int intactPacks() {
        return (int) oldPacks.all().stream()
                .takeWhile(each -> each.blockDamage() == null && !Pack.isPlaceholder(each.snapshot()))
                .count();
    }

    /** Writes the new pack in place of the newest {@code mergeCount} packs, and returns the resulting packs. */
    private Packs writeMerging(int mergeCount) {
        List<Pack> bases = oldPacks.all().subList(mergeCount, oldPacks.all().size());
        Snapshot written = store.storage().writeSnapshot(position, output -> {
            writeEntries(oldPacks.all().subList(0, mergeCount), bases, output);
            // The entries reflect the decisions and tombstones after the position, so those have to be durable first.
            // Announcing the old packs again appends a record and waits for its fsync.
            long _ = oldPacks.announce(store.storage());
        });
        List<Pack> all = new ArrayList<>(List.of(index.open(written)));
        all.addAll(bases);
        try {
            // Keep a second copy of the tombstones, so that a damaged block does not bring removed objects back.
            return TombstoneCopy.add(
                    store.storage(),
                    access,
                    new Packs(List.copyOf(all), position),
                    oldPacks.tombstones(),
                    activeIdentities);
        } catch (RuntimeException | Error failure) {
            index.discard(written);
            throw failure;
        }
    }

    List<Runnable> cleanup() {
        return cleanup;
    }

    // ---- collecting the changed objects

    /** Fills {@link #changed}, {@link #activeIdentities}, {@link #formerNames} and {@link #toAbsorb}. */
    private void findChanged(int maxFileOwners) {
        for (LoggedObject each : index.log().all()) {
            LogIndex.Named named = each.named();
            if (named != null) {
                Identity identity = Identity.of(named);
                if (each.lastUpTo(position) > oldPacks.position()) {
                    changed.add(identity);
                }
                // An id is the position of the creation. A later creation stays in the journal, and names the object
                // itself.
                if (each.number() <= position && !isPassive(identity, each)) {
                    activeIdentities.put(each.number(), identity);
                }
            }
        }
        index.log().removed().keySet().forEach(each -> changed.add(Identity.of(each)));
        directoryEntries.forEach((identity, entry) -> {
            if (!entry.formerNames().isEmpty()) {
                findRenamed(identity, entry);
            }
        });
        if (index.files().objects() > maxFileOwners) {
            index.files().owners().stream().filter(this::mayAbsorb).forEach(toAbsorb::add);
            changed.addAll(toAbsorb);
        }
    }

    /** Marks a renamed object and its former names as changed, so that its pack entry moves to the new name. */
    private void findRenamed(Identity identity, CheckpointDirectory.Entry directoryEntry) {
        List<Identity> aliases = index.resolver().aliases(identity);
        for (Identity each : aliases) {
            if (index.packedIfIntact(each) != null || changed.contains(each)) {
                formerNames.add(each);
                changed.add(each);
                changed.add(identity);
            }
        }
        activeIdentities.replace(directoryEntry.number(), identity);
        // A directory entry that only records the rename is obsolete once a pack has the new name.
        if (directoryEntry.checkpoints().isEmpty()
                && index.source(identity, oldPacks).files().isEmpty()) {
            cleanup.add(() -> {
                if (index.packedIfIntact(identity) != null) {
                    index.directory().dropSuperseded(identity, directoryEntry);
                    index.resolver().forget(identity);
                }
            });
        }
    }

    /**
     * Returns whether an object is keyed and not loaded, and has only small files. Its newest file must be the one that
     * the directory lists as newest, so none is absorbed while a later one is missing. It must not be at position 0,
     * where only earlier releases wrote files.
     */
    private boolean mayAbsorb(Identity identity) {
        List<StoredCheckpoint> files = index.files().of(identity);
        CheckpointDirectory.Entry directoryEntry = directoryEntries.get(identity);
        return identity.key() != null
                && !store.isLive(identity)
                && !files.isEmpty()
                && files.get(0).position() > 0
                && directoryEntry != null
                && directoryEntry.newest() == files.get(0).number()
                && files.stream().allMatch(each -> each.snapshot().bytes() < LogVolume.PACKED_BYTES);
    }

    /**
     * Returns whether an object is not loaded and has no record after the compaction's position. The order of the
     * checks matters: an object that is loaded after the first check writes all its new records after that position.
     */
    private boolean isPassive(Identity identity, @Nullable LoggedObject logged) {
        return !store.isLive(identity) && (logged == null || logged.last() <= position);
    }

    // ---- writing the entries

    /** Counts the newest packs, up to the oldest that is relatively small, or needs a new index or key. */
    private int packsToMerge() {
        int mergeCount = 0;
        long newerEntries = changed.size();
        long newerBytes = 0;
        for (int i = 0; i < oldPacks.all().size(); i++) {
            Pack each = oldPacks.all().get(i);
            if (each.entries() <= SIZE_RATIO * newerEntries
                    || each.snapshot().bytes() <= SIZE_RATIO * newerBytes
                    || each.needsNewIndex()
                    || !access.hasCurrentKey(each.snapshot())) {
                mergeCount = i + 1;
            }
            newerEntries += each.entries();
            newerBytes += each.snapshot().bytes();
        }
        return mergeCount;
    }

    private void writeEntries(List<Pack> merged, List<Pack> bases, SnapshotOutput output) {
        PackWriter writer = new PackWriter(
                output,
                bases,
                changed.size() + merged.stream().mapToLong(Pack::entries).sum());
        DirectAccess.LogRanges log = access.bufferedLog(Runtime.getRuntime().maxMemory() / 8);
        PackCursor baseCursor = new PackCursor(bases);
        PackCursor mergedCursor = new PackCursor(merged);
        PackEntry next = mergedCursor.next();
        for (Identity identity : changed) {
            // Copy the unchanged entries that precede the object.
            while (next != null && Identity.ORDER.compare(next.identity(), identity) < 0) {
                writer.add(next);
                next = mergedCursor.next();
            }
            PackEntry oldEntry = null;
            if (next != null && next.identity().equals(identity)) {
                oldEntry = next;
                next = mergedCursor.next();
            }
            writer.add(replacement(identity, oldEntry, baseCursor, log));
        }
        while (next != null) {
            writer.add(next);
            next = mergedCursor.next();
        }
        writer.finish(activeIdentities);
    }

    /** Returns the new entry of a changed object. {@code mergedEntry} is its entry in the merged packs, if any. */
    private PackEntry replacement(
            Identity identity, @Nullable PackEntry mergedEntry, PackCursor baseCursor, DirectAccess.LogRanges log) {
        if (formerNames.contains(identity)) {
            return PackEntry.tombstone(identity);
        }
        ObjectSource source =
                index.source(identity, oldPacks, _ -> previousEntry(identity, mergedEntry, baseCursor), log);
        return newEntry(identity, source);
    }

    /** Returns the entry that the new one builds on, from the merged packs or else the older ones; null for none. */
    private @Nullable PackEntry previousEntry(
            Identity identity, @Nullable PackEntry mergedEntry, PackCursor baseCursor) {
        if (mergedEntry != null && !mergedEntry.isContinuation()) {
            return mergedEntry;
        }
        try {
            PackEntry found = baseCursor.find(identity);
            return mergedEntry == null ? found : mergedEntry.over(found);
        } catch (StoreCorruptException damaged) {
            return substituteForUnreadable(identity, mergedEntry);
        }
    }

    /**
     * Returns an empty entry if a later full state makes an object's unreadable entry unnecessary. Otherwise returns a
     * <i>continuation</i>, an entry that only adds records to the unreadable one, once that is repaired.
     */
    private PackEntry substituteForUnreadable(Identity identity, @Nullable PackEntry continuation) {
        long number = index.log().numberOf(identity.name(), identity.key());
        long packedUpTo = oldPacks.position();
        if (isSavedWholeSince(identity, number, packedUpTo)) {
            return PackedObject.withoutState(identity, number, packedUpTo).encode();
        }
        return continuation != null
                ? continuation
                : PackedObject.emptyContinuation(identity, number).encode();
    }

    /** Returns whether a whole state in the journal, or a file, makes the entry in the old packs unnecessary. */
    private boolean isSavedWholeSince(Identity identity, long number, long packedUpTo) {
        LoggedObject logged = index.log().find(number);
        return (logged != null && logged.lastImage() > packedUpTo && logged.lastImage() <= position)
                || index.files().of(identity).stream().anyMatch(each -> each.position() >= packedUpTo);
    }

    /**
     * Returns the new entry of an object. That is a tombstone if it has no earlier entry, no record up to the position
     * and no file to absorb, as after its removal.
     */
    private PackEntry newEntry(Identity identity, ObjectSource source) {
        LoggedObject logged = source.logged();
        boolean absorbs = toAbsorb.contains(identity);
        if (source.packed() == null && !absorbs && (logged == null || logged.lastUpTo(position) == 0)) {
            return PackEntry.tombstone(identity);
        }
        PackedObject packed = new ObjectCompaction(identity, source, position, isPassive(identity, logged))
                .fromIntactFiles()
                .run(LogVolume.PACKED_BYTES, absorbs);
        CheckpointDirectory.Entry directoryEntry = directoryEntries.get(identity);
        long superseded = packed.file();
        // The files can go if the entry's image replaces even the newest of them. They stay if the directory has
        // changed by the time of the cleanup, as it does when the object writes another checkpoint.
        if (absorbs && directoryEntry != null && packed.image() != null && superseded >= directoryEntry.newest()) {
            cleanup.add(() -> {
                if (directoryEntry.equals(index.directory().find(identity))) {
                    index.discard(index.files().take(identity, each -> each.number() <= superseded));
                    index.directory().dropSuperseded(identity, directoryEntry);
                }
            });
        }
        return packed.encode();
    }
}
