package dev.reknit.cluster.internal.objects;

import dev.reknit.NoQuorumException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.StateRecoveryException;
import dev.reknit.cluster.internal.calls.Calls;
import dev.reknit.cluster.internal.calls.Reads;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.members.FormerStore;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.rpc.Futures;
import dev.reknit.cluster.internal.state.LiveReplica;
import dev.reknit.cluster.internal.state.ObjectState;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.CallMemory;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Serves the application's calls and reads: finds the object, creates it on its first call, and removes it. */
public final class ClusterObjects {
    private static final int KEYS_PER_ENTRY = 1_000;

    private final ClusterSettings settings;
    private final ReplicatedState state;
    private final Calls calls;
    private final Reads reads;
    private final FormerStore former;
    private final Compaction compaction;
    private final Outcomes outcomes;
    private final Monitor monitor;

    /** Instances that were recovered from the former store, until the cluster has their objects. */
    private final Set<Replica> importing = ConcurrentHashMap.newKeySet();

    public ClusterObjects(
            ClusterSettings settings,
            ReplicatedState state,
            Calls calls,
            Reads reads,
            FormerStore former,
            Compaction compaction,
            Outcomes outcomes,
            Monitor monitor) {
        this.settings = settings;
        this.state = state;
        this.calls = calls;
        this.reads = reads;
        this.former = former;
        this.compaction = compaction;
        this.outcomes = outcomes;
        this.monitor = monitor;
        state.instances().standIns(settings.standIns());
    }

    public void join(Replica replica) {
        state.join(replica);
        if (former.wasRecovered(replica.member())) {
            importing.add(replica);
        }
    }

    public void leave(Replica replica) {
        if (importing.contains(replica)) {
            importRecovered(replica);
        }
        replica.exclusively(() -> state.leave(replica));
    }

    /** Imports the instances that were recovered from the former store, even if the application never calls them. */
    public void importRecovered() {
        importing.forEach(this::importRecovered);
    }

    private void importRecovered(Replica replica) {
        String operation = "The import of " + replica;
        calls.awaitFormed(state, operation);
        if (former.canImport(replica.member())) {
            create(replica, operation);
        }
        importing.remove(replica);
    }

    /** As {@link ReplicatedStore#call}. */
    @Nullable
    public Object call(Replica replica, byte[] call, String method, CallMemory memory) throws Throwable {
        while (true) {
            // The memory is empty unless an earlier attempt has already sent the call, which may then have been
            // applied.
            if (memory.content() == null) {
                // Catch up first. If a gap were found only later, the state copied to fill it could already include
                // this call.
                reads.awaitOnce(method);
                create(replica, method);
                checkUsable(replica, method, false);
            }
            try {
                Object result = calls.make(replica, call, method, memory, outcomes);
                used(replica);
                return result;
            } catch (ReplicatedState.ObjectRemoved meanwhile) {
                // The object was removed before the call was applied, so the call had no effect and is sent again.
            }
        }
    }

    /**
     * Implements {@link ReplicatedStore#awaitNewest}. An object that does not exist is read in the state that its
     * constructor created.
     */
    public void awaitNewest(Replica replica, String method) {
        Member object = replica.member();
        int generation;
        do {
            generation = state.generation();
            if (state.find(object) == null && !reads.await(() -> state.isFormed(settings))) {
                throw reads.noMajority(method);
            }
            reads.awaitRecent(method);
            if (state.find(object) == null && former.canImport(object)) {
                create(replica, method);
            }
            if (initialState(replica, method) == null) {
                if (replica.isSpoiled()) {
                    state.with(state.find(object), ObjectState::reload);
                }
                checkUsable(replica, method, true);
                used(replica);
            }
        } while (generation != state.generation());
    }

    private void used(Replica replica) {
        LiveReplica live = state.instances().get(replica.member());
        if (live != null && live.get() == replica) {
            live.used(reads.seen());
        }
    }

    private LiveReplica live(Replica replica, String method) {
        LiveReplica live = state.instances().get(replica.member());
        if (live == null || live.get() != replica) {
            throw new IllegalStateException(
                    method + " was not called: " + replica + " was removed or released; construct another object");
        }
        return live;
    }

