package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one object whose outcomes have not been delivered to their callers yet. Only calls that arrived while
 * the object had an instance are tracked. Guarded by the monitor of the {@link ReplicatedState}.
 */
final class Callers {
    private final NavigableMap<Long, Caller> byPlace = new TreeMap<>();
    private final StateListener listener;

    /** A waiting caller. {@code threw} is null until the log records whether the call threw. */
    private record Caller(
            Command.Call call,
            boolean forwarded,
            BiConsumer<Replica, @Nullable Outcome> done,
            @Nullable Boolean threw) {}

    Callers(StateListener listener) {
        this.listener = listener;
    }

    void add(long place, Command.Call call, BiConsumer<Replica, @Nullable Outcome> done) {
        byPlace.put(place, new Caller(call, listener.acceptForwarded(call), done, null));
    }

    /** As {@link StateListener#mustPropose}, for the call at a place. */
    boolean mustPropose(long place) {
        Caller caller = byPlace.get(place);
        return caller != null && listener.mustPropose(caller.call);
    }

    /** Returns whether another member has asked this one to propose the outcome of the call at a place. */
    boolean isForwarded(long place) {
        Caller caller = byPlace.get(place);
        return caller != null && caller.forwarded && listener.proposesForOthers();
    }

    boolean isOwn(long place) {
        Caller caller = byPlace.get(place);
        return caller != null && listener.isOwn(caller.call);
    }

    /** Stops the members that have forwarded calls from waiting for this member's proposal. */
    void declineForwarded() {
        for (Caller each : byPlace.values()) {
            if (each.forwarded) {
                listener.declined(each.call);
            }
        }
    }

    /** Delivers the outcome that the instance computed to the caller, unless that outcome contradicts the log. */
    void executed(long place, Replica replica, Outcome outcome) {
        Caller caller = byPlace.remove(place);
        if (caller != null && (caller.threw == null || caller.threw == (outcome.failure() != null))) {
            caller.done.accept(replica, outcome);
        }
    }

    /**
     * Passes the results of a decision to the callers. Exceptions are not stored in the log, so the caller of a failed
     * call gets the exception that the local instance throws.
     */
    void decided(Command.Decide decision) {
        for (Command.Decide.Result each : decision.results()) {
            Caller caller = byPlace.remove(each.place());
            if (caller == null) {
                continue;
            }
            listener.decided(caller.call, each.encoded());
            if (each.encoded().length == 0) {
                byPlace.put(each.place(), new Caller(caller.call, false, caller.done, each.threw()));
            }
        }
    }

    /** Notifies all callers that the instance will not execute their calls. */
    void abandon(Replica replica) {
        while (!byPlace.isEmpty()) {
            byPlace.pollFirstEntry().getValue().done.accept(replica, null);
        }
    }

    void dropUpTo(long place) {
        if (!byPlace.isEmpty()) {
            byPlace.headMap(place, true).clear();
        }
    }
}
