package dev.reknit.cluster.internal.objects;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.state.Decisions;
import dev.reknit.cluster.internal.state.ObjectState;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.cluster.internal.state.Trials;
import dev.reknit.runtime.durable.ReplicaStandIns;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import dev.reknit.runtime.store.SharedStore.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Folds calls into the states of their objects, so that heap and snapshots do not grow with history. For a passive
 * object whose state is not in the log, a temporary instance (a stand-in) executes the calls. If the object's class
 * allows no stand-in, or the stand-in computes a different outcome, the state is copied from a member that has executed
 * the calls. Neither the execution nor the copy holds the monitor of the state. Thread-safe.
 */
public final class Compaction {
    private final ReplicatedState state;
    private final StateTransfers transfers;
    private final ReplicaStandIns standIns;
    private final boolean usesStandIns;

    /**
     * The deadline until which this member waits for other members that are still starting. After the deadline, it
     * replays the calls from a snapshot itself.
     */
    private final long waitUntilNanos;

    public Compaction(
            ClusterSettings settings, ReplicatedState state, StateTransfers transfers, ReplicaStandIns standIns) {
        this.state = state;
        this.transfers = transfers;
        this.standIns = standIns;
        this.usesStandIns = settings.standIns();
        this.waitUntilNanos = System.nanoTime() + settings.timeout().toNanos();
        state.beforeSnapshot(this::compactLastCalls);
    }

    /** Compacts the objects for which that is cheap. */
    void compactSmall() {
        compact(ObjectState::isCheapToSave, System.nanoTime() - waitUntilNanos < 0);
    }

    public void compactAll() {
        compact(_ -> true, false);
    }

    void compactPassive() {
        compact(ObjectState::isPassive, false);
    }

    /** Folds the calls of a passive object into its state, as far as a stand-in can execute them. */
    public void compact(ObjectState object) {
        if (state.test(object, ObjectState::needsCompaction)) {
            var _ = stateOf(state.view(object));
        }
    }

    private void compact(Predicate<ObjectState> which, boolean waitsForMembers) {
        confirm(state.changed(ObjectState::isUnconfirmed), waitsForMembers);
        state.changed(which.and(each -> each.hasCalls() && !each.isPassive()))
                .forEach(each -> state.with(each, ObjectState::save));
        List<ObjectState> left = new ArrayList<>();
        for (ObjectState each : state.changed(which.and(ObjectState::needsCompaction))) {
            ObjectState.View view = state.view(each);
            if (stateOf(view) == null) {
                left.add(each);
            }
        }
        boolean _ = transfers.copy(left, transfers.others(), ObjectState::needsCompaction);
    }

    /**
     * Confirms objects by copying their states from other members, which is preferred to replaying the calls that a
     * snapshot has retained.
     */
    void confirm(List<ObjectState> objects, boolean waitsForMembers) {
        if (transfers.copy(objects, transfers.others(), ObjectState::isUnconfirmed) || !waitsForMembers) {
            objects.forEach(each -> each.unconfirmed(false));
        }
    }

    /**
     * Compacts the objects that need it, on the thread that applies the log. This method loads no class, since a class
     * initializer may be waiting for that thread.
     */
    private void compactLastCalls() {
        for (ObjectState each : state.changed(ObjectState::needsCompaction)) {
            var _ = replay(state.view(each));
        }
    }

    /** Returns the state after all calls of a view; null if this member cannot compute it. */
    byte @Nullable [] stateOf(ObjectState.View view) {
        if (usesStandIns && !view.saved().later().isEmpty()) {
            standIns.findClass(view.of().object(), view.saved().state());
        }
        return replay(view);
    }

    private byte @Nullable [] replay(ObjectState.View view) {
        ObjectState object = view.of();
        if (view.saved().later().isEmpty()) {
            return view.saved().state();
        } else if (!standIns.supports(object.object())
                || object.isUnconfirmed()
                || !state.test(object, each -> each.isPassive() && !each.hasStandInFailed())) {
            return null;
        }
        Saved result = execute(view);
        state.with(object, each -> each.compacted(view, result));
        return result == null || result.index() < view.lastIndex() ? null : result.state();
    }

    /**
     * Executes the calls that predate recorded outcomes. If there are no such calls, executes the calls that have
     * recorded outcomes.
     */
    private @Nullable Saved execute(ObjectState.View view) {
        Member object = view.of().object();
        Saved all = view.saved();
        long recordedFrom = view.recorded().isEmpty()
                ? Decisions.NONE
                : view.recorded().get(0).first();
        List<TimedCall> unrecorded = all.later().stream()
                .takeWhile(each -> each.index() < recordedFrom)
                .toList();
        return unrecorded.isEmpty()
                ? standIns.with(object, standIn -> Trials.reproduce(standIn, all, view.recorded()))
                : standIns.replay(object, new Saved(all.state(), all.index(), unrecorded));
    }
}
