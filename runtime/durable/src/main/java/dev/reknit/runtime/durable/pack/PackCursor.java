package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of several {@link Pack}s in the order of their identities. If several packs have an entry for an
 * identity, the newest pack takes precedence; if its entry is a <i>continuation</i>, which only adds records, it is
 * joined with the older one. Not thread-safe.
 */
public final class PackCursor {
    private final List<PackHead> heads = new ArrayList<>();
    /** Receives the key range of each damaged block; null if damage throws instead. */
    private final @Nullable Consumer<String> onSkippedRange;

    /** The next entry of one pack. */
    private final class PackHead {
        private final Pack pack;
        /** The number of the block that was read last; -1 before the first. */
        private int blockNumber = -1;

        private PackBlock block = new PackBlock(PackEntry.EMPTY);
        /** The next entry, if it has been read. Setting it to null consumes it. */
        private @Nullable PackEntry entry;

        PackHead(Pack pack) {
            this.pack = pack;
        }

        @Nullable
        PackEntry peek() {
            while (entry == null) {
                entry = block.next();
                if (entry == null && !nextBlock()) {
                    break;
                }
            }
            return entry;
        }

        private boolean nextBlock() {
            PackIndex index = pack.index();
            if (blockNumber + 1 >= index.blocks()) {
                return false;
            }
            try {
                block = pack.block(++blockNumber);
            } catch (StoreCorruptException damaged) {
                if (onSkippedRange == null) {
                    throw damaged;
                }
                onSkippedRange.accept("from " + index.first(blockNumber)
                        + (blockNumber + 1 < index.blocks() ? " to before " + index.first(blockNumber + 1) : " on"));
            }
            return true;
        }

        /** Finds the entry of an object, reading only the block that may contain it. */
        @Nullable
        PackEntry find(Identity identity) {
            int wanted = pack.index().mayHave(identity) ? pack.index().blockOf(identity) : -1;
            if (wanted < 0) {
                return null;
            }
            if (wanted != blockNumber) {
                block = pack.block(wanted);
                blockNumber = wanted;
                entry = block.next();
            }
            while (entry != null && Identity.ORDER.compare(entry.identity(), identity) < 0) {
                entry = block.next();
            }
            return entry != null && entry.identity().equals(identity) ? entry : null;
        }

        /** Advances to the first entry that is not before an identity, and returns it; null at the end. */
        @Nullable
        PackEntry seek(Identity identity) {
            int wanted = pack.index().blockOf(identity);
            if (wanted > blockNumber) {
                blockNumber = wanted - 1; // peek() then reads the wanted block as the next one.
                block = new PackBlock(PackEntry.EMPTY);
                entry = null;
            }
            PackEntry next = peek();
            while (next != null && Identity.ORDER.compare(next.identity(), identity) < 0) {
                entry = null;
                next = peek();
            }
            return entry;
        }
    }

    /** Creates a cursor before the first entry of the packs, which are given newest first. */
    public PackCursor(List<Pack> packs) {
        this(packs, null);
    }

    /**
     * As the other constructor, but skips damaged blocks and reports their key ranges, unless {@code onSkippedRange} is
     * null.
     */
    public PackCursor(List<Pack> packs, @Nullable Consumer<String> onSkippedRange) {
        packs.forEach(each -> heads.add(new PackHead(each)));
        this.onSkippedRange = onSkippedRange;
    }

    /** Skips the entries before an identity. */
    public PackCursor seek(Identity identity) {
        heads.forEach(each -> each.seek(identity));
        return this;
    }

    /** Looks up objects in ascending order, reading each block once. Not to be mixed with {@link #next}. */
    public @Nullable PackEntry find(Identity identity) {
        PackEntry found = null;
        for (PackHead each : heads) {
            found = join(found, each.find(identity));
            if (found != null && !found.isContinuation()) {
                return found;
            }
        }
        // A continuation without an older entry becomes a complete entry.
        return found == null ? null : found.over(/* older= */ null);
    }

    /** Combines the entries of one object from a newer and an older pack. Either may be null. */
    static @Nullable PackEntry join(@Nullable PackEntry newer, @Nullable PackEntry older) {
        if (newer == null) {
            return older;
        }
        return older == null ? newer : newer.over(older);
    }

    /**
     * Returns the next entry; null at the end. It may be a tombstone (a removed object), or a continuation whose older
     * entry is damaged or in other packs. An entry that a skipped block may supersede is left out.
     */
    public @Nullable PackEntry next() {
        for (Identity least = peekLeast(); least != null; least = peekLeast()) {
            PackEntry found = null;
            // The packs come newest first. Once one may have lost the entry, those of the older packs are ignored.
            boolean mayBeSuperseded = false;
            for (PackHead each : heads) {
                if (each.entry != null && each.entry.identity().equals(least)) {
                    if (!mayBeSuperseded) {
                        found = join(found, each.entry);
                    }
                    each.entry = null;
                } else {
                    mayBeSuperseded |= each.pack.mayHaveLost(least);
                }
            }
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Reads the next entry of each pack, and returns the least identity among them; null at the end. */
    private @Nullable Identity peekLeast() {
        Identity least = null;
        for (PackHead each : heads) {
            PackEntry entry = each.peek();
            if (entry != null && (least == null || Identity.ORDER.compare(entry.identity(), least) < 0)) {
                least = entry.identity();
            }
        }
        return least;
    }
}
