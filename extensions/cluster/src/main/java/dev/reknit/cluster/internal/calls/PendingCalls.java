package dev.reknit.cluster.internal.calls;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Command.Call;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.state.ObjectState;
import dev.reknit.cluster.internal.state.StateListener;
import dev.reknit.runtime.journal.commands.OrderedCalls;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.SharedStore.Member;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The calls that wait on this member for their outcome: its own, and those forwarded to it. Thread-safe. */
public final class PendingCalls implements StateListener {
    private static final int CLEANUP_EVERY = 1_000;
    private static final long FORGOTTEN_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Monitor monitor;
    private final UUID process = UUID.randomUUID();
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, Pending> waiting = new ConcurrentHashMap<>();
    private final ForwardedCalls forwarded = new ForwardedCalls();
    private volatile Consumer<Command.Decide> proposals = _ -> {};
    private volatile boolean hasProposed;
    private volatile boolean stopping;

    /**
     * A call that was sent, or is about to be sent.
     *
     * @param number identifies the call within this process, and stays the same when the call is resent
     * @param made completes when this process has the outcome of the call
     * @param since the {@link System#nanoTime} at which the call began
     * @param isSent whether an earlier attempt has sent the call
     * @param proposesHere whether this member proposes the outcome: it leads, or the leader has not done so
     */
    record Pending(long number, CompletableFuture<Made> made, long since, boolean isSent, AtomicBoolean proposesHere) {
        Pending again() {
            return new Pending(number, made, since, true, proposesHere);
        }
    }

    /**
     * The outcome of a call. The caller's thread retains it, so it must not keep the object alive through a result that
     * is part of the object's state.
     *
     * @param outcome contains the result only if the result is a plain value
     * @param copy a copy of the result, taken before the next call could change it; null if no copy is needed, or if
     *     the result cannot be saved
     * @param unsaved holds a result that cannot be saved
     */
    record Made(
            Outcome outcome,
            byte @Nullable [] copy,
            @Nullable Unsaved unsaved) {
        private static final Outcome RETURNED = new Outcome(null, null);

        static Made of(Outcome outcome, @Nullable Replica replica) {
            Object result = outcome.result();
            if (replica == null || result == null || OrderedCalls.isValue(result)) {
                return new Made(outcome, null, null);
            }
            byte[] copy = replica.encode(result);
            return new Made(RETURNED, copy, copy == null ? new Unsaved(result) : null);
        }

        static Made encoded(byte[] result) {
            return new Made(RETURNED, result, null);
        }

        @Nullable
        Object get(Replica replica) throws Throwable {
            if (outcome.failure() != null) {
                throw outcome.failure();
            } else if (unsaved != null) {
                return unsaved.take();
            }
            return copy == null ? outcome.result() : replica.decode(copy);
        }
    }

    /** A result that cannot be copied. It is held weakly once an attempt has taken it. */
    static final class Unsaved {
        private final WeakReference<Object> result;

        @SuppressWarnings("UnusedVariable") // The field keeps the result reachable.
        private volatile @Nullable Object untaken;

        private Unsaved(Object result) {
            this.result = new WeakReference<>(result);
            this.untaken = result;
        }

        private Object take() {
            Object taken = result.get();
            untaken = null;
            if (taken == null) {
                throw new OutcomeUnknownException(
                        "Replicated", "The call is committed, but its result went to an attempt that timed out", null);
            }
            return taken;
        }
    }

    public PendingCalls(Monitor monitor) {
        this.monitor = monitor;
    }

    /** Returns the id that distinguishes the calls of this process from those of others. */
    UUID process() {
        return process;
    }

    /** Registers a call under the next number. */
    Pending begin() {
        Pending begun = new Pending(
                numbers.incrementAndGet(), new CompletableFuture<>(), System.nanoTime(), false, new AtomicBoolean());
        waiting.put(begun.number, begun);
        if (begun.number % CLEANUP_EVERY == 0) {
            waiting.values().removeIf(each -> begun.since - each.since > FORGOTTEN_NANOS);
        }
        return begun;
    }

    /** Makes this member responsible for the outcome of one of its calls. */
    void proposeHere(long number) {
        Pending known = waiting.get(number);
        if (known != null) {
            known.proposesHere.set(true);
        }
    }

    /** Registers a call that this leader is about to append. Returns null if the call is its own. */
    ForwardedCalls.@Nullable Forwarded arrived(Call call) {
        if (isOwn(call)) {
            proposeHere(call.number());
            return null;
        }
        return forwarded.begin(call);
    }

    /** Leaves all further proposals to the callers' members, because this member is about to stop. */
    public void stopProposingForOthers() {
        stopping = true;
    }

    /** Returns whether this member may be the only one that can compute some outcomes. */
    public boolean mayHaveDecided() {
        return hasProposed || numbers.get() > 0;
    }

    /**
     * Forgets a call whose outcome is known. A call with an unknown outcome stays registered, since a later attempt may
     * ask for its outcome.
     */
    void end(Pending call) {
        waiting.remove(call.number);
    }

    @Override
    public boolean made(Call call, Outcome outcome, @Nullable Replica replica) {
        Pending known = own(call);
        return known != null && known.made.complete(Made.of(outcome, replica));
    }

    @Override
    public void decided(Call call, byte[] result) {
        Pending known = own(call);
        boolean _ = known != null && result.length > 0 && known.made.complete(Made.encoded(result));
        forwarded.end(call, result);
    }

    @Override
    public boolean isOwn(Call call) {
        return call.process().equals(process);
    }

    @Override
    public boolean mustPropose(Call call) {
        Pending known = own(call);
        return known != null && known.proposesHere.get();
    }

    @Override
    public boolean acceptForwarded(Call call) {
        return forwarded.accept(call);
    }

    @Override
    public boolean proposesForOthers() {
        return !stopping;
    }

    @Override
    public void declined(Call call) {
        forwarded.end(call, Wire.NOTHING);
    }

    /** Sets the function that appends this member's proposals to the log. */
    public void proposeBy(Consumer<Command.Decide> append) {
        proposals = append;
    }

    @Override
    public void propose(Command.Decide proposal) {
        hasProposed = true;
        proposals.accept(proposal);
    }

    private @Nullable Pending own(Call call) {
        return isOwn(call) ? waiting.get(call.number()) : null;
    }

    @Override
    public void overruled(Member object) {
        monitor.reportProblem(ClusterCode.CLUSTER_OUTCOME_DIFFERS.with(object.name()));
    }

    @Override
    public void stopped(ObjectState.Stuck stuck) {
        monitor.stuck(stuck);
    }

    @Override
    public void unsaved(Member object, RuntimeException why) {
        monitor.reportProblem(ClusterCode.CLUSTER_OBJECT_NOT_SAVED.with(Messages.text(object), why));
    }

    @Override
    public void skipped(Member object, long index) {
        monitor.skipped(object, index);
    }
}
