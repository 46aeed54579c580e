package dev.reknit.cluster.internal.objects;

import dev.reknit.NoQuorumException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.calls.Calls;
import dev.reknit.cluster.internal.calls.Reads;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.Connections;
import dev.reknit.cluster.internal.rpc.Futures;
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.Decisions;
import dev.reknit.cluster.internal.state.LiveReplica;
import dev.reknit.cluster.internal.state.ObjectState;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.store.SharedStore.Member;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that all members agree on the outcome of each call. Members may compute different outcomes, since their code,
 * settings, environment or libraries may differ.
 *
 * <ol>
 *   <li>A call in the log waits until its outcome is recorded, which is called a <i>decision</i> ({@link Decisions}).
 *   <li>The leader executes all waiting calls. It appends a proposal ({@code Trials}) with their results, a fingerprint
 *       of their effect, and the state if that is small. The member that submitted the first waiting call does so
 *       instead if the leader's instance is missing or busy, or if that call returns no plain value. If no proposal
 *       arrives, another member makes one. A member that cannot read all arguments of a call makes none, unless no
 *       reachable member can.
 *   <li>The first proposal in the log is the decision, and callers get its results. So a majority has the outcome on
 *       disk before a call returns.
 *   <li>Every other instance executes the calls, and commits them only if their effect matches the fingerprint. The
 *       same holds for a replay after a restart. On a mismatch, it loads the recorded state, or copies the state from a
 *       member that has it. Until then it serves neither calls nor reads of the object.
 * </ol>
 *
 * <p>This class waits for decisions, proposes in place of a member that does not, and copies states. Thread-safe.
 */
public final class Outcomes implements Calls.OutcomeWaits {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * How long a waiting caller or reader lets the leader, or the member that submitted the first undecided call, make
     * the proposal before this member takes over.
     */
    private static final long TAKEOVER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The takeover delay if no caller is waiting on this member. */
    private static final long IDLE_TAKEOVER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long HANDOVER_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int KEYS_PER_ENTRY = 1_000;
    private static final String OPERATION = "The recording of an outcome";

    private final ClusterSettings settings;
    private final Node node;
    private final ReplicatedState state;
    private final Connections connections;
    private final Calls calls;
    private final Reads reads;
    private final Compaction compaction;
    private final StateTransfers transfers;
    private final Monitor monitor;

    /** The objects whose state one thread is copying. Other threads wait for that copy. */
    private final Set<ObjectState> copying = ConcurrentHashMap.newKeySet();

    public Outcomes(
            ClusterSettings settings,
            Node node,
            ReplicatedState state,
            Connections connections,
            Calls calls,
            Reads reads,
            Compaction compaction,
            StateTransfers transfers,
            Monitor monitor) {
        this.settings = settings;
        this.node = node;
        this.state = state;
        this.connections = connections;
        this.calls = calls;
        this.reads = reads;
        this.compaction = compaction;
        this.transfers = transfers;
        this.monitor = monitor;
    }

    public void answer(PeerService service) {
        service.on(Request.COPY, from -> {
            reads.awaitNewest(OPERATION);
            compaction.compactPassive();
            fillGaps(state.changed(ObjectState::hasGap));
            return Wire.NOTHING;
        });
        service.on(Request.DECIDES, from -> {
            ObjectState object = state.find(Wire.readObject(from));
            long place = from.readLong();
            boolean onlyAsCaller = from.readBoolean();
            if (node.leader() == null || !mayDecide(object, place, onlyAsCaller)) {
                throw RequestException.rejected("it cannot decide the call of entry " + place);
            }
            return Wire.NOTHING;
        });
    }

    private boolean mayDecide(@Nullable ObjectState object, long place, boolean onlyAsCaller) {
        if (object == null || node.machine().place() < place) {
            return !onlyAsCaller && node.machine().place() < place;
        }
        return state.test(
                object,
                each -> each.mayDecide(place) && (!onlyAsCaller || each.duty().isOwn(place)));
    }

    /** Appends a proposal, and waits a limited time until this member has applied it. */
    public void propose(Command.Decide proposal) {
        try {
            boolean _ = reads.has(calls.append(proposal, OPERATION));
        } catch (NoQuorumException | OutcomeUnknownException noMajority) {
            // The calls are rolled back, and stay undecided unless the proposal is committed after all.
        }
    }

    // ---- for callers

    /**
     * Waits until an instance has executed the calls that this member has applied. A linearizable read also waits for
     * the undecided calls, because the holder of a lock must see all calls that the previous holder appended to the
     * log.
     */
    void awaitReadable(ObjectState object, String method) {
        long place = node.machine().place();
        long decided = settings.maxReadAge().isZero()
                ? place
                : Math.min(place, object.decisions().undecidedFrom() - 1);
        if (object.isBehind(decided)) {
            await(object.object(), decided, null, method);
        }
    }

    /** Delays a call, before it is appended to the log, while its instance lacks the outcome of an earlier call. */
    void awaitCallable(ObjectState object, String method) {
        long gap = object.gap();
        if (gap != Decisions.NONE) {
            await(object.object(), gap, null, method);
        }
    }

    @Override
    public void awaitOutcome(Member object, CompletableFuture<?> outcome, String method) {
        state.with(state.find(object), ObjectState::proposeIfDue);
        try {
            await(object, node.machine().place(), outcome, OPERATION);
            if (!outcome.isDone()) {
                // A worker that has just stopped the object notifies its callers before it releases the monitor.
                state.with(state.find(object), _ -> {});
            }
        } catch (NoQuorumException undecided) {
            if (!outcome.isDone()) {
                throw new OutcomeUnknownException(
                        method + " is in the log, but no majority has recorded its outcome yet. It will be applied:"
                                + " read the object before you call again. " + monitor.advice(),
                        undecided);
            }
        }
    }

