package dev.reknit.cli.inspect;

import dev.reknit.cli.location.GivenKeys;
import dev.reknit.cli.location.KeyArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.StoreView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The data of a store that its standby has not received.
 *
 * @param reach the last position that both the store and the standby have
 * @param calls the number of journaled calls, atomic calls and removals after that position
 * @param checkpoints the numbers of the checkpoints that may contain later changes
 */
public record StrandedCalls(long reach, long calls, List<Long> checkpoints) {
    public static StoreView view(String place, KeyArguments arguments) {
        return StoreView.of(new StoreLocation(place).pin(), new GivenKeys(arguments.keys()));
    }

    public static StrandedCalls of(StoreView store, Standby standby, Consumer<LogEvent> shown) {
        long reach = standby.reach(store.files());
        StoreInventory inventory = StoreInventory.of(store);
        LogSelection later = new LogSelection(inventory, _ -> true, PointInTime.of(reach + 1), PointInTime.NEWEST);
        long[] calls = {0};
        store.read(store.first(), new LogReader(inventory, later, event -> {
            if (event instanceof LogEvent.Call call && call.mark() == null
                    || event instanceof LogEvent.Removal
                    || event instanceof LogEvent.Commit commit && commit.method() != null
                    || event instanceof LogEvent.Transaction transaction
                            && transaction.transaction().kind().isKept()) {
                calls[0]++;
            }
            if (!(event instanceof LogEvent.Run)) {
                shown.accept(event);
            }
        }));
        // An acknowledged checkpoint is followed by a journal record after its position, so no checkpoint is stranded
        // unless the journal extends beyond the standby's reach.
        List<Long> checkpoints = store.snapshots().stream()
                .filter(each -> each.position() >= reach && store.durable() > reach)
                .map(Snapshot::number)
                .toList();
        return new StrandedCalls(reach, calls[0], checkpoints);
    }

    public boolean isEmpty() {
        return calls == 0 && checkpoints.isEmpty();
    }

    public Map<String, Object> asMap() {
        return new TreeMap<>(Map.of("type", "stranded", "after", reach, "calls", calls, "checkpoints", checkpoints));
    }

    @Override
    public String toString() {
        return (calls == 1 ? "1 call" : calls + " calls")
                + (checkpoints.isEmpty() ? "" : " and the checkpoints " + checkpoints) + " after position " + reach;
    }
}
