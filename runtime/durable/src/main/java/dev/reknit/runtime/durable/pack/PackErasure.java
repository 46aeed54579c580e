package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Erases objects by rewriting all {@link Pack}s of a store as one pack without them. It fails if any block is damaged:
 * that pack has to stay as it is, so that log shipping retains its intact copy and a repair can find that copy.
 */
public final class PackErasure {
    private PackErasure() {}

    /**
     * Returns the new packs, which are durable. The caller deletes the old ones.
     *
     * @param names the identities by their ids in the journal ({@link Packs#names}), without the erased objects
     * @param open opens a pack that was written
     * @throws StoreCorruptException if a block is damaged; nothing has changed
     */
    public static Packs rewrite(
            Store store, Packs packs, Set<Identity> erased, Map<Long, Identity> names, Function<Snapshot, Pack> open) {
        Snapshot written = store.writeSnapshot(packs.position(), output -> {
            PackWriter writer = new PackWriter(
                    output,
                    /* bases= */ List.of(),
                    packs.all().stream().mapToLong(Pack::entries).sum());
            PackCursor cursor = new PackCursor(packs.all());
            for (PackEntry each = cursor.next(); each != null; each = cursor.next()) {
                if (!erased.contains(each.identity())) {
                    writer.add(each);
                }
            }
            writer.finish(names);
        });
        return new Packs(List.of(open.apply(written)), packs.position());
    }
}