    /**
     * Waits until the instance has executed the calls up to a place, until it has stopped, or until the given outcome
     * has arrived.
     */
    private void await(Member key, long place, @Nullable CompletableFuture<?> outcome, String method) {
        long timeout = settings.timeout().toNanos();
        long deadline = System.nanoTime() + timeout;
        for (long pause = FIRST_PAUSE_NANOS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS)) {
            ObjectState object = state.find(key);
            LiveReplica live = state.instances().get(key);
            if (object == null || live == null) {
                return;
            }
            CompletableFuture<?> progress = outcome == null ? object.nextMove() : outcome;
            if (!object.isBehind(place) || (outcome != null && outcome.isDone())) {
                return;
            }
            // Extend the deadline while another method holds the instance's lock, since that method may run
            // indefinitely.
            deadline = live.isBlocked() ? System.nanoTime() + timeout : deadline;
            if (!reads.mayWait(deadline)) {
                throw refusal(object, live, method);
            } else if (object.hasGap()) {
                fillGaps(List.of(object));
            } else if (object.isOverdue(TAKEOVER_NANOS)) {
                state.with(object, ObjectState::takeOver);
            }
            Futures.await(progress, pause);
            if (!progress.isDone() && !live.isWorking()) {
                reads.catchUp(); // The proposal of another member may be committed already.
            }
        }
    }

    private NoQuorumException refusal(ObjectState object, LiveReplica live, String method) {
        long gap = object.gap();
        if (gap != Decisions.NONE && !connections.isClosed()) {
            return new NoQuorumException(
                    method + " was not called: member " + settings.self() + " " + Messages.gap(object.object(), gap),
                    null);
        }
        String name = Messages.text(object.object());
        return reads.refusal(
                method,
                live.isBlocked()
                        ? "waited for another method of " + name + " to return"
                        : "has waited for the outcome of an earlier call on " + name,
                null);
    }

    private void fillGaps(List<ObjectState> objects) {
        List<ObjectState> own = objects.stream().filter(copying::add).toList();
        try {
            boolean _ = transfers.copy(own, transfers.others(), ObjectState::hasGap);
            if (own.stream().anyMatch(each -> !each.hasGap())) {
                // Request a snapshot, because this member could not recompute the copied states after a restart.
                node.machine().saveSoon();
            }
        } finally {
            own.forEach(copying::remove);
        }
    }

    // ---- in the background

    /**
     * Advances the instances for which no caller is waiting, and reports outcomes that this member could not reproduce.
     */
    public void maintain() {
        state.changed(each -> each.isOverdue(IDLE_TAKEOVER_NANOS))
                .forEach(each -> state.with(each, ObjectState::takeOver));
        state.changed(each -> each.duty().awaitsAnotherMember() && each.isOverdue(IDLE_TAKEOVER_NANOS))
                .forEach(this::decideIfOrphaned);
        List<Member> differing = state.changed(each -> each.takeDifference(state.millis())).stream()
                .map(ObjectState::object)
                .toList();
        for (int at = 0; at < differing.size(); at += KEYS_PER_ENTRY) {
            long _ = calls.append(
                    new Command.Differ(differing.subList(at, Math.min(differing.size(), at + KEYS_PER_ENTRY))),
                    OPERATION);
        }
        List<ObjectState> gaps = state.changed(ObjectState::hasGap);
        if (!gaps.isEmpty()) {
            fillGaps(gaps);
        }
        gaps.stream()
                .filter(each -> each.hasGapFor(settings.timeout().toNanos()))
                .findFirst()
                .ifPresent(each -> monitor.reportProblem(
                        ClusterCode.CLUSTER_OUTCOME_UNAVAILABLE.with(Messages.text(each.object()), each.gap())));
    }

    /**
     * Decides a call whose arguments this member has read in part, if no reachable member can read them all. The call
     * would otherwise block its object for good, as after the crash and rollback of a canary. Once the timeout has
     * passed, only the caller's member is waited for.
     */
    private void decideIfOrphaned(ObjectState object) {
        long last = node.machine().place();
        long place = object.decisions().undecidedFrom();
        boolean isLate = object.isOverdue(settings.timeout().toNanos());
        List<CompletableFuture<Boolean>> answers = transfers.others().stream()
                .filter(monitor::reaches)
                .map(each -> connections
                        .ask(
                                each,
                                Request.DECIDES,
                                to -> {
                                    Wire.write(object.object(), to);
                                    to.writeLong(place);
                                    to.writeBoolean(isLate);
                                },
                                settings.answerTimeout())
                        .handle((yes, no) -> no == null))
                .toList();
        if (answers.stream().noneMatch(Futures::join)) {
            state.with(object, each -> {
                if (each.decisions().undecidedFrom() == place && each.duty().awaitsAnotherMember()) {
                    each.duty().orphanUpTo(last);
                    each.takeOver();
                }
            });
        }
    }

    /**
     * Lets the other members copy the states that only this member can compute, before this member stops. Waits only
     * for a limited time.
     */
    public void handOver() {
        if (node.leader() != null && state.protocol() >= Protocol.OUTCOMES) {
            Futures.await(
                    CompletableFuture.allOf(transfers.others().stream()
                            .filter(monitor::reaches)
                            .map(each -> connections.ask(each, Request.COPY, to -> {}, settings.timeout()))
                            .toArray(CompletableFuture<?>[]::new)),
                    HANDOVER_NANOS);
        }
    }
}
