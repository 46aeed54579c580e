package dev.reknit.cli.inspect;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackCursor;
import dev.reknit.runtime.durable.pack.PackEntry;
import dev.reknit.runtime.durable.pack.PackedObject;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the objects of a store in order, with one block of each pack in memory. Not thread-safe. */
final class ObjectCursor {
    private final StoreInventory inventory;
    private final PackCursor cursor;
    private final NavigableSet<Identity> unpacked;
    private @Nullable Identity nextUnpacked;
    private @Nullable PackEntry nextPacked;
    private boolean hasSkipped;

    /** Creates a cursor that starts at an identity. {@code skipped} receives the key ranges of damaged blocks. */
    ObjectCursor(StoreInventory inventory, NavigableSet<Identity> unpacked, Identity first, Consumer<String> skipped) {
        this.inventory = inventory;
        this.unpacked = unpacked;
        cursor = new PackCursor(inventory.packs().all(), range -> {
                    hasSkipped = true;
                    skipped.accept(range);
                })
                .seek(first);
        nextUnpacked = unpacked.ceiling(first);
        nextPacked = cursor.next();
    }

    /** Returns the next object, or null at the end. */
    @Nullable
    StoredObject next() {
        while (nextUnpacked != null || nextPacked != null) {
            Identity identity = nextUnpacked;
            PackedObject packed = null;
            if (nextPacked != null
                    && (identity == null || Identity.ORDER.compare(nextPacked.identity(), identity) <= 0)) {
                identity = nextPacked.identity();
                packed = inventory.isSuperseded(identity) ? null : nextPacked.decode();
                nextPacked = cursor.next();
            }
            boolean isUnpacked = Objects.requireNonNull(identity).equals(nextUnpacked);
            nextUnpacked = isUnpacked ? unpacked.higher(identity) : nextUnpacked;
            if ((isUnpacked || packed != null) && !(hasSkipped && inventory.isInDamagedBlock(identity))) {
                return inventory.object(identity, packed);
            }
        }
        return null;
    }
}
