package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.durable.Identity;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An encoded {@link PackedObject}, or a tombstone that hides the entries of older packs. */
public record PackEntry(Identity identity, boolean mayHaveMessages, ByteBuffer classes, ByteBuffer body) {
    static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    public static PackEntry tombstone(Identity identity) {
        return new PackEntry(identity, false, EMPTY, EMPTY);
    }

    public boolean isTombstone() {
        return !body.hasRemaining();
    }

    /** Returns null for a tombstone. */
    public @Nullable PackedObject decode() {
        return isTombstone() ? null : PackedObject.decode(this);
    }
}
