package dev.reknit.cluster.internal.calls;

import dev.reknit.NoQuorumException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Answer;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Committed;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.raft.RatisSettings;
import dev.reknit.cluster.internal.rpc.Connections;
import dev.reknit.cluster.internal.rpc.Futures;
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.CallMemory;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends a call to the leader until the call is committed. Every attempt uses the same call number, so the call is
 * applied only once. The result comes with the leader's answer, or from the outcome that this member applies,
 * whichever is first. Thread-safe.
 */
public final class Calls {
    /** How often a waiting caller checks whether the leader has changed. A shorter interval slows a busy member. */
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How often a caller without a leader checks for one. */
    private static final long LEADER_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ClusterSettings settings;
    private final Node node;
    private final Connections connections;
    private final PendingCalls pending;
    private final Reads reads;
    private final Monitor monitor;
    private final ClockExchange clock;
    private final Batches batches = new Batches(this::ask, System::nanoTime);

    /** Whether this cluster is the application's lock store, so that calls carry fencing tokens. */
    private volatile boolean fenced;

    /** Waits for the decision of a call. */
    @FunctionalInterface
    public interface OutcomeWaits {
        /**
         * Waits for the outcome of a call that this member has applied, or until it is certain that none will arrive.
         */
        void awaitOutcome(Member object, CompletableFuture<?> outcome, String method);
    }

    public Calls(
            ClusterSettings settings,
            Node node,
            Connections connections,
            PendingCalls pending,
            Reads reads,
            Monitor monitor,
            ClockExchange clock) {
        this.settings = settings;
        this.node = node;
        this.connections = connections;
        this.pending = pending;
        this.reads = reads;
        this.monitor = monitor;
        this.clock = clock;
    }

    public void answer(PeerService service, ReplicatedState state) {
        service.on(Request.UNMADE, from -> {
            long index = from.readLong();
            reads.awaitNewest("skip");
            if (index < 1 || state.changed(each -> each.hasUnapplied(index)).isEmpty()) {
                throw RequestException.rejected(
                        "it is not stopped by that entry. If it has applied the call, deploy its version on the others");
            }
            return Wire.NOTHING;
        });
    }

    /** Waits until the cluster has formed, and this member has applied all acknowledged entries. */
    public void awaitFormed(ReplicatedState state, String method) {
        if (!reads.await(() -> state.isFormed(settings))) {
            throw reads.noMajority(method);
        }
        reads.awaitNewest(method);
    }

    void fence(boolean on) {
        fenced = on;
    }

    /** As {@link dev.reknit.runtime.store.ReplicatedStore#call}. */
    @Nullable
    public Object make(Replica replica, byte[] call, String method, CallMemory memory, OutcomeWaits outcomes)
            throws Throwable {
        String lost = Lease.lost();
        if (lost != null && memory.content() == null) {
            throw Messages.lockLost(replica.member(), lost);
        }
        PendingCalls.Pending sent =
                memory.content() instanceof PendingCalls.Pending before ? before.again() : pending.begin();
        memory.leave(sent);
        PendingCalls.Made made;
        try {
            made = made(replica, call, method, sent, outcomes);
        } catch (OutcomeUnknownException unknown) {
            memory.threw(unknown);
            throw unknown;
        } catch (RuntimeException notMade) {
            made = PendingCalls.Made.of(new ReplicatedStore.Outcome(null, notMade), null);
        }
        pending.end(sent);
        if (made.outcome().failure() != null) {
            // Keep a successful call in the call memory, because a timeout may still replace its result and cause
            // another attempt.
            memory.clear();
        }
        try {
            return made.get(replica);
        } catch (StateReadException newer) {
            throw made.copy() == null
                    ? newer
                    : new OutcomeUnknownException(
                            method + " is committed, but this version of the application cannot read its result: "
                                    + newer.getMessage() + ". Update it",
                            newer);
        }
    }

    private PendingCalls.Made made(
            Replica replica, byte[] call, String method, PendingCalls.Pending sent, OutcomeWaits outcomes) {
        CompletableFuture<PendingCalls.Made> here = sent.made();
        long[] tokens = fenced ? Lease.tokens() : Command.Call.NO_TOKENS;
        Command command =
                new Command.Call(tokens, pending.process(), sent.number(), clock.millis(), replica.member(), call);
        Answer answer = null;
        try {
            answer = send(command, here, method, sent.isSent());
        } finally {
            if (answer == null ? !here.isDone() : answer.result().length == 0) {
                pending.proposeHere(sent.number());
            }
        }
        if (answer != null && !here.isDone()) {
            reads.wrote(answer.index());
            if (answer.result().length > 0) {
                here.complete(PendingCalls.Made.encoded(answer.result()));
            } else if (reads.has(answer.index()) && !here.isDone()) {
                outcomes.awaitOutcome(replica.member(), here, method);
            }
            if (!here.isDone()) {
                throw new OutcomeUnknownException(
                        method + " is committed, but member " + settings.self() + " does not have its result: "
                                + (Thread.currentThread().isInterrupted()
                                        ? "the thread was interrupted"
                                        : "it lags far behind, its copy of the object was replaced meanwhile, or the call"
                                                + " threw on a member with other code or settings, or was decided by one whose argument classes have other fields")
                                + ". Read the object before you call again",
                        null);
            }
        }
        return here.join();
    }

