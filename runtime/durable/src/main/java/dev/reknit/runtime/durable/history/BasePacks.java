package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackCursor;
import dev.reknit.runtime.durable.pack.PackEntry;
import dev.reknit.runtime.durable.pack.PackFinder;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up objects in the {@linkplain dev.reknit.runtime.durable packs} that hold the oldest states of a
 * {@link Timeline}. Lookups in ascending order read each block once. Not thread-safe.
 */
final class BasePacks {
    private final Store store;
    private final PackFinder finder;
    private final Packs packs;
    private PackCursor cursor;

    private @Nullable Identity previous;

    BasePacks(Store store, PackFinder finder) {
        this.store = store;
        this.finder = finder;
        this.packs = finder.open();
        this.cursor = new PackCursor(packs.all());
    }

    /** Returns the position up to which the packs replace the journal. */
    long position() {
        return packs.position();
    }

    /** Returns whether the store has packs, or its journal says that it had. */
    boolean isAny() {
        return finder.isAny();
    }

    /** Returns the objects that were in use at the compaction, by their ids in the journal. */
    Map<Long, Identity> names() {
        return packs.names(store);
    }

    /**
     * Returns the entry of an object under its present name, or else a former one; null if there is none.
     *
     * @throws StoreCorruptException if its block is damaged, or a pack is missing that may have a newer entry
     */
    @Nullable
    PackedObject find(ObjectHistory object) {
        List<Flaw> missing = finder.missing();
        if (!missing.isEmpty()) {
            throw new StoreCorruptException(store.toString(), missing.get(0));
        }
        PackedObject found = find(object.identity());
        for (Identity each : object.names()) {
            found = found != null || each.equals(object.identity()) ? found : packs.find(each);
        }
        return found;
    }

    private @Nullable PackedObject find(Identity identity) {
        if (previous == null || Identity.ORDER.compare(identity, previous) < 0) {
            cursor = new PackCursor(packs.all());
        }
        previous = identity;
        PackEntry entry = cursor.find(identity);
        return entry == null ? null : entry.decode();
    }

    /** Returns whether an object has an entry, or its block is damaged. */
    boolean mayHave(Identity identity) {
        try {
            return packs.find(identity) != null;
        } catch (StoreCorruptException reportedWhenNeeded) {
            return true;
        }
    }

    /** Returns an object's id in the journal; 0 if it has no entry, or its block is damaged. */
    long numberOf(Identity identity) {
        try {
            PackedObject packed = packs.find(identity);
            return packed == null ? 0 : packed.number();
        } catch (StoreCorruptException reportedWhenNeeded) {
            return 0;
        }
    }

    /** Returns the objects of intact blocks, lazily and in order. */
    Stream<PackedObject> intact() {
        PackCursor all = new PackCursor(packs.all(), damagedRange -> {});
        return Stream.iterate(all.next(), Objects::nonNull, _ -> all.next())
                .filter(each -> !each.isTombstone())
                .map(each -> Objects.requireNonNull(each.decode()));
    }
}
