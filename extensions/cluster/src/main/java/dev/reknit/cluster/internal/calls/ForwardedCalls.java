package dev.reknit.cluster.internal.calls;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Wire;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The calls that other members have sent to this leader. The leader delays its answer while it proposes their outcomes,
 * so that the answer carries the results. An answer without a result leaves the proposal to the caller's member.
 * Thread-safe.
 */
final class ForwardedCalls {
    /** How often the leader checks that its instance is still working on a call. */
    private static final long CHECK_MILLIS = 20;

    private final Map<Id, Forwarded> waiting = new ConcurrentHashMap<>();

    private record Id(UUID process, long number) {
        static Id of(Command.Call call) {
            return new Id(call.process(), call.number());
        }
    }

    /** A call whose sender waits for the answer. */
    final class Forwarded {
        private final Id id;
        private final CompletableFuture<byte[]> result = new CompletableFuture<>();

        /** False for a duplicate, for a call that was rejected, and if the object has no instance here. */
        private volatile boolean accepted;

        private Forwarded(Id id) {
            this.id = id;
        }

        /**
         * Returns the encoded result of a call that this member has applied. It is empty if this member stops working on
         * the call's object before the decision, or after a time limit.
         */
        CompletableFuture<byte[]> result(BooleanSupplier isWorking, Duration limit) {
            check(isWorking, System.nanoTime() + limit.toNanos());
            return result;
        }

        private void check(BooleanSupplier isWorking, long deadline) {
            if (result.isDone() || !accepted || !isWorking.getAsBoolean() || deadline - System.nanoTime() <= 0) {
                end(Wire.NOTHING);
            } else {
                var _ = result.copy()
                        .completeOnTimeout(Wire.NOTHING, CHECK_MILLIS, TimeUnit.MILLISECONDS)
                        .thenRun(() -> check(isWorking, deadline));
            }
        }

        void end(byte[] encoded) {
            waiting.remove(id, this);
            result.complete(encoded);
        }
    }

    /** Registers a call before it is appended. */
    Forwarded begin(Command.Call call) {
        Forwarded begun = new Forwarded(Id.of(call));
        Forwarded earlier = waiting.put(begun.id, begun);
        if (earlier != null) {
            earlier.end(Wire.NOTHING);
        }
        return begun;
    }

    /** Returns whether a sender waits for this member to propose the outcome of a call. */
    boolean accept(Command.Call call) {
        Forwarded known = waiting.isEmpty() ? null : waiting.get(Id.of(call));
        if (known != null) {
            known.accepted = true;
        }
        return known != null;
    }

    /** Answers the sender of a call, if there is one. */
    void end(Command.Call call, byte[] result) {
        Forwarded known = waiting.isEmpty() ? null : waiting.get(Id.of(call));
        if (known != null) {
            known.end(result);
        }
    }
}