    /**
     * Throws if the instance cannot execute the applied calls. Only a read also waits until the instance has executed
     * them.
     */
    private void checkUsable(Replica replica, String method, boolean isRead) {
        ObjectState object = state.find(replica.member());
        if (object != null && object.isUnconfirmed()) {
            reads.awaitNewest(method);
            compaction.confirm(List.of(object), false);
        }
        CompletableFuture<Boolean> repaired = object == null ? null : object.repaired();
        if (repaired != null) {
            Futures.await(repaired, settings.timeout().toNanos());
            if (!repaired.isDone()) {
                throw new NoQuorumException(
                        method + " was not called: " + replica + " has diverged on member " + settings.self()
                                + ", and is not repaired yet. " + monitor.advice(),
                        null);
            }
        }
        if (stuck(replica, method, isRead) != null) {
            // Catch up and check again: the call that stopped the object may have been skipped.
            reads.awaitNewest(method);
            ObjectState.Stuck stuck = stuck(replica, method, true);
            if (stuck != null) {
                throw new StateRecoveryException(method + " was not called: " + stuck, stuck.why());
            }
        }
    }

    /**
     * Waits until an instance is ready for a read or a call, and returns why its object has stopped; null if it has not
     * stopped.
     */
    private ObjectState.@Nullable Stuck stuck(Replica replica, String method, boolean needsAllCalls) {
        ObjectState object = state.find(replica.member());
        if (object != null && needsAllCalls) {
            outcomes.awaitReadable(object, method);
        } else if (object != null) {
            outcomes.awaitCallable(object, method);
        }
        var _ = live(replica, method);
        object = state.find(replica.member());
        return object == null ? null : object.stuck();
    }

    /**
     * Creates the object unless it exists. If several members offer an initial state, the first state in the log is
     * used.
     */
    private void create(Replica replica, String method) {
        while (state.find(replica.member()) == null) {
            calls.awaitFormed(state, method);
            byte[] initial = initialState(replica, method);
            if (initial != null) {
                try {
                    former.create(replica.member(), initial, each -> reads.await(calls.append(each, method), method));
                } catch (OutcomeUnknownException beforeTheCall) {
                    throw reads.noMajority(method);
                }
            }
        }
    }

    /** Resets the instance of an object that does not exist, and returns its state; null if the object exists. */
    private byte @Nullable [] initialState(Replica replica, String method) {
        Member object = replica.member();
        if (state.find(object) != null) {
            return null;
        }
        boolean imports = former.canImport(object);
        if (!imports && !reads.await(() -> state.reservedFor(object) == null)) {
            throw new StateRecoveryException(
                    method + " was not called: " + replica + " is still in the folder of member "
                            + state.reservedFor(object)
                            + ", with a journal that only its class can replay. Construct the object there",
                    null);
        }
        if (state.find(object) != null) {
            return null;
        }
        checkNotRenamed(replica, method);
        if (!imports && former.wasRecovered(object)) { // The replica's initial state is the data that was removed.
            state.close(replica);
        }
        LiveReplica live = live(replica, method);
        byte[] @Nullable [] initial = {live.initialIfHeld(replica)};
        if (initial[0] == null) {
            byte[] successor = live.mayBeLoaded() && state.instances().outlivesRemoval(replica)
                    ? successor(replica, method)
                    : null;
            replica.exclusively(() -> state.ifAbsent(object, () -> initial[0] = live.reset(replica, successor)));
        }
        return initial[0];
    }

    /** Constructs a removed object again, since its initial state may hold generated ids or erased data. */
    private byte @Nullable [] successor(Replica replica, String method) {
        byte[] constructed = replica.newState();
        if (constructed == null) {
            state.close(replica);
            var _ = live(replica, method); // Throws, unless the object exists again.
        }
        return constructed;
    }

    private void checkNotRenamed(Replica replica, String method) {
        for (String each : replica.formerNames()) {
            if (state.exists(new Member(each, replica.member().key()))) {
                throw new StateRecoveryException(
                        method + " was not called: the members know " + replica + " as " + each
                                + ", and older versions may use that name. Keep it: @Checkpointed(name = \"" + each
                                + "\")",
                        null);
            }
        }
    }

    /** Removes objects from the state of all members; returns whether any existed. */
    public boolean remove(List<Member> objects, boolean erase) {
        String operation = erase ? "Checkpoints.delete" : "Checkpoints.remove";
        calls.awaitFormed(state, operation);
        if (!reads.await(() -> state.protocol() >= Protocol.REMOVAL)) {
            throw new StoreException(
                    operation + " needs protocol version " + Protocol.REMOVAL + ", but store " + settings.name()
                            + " uses " + state.protocol() + ". Update Reknit on all members, and start them",
                    null);
        }
        former.reconcile(each -> calls.append(each, operation));
        boolean existed = objects.stream().anyMatch(state::exists);
        List<Replica> own =
                objects.stream().map(state::replica).filter(Objects::nonNull).toList();
        for (int at = 0; at < objects.size() && (existed || erase); at += KEYS_PER_ENTRY) {
            calls.remove(objects.subList(at, Math.min(objects.size(), at + KEYS_PER_ENTRY)), erase, operation);
        }
        own.forEach(state::close);
        return existed;
    }
}
