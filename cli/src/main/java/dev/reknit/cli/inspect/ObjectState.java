package dev.reknit.cli.inspect;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.state.State;
import dev.reknit.cli.state.StateJson;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.StoredStates;
import dev.reknit.runtime.durable.StoredStates.StoredState;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.store.Store;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of an object that a command shows, and the origin of that state.
 *
 * @param checkpoint the checkpoint file on which the state is based; null if it is based on a pack or the log
 * @param commits the number of commits in the log that follow that file
 * @param pendingCommands the number of acknowledged calls that the state lacks, because only the application can replay
 *     them
 */
public record ObjectState(
        Identity identity,
        State state,
        @Nullable Checkpoint checkpoint,
        long position,
        long commits,
        long pendingCommands) {

    public static StoredStates reader(Store store, PointInTime moment) {
        moment.check(store);
        return new StoredStates(store, moment.end(), moment.position());
    }

    /** Reads a checkpoint without the log. */
    public static ObjectState of(Store store, StoredObject object, Checkpoint checkpoint) {
        StateTree tree = object.read(store, checkpoint);
        State state = new State(tree, tree.node(checkpoint.header().root()));
        return new ObjectState(object.identity(), state, checkpoint, checkpoint.position(), 0, 0);
    }

    /** Reads the acknowledged state at a moment. */
    public static ObjectState at(Store store, StoreInventory inventory, StoredObject object, PointInTime moment) {
        List<StoredState> read = new ArrayList<>();
        moment.check(store);
        new StoredStates(store, moment.end(), moment.position(), object.identity())
                .read(List.of(object.identity()), read::add);
        StoredState stored = read.get(0);
        if (stored.tree() != null) {
            return of(stored, inventory);
        }
        Checkpoint first =
                object.checkpoints().isEmpty() ? null : object.checkpoints().get(0);
        if (first == null || moment.isAtOrAfter(first.snapshot())) {
            throw new CannotException(absence(stored, moment));
        }
        throw new CannotException(object + " has no checkpoint at or before " + moment + "; the first is of "
                + first.written() + ", at position " + first.position() + ".");
    }

    public static ObjectState of(StoredState stored, StoreInventory inventory) {
        StateTree tree = Objects.requireNonNull(stored.tree());
        return new ObjectState(
                stored.identity(),
                new State(tree, tree.node(stored.root())),
                inventory.checkpoint(stored.checkpoint()),
                stored.position(),
                stored.commits(),
                stored.pendingCommands());
    }

    /** Returns a message that explains why an object has no state at the given moment. */
    public static String absence(StoredState stored, PointInTime moment) {
        String object = Texts.object(stored.identity());
        boolean newest = moment.equals(PointInTime.NEWEST);
        if (!stored.isRetained()) {
            return "The state of " + object
                    + (newest
                            ? " needs a checkpoint that is missing; see reknit verify."
                            : " at " + moment + " is not retained.");
        }
        return object + " has no saved state" + (newest ? "" : " at " + moment)
                + (stored.pendingCommands() == 0
                        ? "."
                        : ", but " + commands(stored.pendingCommands()) + "; see reknit log.");
    }

    /** Returns the sentence that reports the pending commands. */
    public String pending() {
        return Texts.object(identity) + ": the state at position " + position + " lacks " + commands(pendingCommands)
                + ".";
    }

    private static String commands(long count) {
        return count + (count == 1 ? " pending command" : " pending commands")
                + ", which only the application can replay";
    }

    /** Returns the checkpoint that has exactly this state; null if there is none. */
    @Nullable
    public Checkpoint exactCheckpoint() {
        return commits == 0 ? checkpoint : null;
    }

    public String heading() {
        String file = checkpoint == null ? "" : "checkpoint " + checkpoint.number() + " of " + checkpoint.written();
        String log = commits == 0
                ? ""
                : (checkpoint == null ? "" : " and ") + commits + (commits == 1 ? " commit" : " commits");
        return Texts.object(identity) + ", " + (checkpoint == null && commits == 0 ? "packed" : file + log)
                + ", position " + position;
    }

    public Map<String, @Nullable Object> asMap() {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("name", identity.name());
        map.put("key", identity.key());
        map.put("checkpoint", checkpoint == null ? null : checkpoint.asMap());
        map.put("position", position);
        map.put("pendingCommands", pendingCommands);
        map.put("state", StateJson.of(state));
        return map;
    }
}
