package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackEntry;
import dev.reknit.runtime.durable.pack.PackRemains;
import dev.reknit.runtime.durable.pack.PackWriter;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotOutput;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces damaged or missing {@linkplain dev.reknit.runtime.durable packs} with one pack that contains all intact
 * data. Writing that pack is the only step, so a crash changes nothing. Used by one thread, on a store that is not
 * being written to.
 *
 * <p>An unreadable block may have held a newer state of an object, or its tombstone. The {@link TombstoneCopy} supplies
 * the tombstones. Other entries of older packs in the block's key range may be outdated, and are kept or dropped as the
 * caller specifies. If only files or log records are left of such an object, it gets an entry without a state. Recovery
 * then accepts only a checkpoint file that is at least as new as the packs.
 *
 * <p>The constructor turns each pack into a <i>layer</i>: its readable entries, and the key ranges that it has lost.
 * {@link #merge} takes each object's entry from the newest layer that has one. If a newer layer may have lost that key,
 * {@link #resolveOutdated} looks for the current state in the files and the journal. If they lack it too, the object is
 * <i>uncertain</i>. {@link #forEachUncertain} is a dry run of the merge that {@link #write} performs.
 */
public final class PackSalvage {
    /** Sorts before the identity of every object. */
    private static final Identity BEFORE_ALL = new Identity("", null);

    private final StoreIndex index;
    private final boolean keepsOlder;

    /** The readable remains of each pack, newest first. */
    private final List<PackRemains> layers = new ArrayList<>();

    /** The layer of the copied tombstones, whose own damage counts as no loss; null if there is none. */
    private final @Nullable PackRemains tombstoneLayer;

    private final List<Snapshot> replaced = new ArrayList<>();

    /** The objects that have checkpoint files, a directory entry, or journal records after the packs. */
    private final NavigableSet<Identity> outsidePacks = new TreeSet<>(Identity.ORDER);

    /**
     * The identities of the objects with later records, by id. {@link #write} collects them for the new pack, since
     * their declarations may have been pruned.
     */
    private final Map<Long, Identity> names = new HashMap<>();

    /** The last journal position that the packs replace. */
    private long packedUpTo;

    /**
     * Reads all packs of a store.
     *
     * @param keepsOlder whether to keep the states that may be outdated
     */
    public PackSalvage(StoreIndex index, boolean keepsOlder) {
        this.index = index;
        this.keepsOlder = keepsOlder;
        Packs packs = index.leases().current();
        Map<Long, Snapshot> files = possiblePacks();
        packedUpTo = packs.position();
        // The layers, newest first: a newest pack that was not found, the tombstones, and the known packs.
        long missingNewest = index.finder().missingNewest();
        if (missingNewest != 0) {
            addMissingNewest(missingNewest, files.get(missingNewest));
        }
        Snapshot tombstoneCopy = packs.tombstones();
        tombstoneLayer =
                tombstoneCopy == null ? null : PackRemains.of(Objects.requireNonNull(index.access()), tombstoneCopy);
        if (tombstoneCopy != null) {
            layers.add(Objects.requireNonNull(tombstoneLayer));
            replaced.add(tombstoneCopy);
        }
        index.finder().numbers().forEach(each -> addLayer(each, files.get(each)));
        findObjectsOutsidePacks();
    }

    /** Returns the files that are not known to be checkpoints, by number. */
    private Map<Long, Snapshot> possiblePacks() {
        Map<Long, Snapshot> files = new HashMap<>();
        index.store().snapshots().forEach(each -> files.put(each.number(), each));
        // A checkpoint may have reused the number of a missing pack.
        index.files().owners().forEach(owner -> index.files().of(owner).forEach(each -> files.remove(each.number())));
        return files;
    }

    /**
     * Adds the layer of a newest pack that was not found. If its file exists, the head is damaged, so the packs that it
     * builds on are unknown.
     */
    private void addMissingNewest(long number, @Nullable Snapshot withDamagedHead) {
        packedUpTo = withDamagedHead == null ? index.store().first() - 1 : withDamagedHead.position();
        addLayer(number, withDamagedHead);
        if (withDamagedHead != null) {
            layers.add(PackRemains.missing("any pack that " + Snapshot.file(number) + " builds on"));
        }
    }

    private void addLayer(long number, @Nullable Snapshot file) {
        if (file == null) {
            layers.add(PackRemains.missing(Snapshot.file(number)));
        } else {
            layers.add(PackRemains.of(Objects.requireNonNull(index.access()), file));
            replaced.add(file);
        }
    }

    private void findObjectsOutsidePacks() {
        outsidePacks.addAll(index.files().owners());
        outsidePacks.addAll(index.directory().all().keySet());
        index.log().names((name, key) -> {
            if (hasLaterRecords(index.log().numberOf(name, key))) {
                outsidePacks.add(new Identity(name, key));
            }
        });
    }

    /** Returns whether a current pack is missing, or not among the intact snapshots. */
    public static boolean isNeeded(StoreIndex index, List<Snapshot> intact) {
        return !index.finder().missing().isEmpty()
                || !index.finder().lostBlocks().isEmpty()
                || !intact.stream()
                        .map(Snapshot::number)
                        .toList()
                        .containsAll(index.finder().numbers());
    }

    /** Returns the position of the new pack. */
    public long position() {
        return packedUpTo;
    }

    /** Returns the packs that the new one replaces. */
    public List<Snapshot> replaced() {
        return replaced;
    }

    /** Returns a sentence for each range of keys that is lost; none if only indexes are damaged. */
    public List<String> lostRanges() {
        return layers.stream()
                .filter(each -> each != tombstoneLayer)
                .flatMap(each -> each.losses().stream())
                .toList();
    }

    /** Returns the approximate number of entries in the lost key ranges. */
    public long lostEntries() {
        return layers.stream()
                .filter(each -> each != tombstoneLayer)
                .mapToLong(PackRemains::lostEntries)
                .sum();
    }

    /** Passes to a consumer each object that still has data, but whose newest state may be lost. */
    public void forEachUncertain(Consumer<Identity> to) {
        merge(entry -> {}, to);
    }

    /** Writes the new pack. */
    public void write(SnapshotOutput output) {
        PackWriter writer = new PackWriter(
                output,
                List.of(),
                outsidePacks.size()
                        + layers.stream().mapToLong(PackRemains::maxEntries).sum());
        merge(
                entry -> {
                    PackedObject object = entry.decode();
                    if (object != null && hasLaterRecords(object.number())) {
                        names.put(object.number(), object.identity());
                    }
                    writer.add(entry);
                },
                uncertain -> {});
        writer.finish(names);
    }

    private boolean hasLaterRecords(long number) {
        LoggedObject logged = index.log().find(number);
        return logged != null && logged.last() > packedUpTo;
    }

    /** Merges the sorted layers, and passes on one entry for each object, in the order of identities. */
    private void merge(Consumer<PackEntry> to, Consumer<Identity> uncertain) {
        List<Supplier<@Nullable PackEntry>> cursors = new ArrayList<>();
        List<@Nullable PackEntry> heads = new ArrayList<>(); // The next entry of each layer.
        layers.forEach(each -> cursors.add(each.entries()));
        cursors.forEach(each -> heads.add(each.get()));
        Identity identity = nextIdentity(BEFORE_ALL, heads);
        while (identity != null) {
            PackEntry newest = null;
            boolean mayBeOutdated = false;
            for (int i = 0; i < layers.size(); i++) {
                PackEntry head = heads.get(i);
                if (head != null && head.identity().equals(identity)) {
                    newest = newest == null ? head : newest.over(head);
                    heads.set(i, cursors.get(i).get());
                }
                // A loss matters until a complete entry is found. A continuation only adds records to an older entry.
                mayBeOutdated |= (newest == null || newest.isContinuation()) && mayHaveLost(layers.get(i), identity);
            }
            // A tombstone only says that the packs have no state, so it also suits an object that lives outside of
            // them. A continuation that is left has no older entry, and becomes a complete one.
            PackEntry complete = newest == null ? PackEntry.tombstone(identity) : newest.over(/* older= */ null);
            to.accept(mayBeOutdated ? resolveOutdated(complete, uncertain) : complete);
            identity = nextIdentity(identity, heads);
        }
    }

    private boolean mayHaveLost(PackRemains layer, Identity identity) {
        return layer != tombstoneLayer
                && (layer.mayHaveLost(identity)
                        || index.resolver().aliases(identity).stream().anyMatch(layer::mayHaveLost));
    }

    /**
     * Returns the least identity among the layers' next entries and the later {@link #outsidePacks}; null at the end.
     */
    private @Nullable Identity nextIdentity(Identity previous, List<@Nullable PackEntry> heads) {
        Identity least = outsidePacks.higher(previous);
        for (PackEntry each : heads) {
            if (each != null && (least == null || Identity.ORDER.compare(each.identity(), least) < 0)) {
                least = each.identity();
            }
        }
        return least;
    }

    /**
     * Returns the entry of an object whose newest entry may be lost. The first of these cases applies:
     *
     * <ol>
     *   <li>The object's current state does not depend on the packs: a tombstone.
     *   <li>A checkpoint file has all that the packs had: an entry without a state, from which recovery goes on to that
     *       file.
     *   <li>The journal has a whole state after the packs: an entry with that state.
     *   <li>The object is uncertain: the older entry if that is wanted, and otherwise none that recovery could use.
     * </ol>
     */
    private PackEntry resolveOutdated(PackEntry older, Consumer<Identity> uncertain) {
        Identity identity = older.identity();
        ObjectSource source = index.source(identity, new Packs(List.of(), packedUpTo));
        boolean isOutside = outsidePacks.contains(identity);
        boolean isRemovedAfterPacks = index.log().removed().getOrDefault(identity.inLog(), 0L) > packedUpTo;
        // An object's number is the position of the record that has created it.
        boolean isCreatedAfterPacks =
                source.number() > packedUpTo && source.files().isEmpty();
        boolean hasNoData = !isOutside && older.isTombstone();
        if (isRemovedAfterPacks || isCreatedAfterPacks || hasNoData) {
            return PackEntry.tombstone(identity);
        }
        PackEntry stateless =
                PackedObject.withoutState(identity, source.number(), packedUpTo).encode();
        if (source.files().stream().anyMatch(each -> each.position() >= packedUpTo)) {
            return stateless;
        }
        PackedObject whole = wholeStateInJournal(identity, source);
        if (whole != null) {
            return whole.encode();
        }
        uncertain.accept(identity);
        if (keepsOlder && (!older.isTombstone() || !source.files().isEmpty())) {
            return older;
        }
        return isOutside ? stateless : PackEntry.tombstone(identity);
    }

    /** Returns an entry with the last whole state that the journal has after the packs; null if there is none. */
    private @Nullable PackedObject wholeStateInJournal(Identity identity, ObjectSource source) {
        LoggedObject logged = source.logged();
        if (logged == null || logged.lastImage() <= packedUpTo) {
            return null;
        }
        // Later records may refer to any part of that state, so the object does not count as passive.
        PackedObject whole = new ObjectCompaction(identity, source, logged.lastImage(), /* isPassive= */ false)
                .run(/* maxFileBytes= */ Long.MAX_VALUE, /* copiesFile= */ false);
        return whole.image() != null ? whole : null;
    }
}
