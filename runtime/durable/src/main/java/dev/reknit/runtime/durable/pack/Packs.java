package dev.reknit.runtime.durable.pack;

import dev.reknit.Durability;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The packs that together replace the journal of a store up to a position. The newest pack lists the others, so writing
 * that pack atomically switches the store to a new set of packs. Immutable.
 *
 * @param all the packs, newest first
 * @param tombstones a {@linkplain TombstoneCopy second copy} of the entries of removed objects, for repairs; or null
 */
public record Packs(List<Pack> all, long position, @Nullable Snapshot tombstones) {
    /** The packs of a store that was never compacted. */
    public static final Packs NONE = new Packs(List.of(), 0);

    public Packs(List<Pack> all, long position) {
        this(all, position, null);
    }

    /** Returns the packed form of an object; null if the object has no entry, or was removed. */
    public @Nullable PackedObject find(Identity identity) {
        PackEntry entry = entry(identity);
        return entry == null ? null : entry.decode();
    }

    /**
     * Returns the newest entry of an object, or null. A <i>continuation</i>, an entry that only adds records, is joined
     * with the older ones.
     */
    public @Nullable PackEntry entry(Identity identity) {
        PackEntry found = null;
        for (Pack each : all) {
            found = PackCursor.join(found, each.find(identity));
            if (found != null && !found.isContinuation()) {
                return found;
            }
        }
        // A continuation without an older entry becomes a complete entry.
        return found == null ? null : found.over(/* older= */ null);
    }

    /** Returns whether an object has an entry, or may have one in a damaged block. */
    public boolean mayHave(Identity identity) {
        try {
            return entry(identity) != null;
        } catch (StoreCorruptException damaged) {
            return true;
        }
    }

    /** Returns the files of the packs and of the tombstone copy. */
    public List<Snapshot> snapshots() {
        return Stream.concat(Stream.ofNullable(tombstones), all.stream().map(Pack::snapshot))
                .toList();
    }

    /** Passes all objects of intact blocks to a consumer, in order. */
    public void forEachIntact(Consumer<PackedObject> to) {
        PackCursor cursor = new PackCursor(all, damagedRange -> {});
        for (PackEntry each = cursor.next(); each != null; each = cursor.next()) {
            if (!each.isTombstone()) {
                to.accept(PackedObject.decode(each));
            }
        }
    }

    /**
     * Returns the first objects of each pack that follow {@code previous}, have the same name, and may have outbox
     * messages.
     */
    public List<Identity> withMessages(Identity previous, int limit) {
        List<Identity> found = new ArrayList<>();
        for (Pack pack : all) {
            PackIndex index = pack.index();
            int sizeLimit = found.size() + limit; // The limit applies to each pack, and is tested between blocks.
            // Read from the block of the previous object on, until the blocks begin with a later name.
            for (int i = Math.max(0, index.blockOf(previous));
                    i < index.blocks()
                            && found.size() < sizeLimit
                            && index.first(i).name().compareTo(previous.name()) <= 0;
                    i++) {
                if (index.line(i).mayHaveMessages()) {
                    addWithMessages(pack, i, previous, found);
                }
            }
        }
        return found;
    }

    private void addWithMessages(Pack pack, int blockNumber, Identity previous, List<Identity> to) {
        PackBlock block;
        try {
            block = pack.block(blockNumber);
        } catch (StoreCorruptException damaged) {
            return; // The objects in this block cannot be loaded, and must not hold up the messages of the others.
        }
        for (PackEntry each = block.next(); each != null; each = block.next()) {
            // A newer pack may supersede this entry, so the object's newest entry is tested too.
            if (each.mayHaveMessages()
                    && Identity.ORDER.compare(each.identity(), previous) > 0
                    && newestMayHaveMessages(each.identity())) {
                to.add(each.identity());
            }
        }
    }

    private boolean newestMayHaveMessages(Identity identity) {
        try {
            return Objects.requireNonNull(entry(identity)).mayHaveMessages();
        } catch (StoreCorruptException damaged) {
            return false;
        }
    }

    /**
     * Returns the identities of the objects that were in use at the compaction, by the ids with which later records
     * refer to them.
     */
    public Map<Long, Identity> names(Store store) {
        if (all.isEmpty()) {
            return Map.of();
        }
        return all.get(0).indexDamage() == null ? all.get(0).index().names() : rebuildNames(store);
    }

    /** Computes {@link #names} by reading the journal and all packs. */
    public Map<Long, Identity> rebuildNames(Store store) {
        LogIndex later = new LogIndex();
        store.read(Math.max(store.first(), position + 1), later);
        Map<Long, Identity> names = new HashMap<>();
        forEachIntact(each -> {
            if (later.find(each.number()) != null) {
                names.put(each.number(), each.identity());
            }
        });
        return names;
    }

    /** Appends the record that lets a later reader notice if the newest pack is missing; returns its position. */
    public long announce(Store store) {
        long newest = all.isEmpty() ? 0 : all.get(0).snapshot().number();
        return store.append(RecordType.PACKS, to -> to.putLong(newest).putLong(position), Durability.SYNC);
    }
}
