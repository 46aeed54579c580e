package dev.reknit.cluster.internal.objects;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.StateRecoveryException;
import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.calls.Calls;
import dev.reknit.cluster.internal.calls.Reads;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Machine;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives all members one outcome of each call while their code or settings differ, as in a rolling update.
 *
 * <p>Each call carries the <i>variant</i> of its caller's instance, a hash of code and final fields. Instances of that
 * variant execute it as it arrives, and nothing here runs while all members are alike. An instance of another variant
 * halts before the call, and copies the state from a member that has executed it.
 *
 * <p>That member then reports the difference in the log. From then on, and whenever the variant changes between two calls,
 * calls wait for a <i>decision</i> ({@link Decisions}). A member with a waiting caller executes them, rolls them back,
 * and proposes their results and their effect ({@code Trials}). The first proposal in the log counts, and callers get its
 * results. Each instance then executes the calls, and commits them only if they have that effect. Otherwise it loads the
 * recorded state. A large state is recorded as a hash and copied instead, so its callers wait until a majority has it.
 *
 * <p>If all members confirm that none has the outcome of a call or can compute it, as after a crash of all followed by an
 * update, the call is decided like a new one. Thread-safe.
 */
public final class Outcomes implements Calls.OutcomeWaits {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long HANDOVER_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int KEYS_PER_ENTRY = 1_000;
    private static final String OPERATION = "The comparison of outcomes";

    private final ClusterSettings settings;
    private final Node node;
    private final ReplicatedState state;
    private final Connections connections;
    private final Calls calls;
    private final Reads reads;
    private final Compaction compaction;
    private final StateTransfers transfers;
    private final Monitor monitor;

    /** The objects that a thread is moving on, while the others wait. */
    private final Set<ObjectState> attended = ConcurrentHashMap.newKeySet();

    /** The undecided calls that {@link #maintain} has found last. For its thread. */
    private Map<ObjectState, Wait> waits = Map.of();

