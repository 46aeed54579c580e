package dev.reknit.runtime.durable.pack;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The entry of one object in a {@link Pack}: an encoded {@link PackedObject}, or a <i>tombstone</i>, which says that
 * the object was removed and hides its entries in older packs.
 */
public record PackEntry(Identity identity, boolean mayHaveMessages, ByteBuffer classes, ByteBuffer body) {
    static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    public static PackEntry tombstone(Identity identity) {
        return new PackEntry(identity, false, EMPTY, EMPTY);
    }

    public boolean isTombstone() {
        return !body.hasRemaining();
    }

    /** Returns the decoded object; null for a tombstone. */
    public @Nullable PackedObject decode() {
        return isTombstone() ? null : PackedObject.decode(this);
    }

    /**
     * Returns whether this entry only adds records to the object's entry in an older pack. Compaction writes such an
     * entry when the older one is in a damaged block, so that nothing is lost if a repair brings that block back.
     */
    public boolean isContinuation() {
        if (isTombstone()) {
            return false;
        }
        ByteBuffer from = body.duplicate();
        PackBytes.number(from); // Skips the object's id, to read PackedObject.floor.
        return PackBytes.number(from) == PackedObject.CONTINUES;
    }

    /**
     * Returns the effective entry, given the object's entry in the next older pack that has one; {@code older} is null
     * if no older pack has one.
     */
    public PackEntry over(@Nullable PackEntry older) {
        return isContinuation()
                ? PackedObject.decode(this)
                        .after(older == null ? null : older.decode())
                        .encode()
                : this;
    }
}
