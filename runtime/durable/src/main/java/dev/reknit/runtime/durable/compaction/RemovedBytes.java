package dev.reknit.runtime.durable.compaction;

import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.Pack;
import dev.reknit.runtime.durable.pack.PackEntry;
import dev.reknit.runtime.durable.pack.PackLeases;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Estimates the disk space that removed objects still occupy. Once they occupy half of the store, merging all packs
 * writes no more bytes than it frees. An inaccurate estimate only makes a compaction start earlier or later.
 * Thread-safe.
 */
final class RemovedBytes {
    private final StoreIndex index;

    /** The size of the pack entries that were removed since all packs were last merged. */
    private final AtomicLong inPacks = new AtomicLong();

    /** The objects with journal records that were removed since the last compaction. */
    private final AtomicLong inJournal = new AtomicLong();

    RemovedBytes(StoreIndex index) {
        this.index = index;
    }

    /**
     * Counts the tombstones (records of removals) that an earlier run has left in the journal, as objects of average
     * size.
     */
    void countTombstones() {
        long tombstones = index.log().removed().size();
        long entries =
                index.leases().current().all().stream().mapToLong(Pack::entries).sum();
        inJournal.addAndGet(tombstones);
        inPacks.addAndGet((long) (packBytes() * share(tombstones, entries)));
    }

    /** Counts an object whose tombstone is about to be written. */
    void add(Identity identity) {
        if (index.log().numberOf(identity.name(), identity.key()) != 0) {
            inJournal.incrementAndGet();
        }
        try (PackLeases.Lease lease = index.leases().acquire()) {
            if (!index.isRemoved(identity, lease.packs())) {
                addEntry(lease.packs(), identity);
            }
        }
    }

    /** Returns whether the removed objects take at least {@code minBytes}, and at least half of the store. */
    boolean areHalfOfTheStore(long journalBytes, long minBytes) {
        long objects = inJournal.get();
        long remaining = index.log().size() - index.log().removed().size();
        double removed = inPacks.get() + journalBytes * share(objects, objects + remaining);
        return removed >= minBytes
                && 2 * removed >= packBytes() + journalBytes + index.files().bytes();
    }

    /**
     * Resets the estimate when a compaction starts. The estimate stays reset if the compaction fails; otherwise every
     * removal would trigger another attempt.
     */
    void compacting(boolean mergesAll) {
        inJournal.set(0);
        if (mergesAll) {
            inPacks.set(0);
        }
    }

    /** Counts the objects that were removed after a compaction had written them into its pack. */
    void countRemovedMeanwhile(Pack written) {
        Packs packs = new Packs(List.of(written), 0);
        index.log().removed().keySet().forEach(each -> addEntry(packs, Identity.of(each)));
    }

    private void addEntry(Packs packs, Identity identity) {
        try {
            PackEntry entry = packs.entry(identity);
            inPacks.addAndGet(entry == null ? 0 : entry.body().remaining());
        } catch (StoreCorruptException damagedBlock) {
            // The size of an entry in a damaged block is unknown.
        }
    }

    private long packBytes() {
        return index.leases().current().all().stream()
                .mapToLong(each -> each.snapshot().bytes())
                .sum();
    }

    private static double share(long part, long all) {
        return all == 0 ? 0 : Math.min(1, (double) part / all);
    }
}
