package dev.reknit.cli.inspect;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.ReplicaCheckpoints;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.store.Store;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored data of one object.
 *
 * @param key null if it has none
 * @param checkpoints oldest first
 * @param logged its records in the journal; null for none
 * @param packed its entry in a pack; null for none
 */
public record StoredObject(
        String name,
        @Nullable String key,
        List<Checkpoint> checkpoints,
        @Nullable LoggedObject logged,
        @Nullable PackedObject packed) {
    public Identity identity() {
        return new Identity(name, key);
    }

    /** Returns the checkpoint with a number. */
    public Checkpoint checkpoint(long number) {
        return checkpoints.stream()
                .filter(each -> each.number() == number)
                .findFirst()
                .orElseThrow(() -> new CannotException(this + " has no checkpoint " + number + "; it has: "
                        + String.join(
                                ", ",
                                checkpoints.stream()
                                        .map(each -> "" + each.number())
                                        .toList()) + "."));
    }

    /** Reads a checkpoint, and those that it builds on. */
    StateTree read(Store store, Checkpoint checkpoint) {
        StateTree tree = new StateTree();
        for (Checkpoint each : chain(checkpoint)) {
            store.readSnapshot(each.snapshot(), (number, type, data) -> {
                if (number > 1 && type != ReplicaCheckpoints.CALL) {
                    tree.record(type, LogReader.bytes(data));
                }
            });
        }
        return tree;
    }

    /**
     * Returns the checkpoints that are needed to read a checkpoint: its full base, the increments in between, and the
     * checkpoint itself.
     */
    List<Checkpoint> chain(Checkpoint last) {
        List<Checkpoint> chain = new ArrayList<>(List.of(last));
        for (Checkpoint each = last; each.header().base() != 0; ) {
            each = checkpoint(each.header().base());
            chain.add(0, each);
        }
        return chain;
    }

    @Override
    public String toString() {
        return Texts.object(identity());
    }
}
