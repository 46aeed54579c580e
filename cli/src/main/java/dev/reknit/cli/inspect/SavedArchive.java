package dev.reknit.cli.inspect;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.state.State;
import dev.reknit.runtime.durable.StoredStates;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.workflow.internal.ArchiveReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Reads the cells that hold the archived runs of an unshared store. */
final class SavedArchive extends ArchiveReader {
    private final StoreInventory inventory;
    private final StoredStates states;

    SavedArchive(StoreInventory inventory, StoredStates states) {
        this.inventory = inventory;
        this.states = states;
    }

    @Override
    protected List<String> keys(String after, int limit) {
        List<String> keys = inventory
                .after(new Identity(CELLS, after))
                .takeWhile(each -> each.identity().name().equals(CELLS))
                .limit(limit)
                .map(each -> Objects.requireNonNull(each.identity().key()))
                .toList();
        String damage = inventory.damage();
        if (damage != null) {
            throw new CannotException(damage);
        }
        return keys;
    }

    @Override
    protected Stream<String> values(List<String> keys) {
        List<String> values = new ArrayList<>();
        states.read(keys.stream().map(each -> new Identity(CELLS, each)).toList(), stored -> {
            if (!stored.isRetained()) {
                throw new CannotException(ObjectState.absence(stored, PointInTime.NEWEST));
            }
            State state = stored.tree() == null
                    ? null
                    : ObjectState.of(stored, inventory).state();
            values.add(state == null ? "" : new SavedRuns.Fields(state, state.root()).text("value"));
        });
        return values.stream();
    }
}