    /** Appends an idempotent command, and returns the index of its entry. */
    public long append(Command command, String method) {
        return Objects.requireNonNull(send(command, new CompletableFuture<>(), method, false))
                .index();
    }

    /** Removes objects exactly once, and waits until this member has applied the removal. */
    public void remove(List<Member> objects, boolean erase, String operation) {
        PendingCalls.Pending numbered = pending.begin();
        pending.end(numbered);
        try {
            if (!reads.has(
                    append(new Command.Remove(pending.process(), numbered.number(), erase, objects), operation))) {
                throw unknown(operation, null);
            }
        } catch (
                OutcomeUnknownException
                        unknown) { // A retry is not safe, because it would get a new number and not be deduplicated.
            throw new OutcomeUnknownException("Replicated", String.valueOf(unknown.getMessage()), unknown.getCause());
        }
    }

    /** Returns the time of day according to the majority of the members. */
    long millis() {
        return clock.millis();
    }

    /** As {@code Cluster.skip}. */
    public void skip(long index) {
        reads.awaitNewest("skip");
        for (Peer each : node.peers()) {
            try {
                var _ = Futures.join(
                        connections.ask(each, Request.UNMADE, to -> to.writeLong(index), settings.timeout()));
            } catch (RequestException no) {
                throw RequestException.rejected("each member must confirm that it has not applied the call of entry "
                        + index + ", and " + each.name() + " does not: " + no.why());
            }
        }
        reads.await(append(new Command.Skip(index), "skip"), "skip");
    }

    /**
     * Sends a command until it is in the log of a majority.
     *
     * @param here completes if this member has the outcome before the leader answers
     * @param wasSent whether an earlier attempt has sent the command, so that it may be in the log already
     * @return the leader's answer; null if {@code here} has completed
     */
    private @Nullable Answer send(Command command, CompletableFuture<?> here, String method, boolean wasSent) {
        byte[] entry = command.encoded();
        if (entry.length > RatisSettings.MAX_BYTES - 1024) {
            throw new StoreException(
                    method + " was not called: its arguments take " + entry.length
                            + " bytes; allowed: up to 4 MB less 1 kB. Pass them in several calls",
                    null);
        }
        long deadline = System.nanoTime() + settings.timeout().toNanos();
        boolean mayBeApplied = wasSent;
        RequestException last = null;
        while (!here.isDone()) {
            if (!reads.mayWait(deadline)) {
                throw mayBeApplied ? unknown(method, last) : noLeader(method, last);
            }
            Peer leader = node.leader();
            try {
                if (leader != null) {
                    return await(leader, offer(leader, command, entry), here, deadline);
                }
            } catch (RequestException no) {
                last = no;
                mayBeApplied |= no.mayHaveSucceeded();
            }
            Futures.await(here, LEADER_POLL_NANOS);
        }
        return null;
    }

    private CompletableFuture<Answer> offer(Peer leader, Command command, byte[] entry) {
        return (command instanceof Command.Call || command instanceof Command.Decide)
                        && entry.length <= Batches.MAX_CALL_BYTES
                ? batches.append(leader, command)
                : ask(leader, entry).thenApply(Answer::read);
    }

    private CompletableFuture<byte[]> ask(Peer leader, byte[] entry) {
        return connections
                .ask(leader, Request.SUBMIT, to -> to.write(entry), settings.answerTimeout())
                .thenApply(reply -> Wire.read(reply, from -> {
                    reads.learn(Committed.read(from));
                    return Wire.readRest(from);
                }));
    }

    private @Nullable Answer await(
            Peer leader, CompletableFuture<Answer> sent, CompletableFuture<?> here, long deadline) {
        CompletableFuture<?> either = CompletableFuture.anyOf(sent, here);
        Futures.await(either, ANSWER_NANOS);
        while (!either.isDone()) {
            if (!reads.mayWait(deadline) || !leader.equals(node.leader())) {
                throw RequestException.of(new TimeoutException("member " + leader + " has not answered"));
            }
            batches.sendReady();
            Futures.await(either, ANSWER_NANOS);
        }
        return here.isDone() ? null : Futures.join(sent);
    }

    private NoQuorumException noLeader(String method, @Nullable Throwable why) {
        return reads.refusal(method, "has found no leader", why);
    }

    private OutcomeUnknownException unknown(String method, @Nullable Throwable why) {
        return new OutcomeUnknownException(
                method + " was sent, but no majority has confirmed it "
                        + (Thread.currentThread().isInterrupted()
                                ? "before the thread was interrupted"
                                : "in " + settings.timeout().toMillis() + " ms")
                        + ". It may have been applied, or be applied later: read the object before you call again. "
                        + monitor.advice(),
                why);
    }
}
