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

    /** A waiting caller. {@code threw} is null until the log records whether the call threw. */
    private record Caller(
            Command.Call call,
            BiConsumer<Replica, @Nullable Outcome> done,
            @Nullable Boolean threw) {}

    void add(long place, Command.Call call, BiConsumer<Replica, @Nullable Outcome> done) {
        byPlace.put(place, new Caller(call, done, null));
    }

    /** Returns the call at a place, or null if no such call is waiting. */
    Command.@Nullable Call call(long place) {
        Caller caller = byPlace.get(place);
        return caller == null ? null : caller.call;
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
    void decided(Command.Decide decision, StateListener listener) {
        for (Command.Decide.Result each : decision.results()) {
            Caller caller = byPlace.remove(each.place());
            if (caller != null && each.encoded().length > 0) {
                listener.decided(caller.call, each.encoded());
            } else if (caller != null) {
                byPlace.put(each.place(), new Caller(caller.call, caller.done, each.threw()));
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