    private record Wait(long place, long sinceNanos) {}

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
        service.on(Request.WITNESS, from -> {
            Member object = Wire.readObject(from);
            boolean can = canFill(object, new ObjectState.Gap(from.readLong(), from.readLong(), false));
            return new byte[] {(byte) (can ? 1 : 0)};
        });
        service.on(Request.CATCH_UP, from -> {
            Member object = Wire.readObject(from);
            long place = from.readLong();
            reads.await(from.readLong(), OPERATION);
            await(object, place, false, () -> false, OPERATION);
            return Wire.NOTHING;
        });
        service.on(Request.COPY, from -> {
            reads.awaitNewest(OPERATION);
            compaction.compactPassive();
            fillGaps(state.changed(each -> each.gap() != null));
            return Wire.NOTHING;
        });
    }

    private boolean canFill(Member object, ObjectState.Gap gap) {
        reads.awaitNewest(OPERATION);
        ObjectState known = state.find(object);
        if (known != null && state.test(known, ObjectState::needsCompaction)) {
            compaction.compact(known);
        }
        // A removal or a snapshot in between reaches the asking member, too.
        return known == null || !state.test(known, each -> !each.canFill(gap));
    }

    // ---- for callers

    /** Waits until an instance holds all calls that may have returned. Throws if it does not get their outcomes. */
    void awaitReturnedCalls(ObjectState object, String method) {
        long place = node.machine().place();
        if (object.isHalted(place, false)) {
            await(object.object(), place, false, () -> false, method);
        }
    }

    @Override
    public void awaitOutcome(Member object, CompletableFuture<?> outcome, String method) {
        try {
            await(object, node.machine().place(), true, outcome::isDone, OPERATION);
        } catch (RuntimeException undecided) {
            if (!outcome.isDone()) {
                throw new OutcomeUnknownException(
                        method
                                + " is in the log, but the members have different code or settings, and have not agreed on"
                                + " its outcome. Read the object before you call again. " + monitor.advice(),
                        undecided);
            }
        }
    }

    private void await(Member key, long place, boolean undecidedToo, BooleanSupplier done, String method) {
        long deadline = System.nanoTime() + settings.patience().toNanos();
        while (true) {
            Machine machine = node.machine();
            var applied = machine.applied();
            ObjectState object = state.find(key);
            LiveReplica live = state.live(key);
            boolean idle = live == null || live.awaitBacklog(PAUSE_NANOS);
            if (done.getAsBoolean()
                    || object == null
                    || live == null
                    || (idle && !isHalted(object, place, undecidedToo))) {
                return;
            } else if (!reads.goesOn(deadline)) {
                throw reads.refusal(
                        method,
                        "has other code or settings than a caller of " + Messages.text(key)
                                + ", and has waited for the outcome of that call from the other members",
                        null);
            } else if (idle && !attend(object, undecidedToo, method)) {
                machine.awaitAfter(applied, PAUSE_NANOS);
            }
        }
    }

    /** An instance that was replaced meanwhile counts as halted, so that its successor is asked. */
    private boolean isHalted(ObjectState object, long place, boolean undecidedToo) {
        return !state.test(object, each -> {
            boolean awaitsRepair = undecidedToo && each.repaired() != null;
            return each.isPassive() || !(each.isBusy() || awaitsRepair || each.isHalted(place, undecidedToo));
        });
    }

    /** Takes the next step for a halted instance; returns false if there is none to take now. */
    private boolean attend(ObjectState object, boolean undecidedToo, String method) {
        if (!attended.add(object)) {
            return false;
        }
        try {
            ObjectState.Gap gap = gap(object);
            if (gap == null) {
                return undecidedToo && decide(object, null, method);
            }
            fillGaps(List.of(object));
            return !gap.equals(gap(object)) || (isLost(object.object(), gap) && replay(object, gap, method));
        } catch (OutcomeUnknownException proposalUnanswered) {
            return false;
        } finally {
            attended.remove(object);
        }
    }

    private ObjectState.@Nullable Gap gap(ObjectState object) {
        return state.get(object, ObjectState::gap);
    }

    private boolean decide(ObjectState object, ObjectState.@Nullable Gap lost, String method) {
        CompletableFuture<Command.@Nullable Decide> computed = state.get(object, each -> each.propose(lost));
        if (computed == null) {
            return false;
        }
        Futures.await(computed, settings.patience().toNanos());
        Command.Decide proposal = computed.getNow(null);
        return proposal != null && reads.has(calls.append(proposal, method));
    }

    private void fillGaps(List<ObjectState> objects) {
        if (!objects.isEmpty()) {
            boolean unused = transfers.copy(objects, transfers.others(), each -> each.gap() != null);
            if (objects.stream().anyMatch(each -> gap(each) == null)) {
                node.machine().saveSoon(); // After a restart, this member could not compute those states.
            }
        }
    }

    /** A member that does not answer may be the only one that has the outcome. */
    private boolean isLost(Member object, ObjectState.Gap gap) {
        List<CompletableFuture<byte[]>> answers = ask(transfers.others(), Request.WITNESS, to -> {
            Wire.write(object, to);
            to.writeLong(gap.place());
            to.writeLong(gap.variant());
        });
        try {
            return answers.stream().allMatch(each -> Futures.join(each)[0] == 0);
        } catch (RequestException away) {
            return false;
        }
    }

    private boolean replay(ObjectState object, ObjectState.Gap lost, String method) {
        if (lost.recorded() && lost.equals(gap(object))) {
            throw new StateRecoveryException(
                    method + " was not called: no member computes the outcome that the call of entry " + lost.place()
                            + " had for " + Messages.text(object.object())
                            + ". Start one member with the code and settings that it had then, and read the object there."
                            + " To give up the call instead: reknit cluster PID skip " + lost.place(),
                    null);
        }
        boolean decided = decide(object, lost, method);
        if (decided) {
            monitor.troubled(ClusterCode.CLUSTER_REPLAY_UNVERIFIED.with(Messages.text(object.object()), lost.place()));
        }
        return decided;
    }

    @Override
    public void awaitShared(Member object, long place, String method) {
        long deadline = System.nanoTime() + settings.patience().toNanos();
        long index = node.machine().applied().getIndex();
        while (reads.goesOn(deadline)) {
            List<Peer> voters = new ArrayList<>(node.peers());
            voters.sort(Comparator.comparing(node.self()::equals)); // This member answers on the asking thread.
            AtomicInteger missing = new AtomicInteger(voters.size() / 2 + 1);
            CompletableFuture<Boolean> majority = new CompletableFuture<>();
            CompletableFuture<?>[] answers = ask(voters, Request.CATCH_UP, to -> {
                        Wire.write(object, to);
                        to.writeLong(place);
                        to.writeLong(index);
                    })
                    .stream()
                    .map(each -> each.thenApply(any -> missing.decrementAndGet() == 0 && majority.complete(true)))
                    .toArray(CompletableFuture<?>[]::new);
            Futures.await(
                    CompletableFuture.anyOf(majority, CompletableFuture.allOf(answers)), deadline - System.nanoTime());
            Futures.await(majority, PAUSE_NANOS);
            if (majority.isDone()) {
                return;
            }
        }
        throw new OutcomeUnknownException(
                method
                        + " is committed, but the members have different code or settings, and no majority has its outcome"
                        + " yet. Read the object before you call again. " + monitor.advice(),
                null);
    }

    private List<CompletableFuture<byte[]>> ask(List<Peer> members, Request request, Wire.Writer content) {
        return members.stream()
                .map(each -> connections.ask(each, request, content, settings.patience()))
                .toList();
    }

    // ---- in the background

    /** Reports differences, and moves on the halted instances for which no caller waits. */
    public void maintain() {
        if (state.changed(ObjectState::isAffectedByVariants).isEmpty()) {
            waits = Map.of();
            return;
        }
        List<Member> differing = state.changed(each -> each.takeDifference(state.millis())).stream()
                .map(ObjectState::object)
                .toList();
        for (int at = 0; at < differing.size(); at += KEYS_PER_ENTRY) {
            long unused = calls.append(
                    new Command.Differ(differing.subList(at, Math.min(differing.size(), at + KEYS_PER_ENTRY))),
                    OPERATION);
        }
        fillGaps(state.changed(each -> each.gap() != null && !attended.contains(each)));
        decideAbandoned();
    }

    /** A call is left to its caller's member for a while, so that the caller gets the outcome of its own code. */
    private void decideAbandoned() {
        Map<ObjectState, Wait> before = waits;
        waits = new HashMap<>();
        for (ObjectState each : state.changed(each -> each.isHalted(Decisions.NONE - 1, true) && each.gap() == null)) {
            Wait seen = before.get(each);
            long place = each.decisions().undecidedFrom();
            Wait wait = seen != null && seen.place == place ? seen : new Wait(place, System.nanoTime());
            waits.put(each, wait);
            if (System.nanoTime() - wait.sinceNanos > settings.answerTimeout().toNanos() && !attended.contains(each)) {
                boolean unused = decide(each, null, OPERATION);
            }
        }
    }

    /** Lets the others copy the states that only this member can compute, before it stops. The time is limited. */
    public void handOver() {
        if (node.leader() != null && state.protocol() >= Protocol.OUTCOMES) {
            List<Peer> reachable =
                    transfers.others().stream().filter(monitor::reaches).toList();
            Futures.await(
                    CompletableFuture.allOf(
                            ask(reachable, Request.COPY, to -> {}).toArray(CompletableFuture<?>[]::new)),
                    HANDOVER_NANOS);
        }
    }
}
