package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a repair can still read of a damaged or missing {@link Pack}: its intact blocks, and the ranges of keys between
 * them. Not thread-safe.
 */
public final class PackRemains {
    private final String label;
    private final List<Stretch> stretches = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    /** Null if the pack is missing, or was scanned without its index. */
    private @Nullable PackIndex index;
    /** The number of entries: all that the pack's index lists, or without an index the intact ones. */
    private long entries;

    /** Adjacent intact blocks, from the one at an offset on. */
    private record Stretch(PackFile file, long offset, int blocks) {}

    /** A range of keys, including {@code from} and excluding {@code before}. A null bound leaves that end open. */
    private record Gap(@Nullable Identity from, @Nullable Identity before) {
        boolean has(Identity identity) {
            return (from == null || Identity.ORDER.compare(from, identity) <= 0)
                    && (before == null || Identity.ORDER.compare(identity, before) < 0);
        }

        @Override
        public String toString() {
            return "from " + (from == null ? "the first key" : from) + " to "
                    + (before == null ? "the last key" : "before " + before);
        }
    }

    private PackRemains(String label) {
        this.label = label;
    }

    /** Returns the remains of packs of which nothing is known. */
    public static PackRemains missing(String label) {
        PackRemains remains = new PackRemains(label);
        remains.addGap(null, null);
        return remains;
    }

    /** Reads every block of a pack. */
    public static PackRemains of(DirectAccess access, Snapshot snapshot) {
        PackRemains remains = new PackRemains(Snapshot.file(snapshot.number()));
        PackFile file = new PackFile(access, snapshot);
        try {
            remains.readByIndex(file, new Pack(access, snapshot));
        } catch (StoreCorruptException noIndex) {
            remains = new PackRemains(remains.label);
            remains.scan(file);
        }
        return remains;
    }

    private void readByIndex(PackFile file, Pack pack) {
        PackIndex known = pack.index();
        index = known;
        entries = known.entries();
        boolean followsIntactBlock = false;
        for (int i = 0; i < known.blocks(); i++) {
            try {
                PackBlock _ = pack.block(i); // Throws if the block is damaged.
                addBlock(file, known.line(i).offset(), followsIntactBlock);
                followsIntactBlock = true;
            } catch (StoreCorruptException damaged) {
                followsIntactBlock = false;
                addGap(known.first(i), i + 1 < known.blocks() ? known.first(i + 1) : null);
            }
        }
    }

    /**
     * Finds the intact blocks of a pack without using its index. A pack is a sequence of <i>items</i>, such as its
     * head, its blocks and its end, each of which has one or more records. A block right after a damaged range is
     * skipped, because the damage may have taken its first records.
     */
    private void scan(PackFile file) {
        Identity lastIntact = null; // The last identity in an intact block.
        boolean mayHaveLostBlocks = true; // Whether blocks after that identity may be lost.
        boolean followsIntactItem = false;
        long at = file.findRecord(0);
        while (at >= 0 && at < file.snapshot().bytes()) {
            long offset = at;
            PackFile.Item item;
            try {
                item = file.read(offset);
            } catch (StoreCorruptException damaged) {
                at = file.findRecord(offset + 1);
                mayHaveLostBlocks = true;
                followsIntactItem = false;
                continue;
            }
            if (item.type() == Pack.END && !mayHaveLostBlocks) {
                return;
            } else if (item.type() == Pack.END) {
                break;
            }
            if (item.type() == Pack.BLOCK && followsIntactItem) {
                addBlock(file, offset, lastIntact != null && !mayHaveLostBlocks);
                lastIntact = noteBlock(new PackBlock(item.data()), lastIntact, mayHaveLostBlocks);
                mayHaveLostBlocks = false;
            }
            if (item.type() == Pack.HEAD) {
                mayHaveLostBlocks = false; // No block precedes the head, so none is lost yet.
            }
            followsIntactItem = true;
            at = item.next();
        }
        addGap(lastIntact, null); // The end of the pack is lost, or follows a loss.
    }

    private void addBlock(PackFile file, long offset, boolean followsIntactBlock) {
        Stretch last = followsIntactBlock ? stretches.removeLast() : new Stretch(file, offset, 0);
        stretches.add(new Stretch(file, last.offset, last.blocks + 1));
    }

    /** Counts the entries of a block, notes the gap before it if there is one, and returns its last identity. */
    private Identity noteBlock(PackBlock block, @Nullable Identity previous, boolean endsGap) {
        Identity first = Objects.requireNonNull(block.next()).identity();
        if (endsGap) {
            addGap(previous, first);
        }
        entries++;
        Identity last = first;
        for (PackEntry each = block.next(); each != null; each = block.next()) {
            last = each.identity();
            entries++;
        }
        return last;
    }

    /** Adds a gap, and merges it with the previous one if they adjoin. */
    private void addGap(@Nullable Identity from, @Nullable Identity before) {
        boolean adjoins = !gaps.isEmpty() && Objects.equals(gaps.getLast().before, from);
        gaps.add(new Gap(adjoins ? gaps.removeLast().from : from, before));
    }

    /** Returns whether an unreadable part may have had an entry of an object. */
    public boolean mayHaveLost(Identity identity) {
        return !gaps.isEmpty()
                && (index == null || index.mayHave(identity))
                && gaps.stream().anyMatch(each -> each.has(identity));
    }

    /** Returns a sentence for each unreadable range of keys. */
    public List<String> losses() {
        return gaps.stream()
                .map(each -> "the objects in " + label + " " + each + " are lost, unless they were saved whole later")
                .toList();
    }

    /** Returns the approximate number of unreadable entries; {@link Integer#MAX_VALUE} if it cannot be estimated. */
    public long lostEntries() {
        if (gaps.isEmpty()) {
            return 0;
        }
        int intact = stretches.stream().mapToInt(Stretch::blocks).sum();
        return index == null ? Integer.MAX_VALUE : Math.max(1, entries * (index.blocks() - intact) / index.blocks());
    }

    public long maxEntries() {
        return entries;
    }

    /** Returns a source of the intact entries in order, which supplies null at the end. */
    public Supplier<@Nullable PackEntry> entries() {
        return new Entries()::next;
    }

    private final class Entries {
        private final Iterator<Stretch> later = stretches.iterator();
        private PackBlock block = new PackBlock(PackEntry.EMPTY);

        /** The unread blocks of the current stretch; null before the first. */
        private @Nullable Stretch rest;

        @Nullable
        PackEntry next() {
            PackEntry next = block.next();
            if (next != null) {
                return next;
            }
            if (rest == null || rest.blocks == 0) {
                if (!later.hasNext()) {
                    return null;
                }
                rest = later.next();
            }
            PackFile.Item item = rest.file.read(rest.offset);
            rest = new Stretch(rest.file, item.next(), rest.blocks - 1);
            block = new PackBlock(item.data());
            return block.next();
        }
    }
}
