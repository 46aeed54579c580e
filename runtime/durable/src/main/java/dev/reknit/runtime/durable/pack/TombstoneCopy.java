package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A second copy of the tombstones in a store's {@link Pack}s, which are the entries of removed objects. If a pack is
 * lost, a repair falls back on the older packs, and this copy keeps the removed objects in those packs from
 * reappearing.
 *
 * <p>The copy is a pack that contains only tombstones, builds on the newest pack, and has the same position. So a
 * reader that mistakes the copy for the newest pack finds the same objects.
 */
public final class TombstoneCopy {
    private TombstoneCopy() {}

    /**
     * Writes a durable copy of the packs' tombstones, and returns the packs together with that copy. Writes no copy if
     * no tombstone hides an older entry.
     *
     * @param previous the tombstone copy from before the newest pack was written, or null
     */
    public static Packs add(
            Store store, DirectAccess access, Packs packs, @Nullable Snapshot previous, Map<Long, Identity> names) {
        List<Pack> bases = packs.all().subList(1, packs.all().size());
        if (bases.isEmpty()) {
            return packs;
        }
        List<Pack> sources = new ArrayList<>(List.of(packs.all().get(0)));
        try {
            if (previous != null) {
                sources.add(new Pack(access, previous));
            }
        } catch (StoreCorruptException damaged) {
            // Skip the damaged copy. The packs themselves still contain the tombstones that it held.
        }
        long count = tombstones(sources, bases).count();
        if (count == 0) {
            return packs;
        }
        Snapshot written = store.writeSnapshot(packs.position(), output -> {
            PackWriter writer = new PackWriter(output, packs.all(), count);
            tombstones(sources, bases).forEachOrdered(writer::add);
            writer.finish(names);
        });
        return new Packs(packs.all(), packs.position(), written);
    }

    private static Stream<PackEntry> tombstones(List<Pack> sources, List<Pack> bases) {
        PackCursor cursor = new PackCursor(sources, damagedRange -> {});
        return Stream.iterate(cursor.next(), Objects::nonNull, _ -> cursor.next())
                .filter(each -> each.isTombstone()
                        && bases.stream().anyMatch(base -> base.index().mayHave(each.identity())));
    }
}
