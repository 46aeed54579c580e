package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.Snapshot;

/**
 * A checkpoint of one object that is in the store.
 *
 * @param owner the object's current identity, which differs from the header's if the checkpoint was written under a
 *     former name
 */
public record StoredCheckpoint(Snapshot snapshot, CheckpointHeader header, Identity owner) {
    public StoredCheckpoint(Snapshot snapshot, CheckpointHeader header) {
        this(snapshot, header, header.identity());
    }

    StoredCheckpoint ownedBy(Identity other) {
        return new StoredCheckpoint(snapshot, header, other);
    }

    public boolean isUnderFormerName() {
        return !owner.equals(header.identity());
    }

    public long number() {
        return snapshot.number();
    }

    public long position() {
        return snapshot.position();
    }
}
