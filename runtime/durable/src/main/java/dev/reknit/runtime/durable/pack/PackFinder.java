package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds the current {@link Pack}s among the snapshot files of a store, and the ones that are missing. The caller
 * {@linkplain #add adds} all packs, {@linkplain #open() opens} the current ones, and then passes the journal to {@link
 * #read}, because a record there announces each new pack. Not thread-safe.
 */
public final class PackFinder {
    private final Store store;

    /** The added packs, by file number. Opening removes the current ones, so that the obsolete ones remain. */
    private final NavigableMap<Long, Head> unopened = new TreeMap<>();

    private final List<Flaw> missing = new ArrayList<>();
    private final List<Long> numbers = new ArrayList<>();
    private Packs packs = Packs.NONE;

    /** The file number of the pack that the journal announced last; 0 if it announced none. */
    private long announcedNumber;

    private long announcedPosition;

    /** A pack, and the file numbers of the older packs that it builds on. */
    private record Head(Snapshot snapshot, List<Long> bases) {}

    public PackFinder(Store store) {
        this.store = store;
    }

    /** Adds a pack, given its first record. */
    public void add(Snapshot snapshot, ByteBuffer head) {
        List<Long> bases = new ArrayList<>();
        while (head.hasRemaining()) {
            bases.add(PackBytes.number(head));
        }
        unopened.put(snapshot.number(), new Head(snapshot, bases));
    }

    /** Opens the newest pack and those that it builds on, as far as they can be read. */
    public Packs open() {
        // A crash during an erasure may leave a placeholder for lost blocks that no pack builds on yet.
        Head newest = unopened.descendingMap().values().stream()
                .filter(each -> !Pack.isPlaceholder(each.snapshot))
                .findFirst()
                .orElse(null);
        if (newest == null) {
            return packs;
        }
        DirectAccess access = store.directAccess();
        if (access == null) {
            throw new StoreException(
                    "The store in " + store + " has packs, which cannot be read through a wrapper that overrides read."
                            + " Extend ForwardingStore, and leave that method alone.",
                    null);
        }
        Snapshot tombstones = null;
        Head base = newest.bases.isEmpty() ? null : unopened.get(newest.bases.get(0));
        if (base != null && base.snapshot.position() == newest.snapshot.position()) {
            // A pack at the same position as its base is the TombstoneCopy of that base.
            tombstones = newest.snapshot;
            unopened.remove(tombstones.number());
            newest = base;
        }
        List<Pack> all = new ArrayList<>();
        open(newest.snapshot.number(), access, all);
        newest.bases.forEach(each -> open(each, access, all));
        packs = new Packs(List.copyOf(all), newest.snapshot.position(), tombstones);
        return packs;
    }

    private void open(long number, DirectAccess access, List<Pack> into) {
        numbers.add(number);
        Head head = unopened.remove(number);
        try {
            if (head == null) {
                missing.add(missing(number));
            } else {
                into.add(new Pack(access, head.snapshot));
            }
        } catch (StoreCorruptException damaged) {
            missing.add(missing(number));
        }
    }

    /** Notes the pack that a record of the journal announces, if any. */
    public void read(JournalRecord record) {
        if (record instanceof JournalRecord.NewestPack newest) {
            announcedNumber = newest.number();
            announcedPosition = newest.packedUpTo();
        }
    }

    /** Returns whether the store has packs, or its journal says that it had. */
    public boolean isAny() {
        return announcedNumber != 0 || !packs.all().isEmpty();
    }

    /** Returns a flaw for each missing pack without which objects are lost. Valid after the journal has been read. */
    public List<Flaw> missing() {
        List<Flaw> all = new ArrayList<>(missing);
        if (missingNewest() != 0) {
            all.add(missing(announcedNumber));
        }
        return all;
    }

    /** Returns the blocks that were lost when an erasure rewrote their packs. The rest of the store is usable. */
    public List<Flaw> lostBlocks() {
        return packs.snapshots().stream()
                .filter(Pack::isPlaceholder)
                .map(each -> Flaw.damaged(
                        Snapshot.file(each.number()), 0, "this stands in for the damaged blocks of an earlier pack"))
                .toList();
    }

    /** Returns the position of the packs that the journal announced last. Valid after the journal has been read. */
    public long announcedPosition() {
        return announcedPosition;
    }

    /**
     * Returns the number of the pack that the journal announces, if that pack is needed and was not found; otherwise 0.
     */
    public long missingNewest() {
        // A store that was restored to a point in time lacks the later packs, but still has the journal that they
        // replaced. So the announced pack is needed only if the journal does not continue the packs that were found.
        return announcedPosition > packs.position() && store.first() > packs.position() + 1 ? announcedNumber : 0;
    }

    /** Returns the numbers of the newest pack that was found and of its bases, including unreadable ones. */
    public List<Long> numbers() {
        return numbers;
    }

    private static Flaw missing(long number) {
        return Flaw.damaged(Snapshot.file(number), 0, "this pack of objects is missing or unreadable");
    }

    /** Returns the packs that a crash has kept from being deleted. */
    public List<Snapshot> obsolete() {
        return unopened.values().stream().map(Head::snapshot).toList();
    }
}
