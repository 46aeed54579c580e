package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.RecordedOutcome;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The replicated part of an {@link ObjectState}: an encoded state, the calls since then, and their recorded outcomes.
 * Guarded by the monitor of the {@link ReplicatedState}.
 */
final class CallHistory {
    final ArrayList<TimedCall> later;
    final Decisions decisions = new Decisions();
    byte[] saved;

    /** The place of the last call in {@link #saved}. */
    long savedIndex;

    CallHistory(Saved from) {
        saved = from.state();
        savedIndex = from.index();
        later = new ArrayList<>(from.later());
    }

    /** Replaces the state with one that includes the calls up to a place, and returns how many calls were dropped. */
    int fold(byte[] state, long index) {
        // Keep the old array if it is equal: hashes are cached by array identity.
        saved = Arrays.equals(saved, state) ? saved : state;
        savedIndex = index;
        int folded = countUpTo(index);
        later.subList(0, folded).clear();
        later.trimToSize();
        decisions.forgetUpTo(index);
        return folded;
    }

    long placeAt(int position) {
        return position < later.size() ? later.get(position).index() : Decisions.NONE;
    }

    /** Returns how many of the later calls are at or before a place. */
    int countUpTo(long place) {
        int low = 0;
        for (int high = later.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (placeAt(middle) <= place) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    long lastIndex() {
        return later.isEmpty() ? savedIndex : placeAt(later.size() - 1);
    }

    long lastDecided() {
        int decided = countUpTo(decisions.undecidedFrom() - 1);
        return decided == 0 ? savedIndex : placeAt(decided - 1);
    }

    boolean isSkippable(long index) {
        int count = countUpTo(index);
        return count > 0 && placeAt(count - 1) == index && decisions.stateIncluding(index) == null;
    }

    /** Returns the encoded state without the calls since then. */
    Saved state() {
        return new Saved(saved, savedIndex, List.of());
    }

    /** Returns the state with the decided calls. */
    Saved decided() {
        return new Saved(saved, savedIndex, List.copyOf(later.subList(0, countUpTo(decisions.undecidedFrom() - 1))));
    }

    /** Returns the newest known state, which may be that of a recorded outcome, with all later calls. */
    Saved newest() {
        Saved base = decisions.recorded().stream()
                .filter(RecordedOutcome::hasState)
                .map(each -> new Saved(each.state(), each.last(), List.of()))
                .reduce(state(), (earlier, each) -> each);
        int included = base.index() == savedIndex ? 0 : countUpTo(base.index());
        return new Saved(base.state(), base.index(), List.copyOf(later.subList(included, later.size())));
    }
}
