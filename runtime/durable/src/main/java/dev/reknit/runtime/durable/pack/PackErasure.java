package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotOutput;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Rewrites the packs of a store as one pack without some objects.
 *
 * <p>A damaged block cannot be copied, and may hold bytes of an erased object. So its pack is replaced too, and a
 * placeholder becomes the base of the new pack: a pack at position 0 with the Bloom filter of the damaged one, and an
 * unreadable block for each lost range of keys. The objects of those ranges keep failing to load instead of vanishing.
 */
public final class PackErasure {
    private static final Identity LEAST = new Identity("", null);

    private PackErasure() {}

    /**
     * Returns the new packs, which are durable. The caller deletes the old ones.
     *
     * @param names as {@link Packs#names} returns them, without the erased objects
     * @param open opens a pack that was written
     */
    public static Packs rewrite(
            Store store, Packs packs, Set<Identity> erased, Map<Long, Identity> names, Function<Snapshot, Pack> open) {
        if (packs.all().stream().allMatch(each -> each.blockDamage() == null)) {
            try {
                return write(store, packs, List.of(), erased, names, open);
            } catch (StoreCorruptException damaged) {
                // Try again below, after searching for all damaged blocks.
            }
        }
        List<Pack> placeholders = new ArrayList<>();
        for (Pack each : packs.all()) {
            List<Integer> damaged = each.findDamagedBlocks();
            if (!damaged.isEmpty()) {
                placeholders.add(open.apply(
                        store.writeSnapshot(0, output -> writePlaceholder(output, packs, each, damaged, erased))));
            }
        }
        return write(store, packs, placeholders, erased, names, open);
    }

    private static Packs write(
            Store store,
            Packs packs,
            List<Pack> placeholders,
            Set<Identity> erased,
            Map<Long, Identity> names,
            Function<Snapshot, Pack> open) {
        Snapshot written = store.writeSnapshot(packs.position(), output -> {
            PackWriter writer = new PackWriter(
                    output,
                    placeholders,
                    packs.all().stream().mapToLong(Pack::entries).sum());
            PackCursor cursor = new PackCursor(packs.all(), placeholders.isEmpty() ? null : range -> {});
            for (PackEntry each = cursor.next(); each != null; each = cursor.next()) {
                if (!erased.contains(each.identity())) {
                    writer.add(each);
                }
            }
            writer.finish(names);
        });
        List<Pack> all = new ArrayList<>(List.of(open.apply(written)));
        all.addAll(placeholders);
        return new Packs(List.copyOf(all), packs.position());
    }

    /**
     * Writes the placeholder for the damaged blocks of a pack. A lost key range is widened if its bound would name an
     * erased object. A tombstone ends each range.
     */
    private static void writePlaceholder(
            SnapshotOutput output, Packs packs, Pack pack, List<Integer> damaged, Set<Identity> erased) {
        PackIndex index = pack.index();
        BitSet lost = new BitSet();
        damaged.forEach(lost::set);
        for (int each : damaged) {
            for (int i = each; i > 0 && erased.contains(index.first(i)); i--) {
                lost.set(i - 1);
            }
            for (int i = each + 1; i < index.blocks() && erased.contains(index.first(i)); i++) {
                lost.set(i);
            }
        }
        PackWriter writer = new PackWriter(output, packs.all(), index.withFilterOnly());
        for (int from = lost.nextSetBit(0); from >= 0; from = lost.nextSetBit(lost.nextClearBit(from))) {
            writer.addLostBlock(erased.contains(index.first(from)) ? LEAST : index.first(from));
            if (lost.nextClearBit(from) < index.blocks()) {
                writer.add(PackEntry.tombstone(index.first(lost.nextClearBit(from))));
            }
        }
        writer.finish(Map.of());
    }
}
