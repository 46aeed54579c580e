package dev.reknit.cluster.internal.state;

import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.SharedStore.Member;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The application's instances in this process, including those of objects that do not exist. They are not replicated.
 * They are added and removed under the monitor of the {@link ReplicatedState}; queries need no lock.
 */
public final class LiveReplicas {
    private final ReplicatedState state;
    private final Map<Member, LiveReplica> live = new ConcurrentHashMap<>();
    private volatile boolean standIns = true;

    LiveReplicas(ReplicatedState state) {
        this.state = state;
    }

    @Nullable
    public LiveReplica get(Member object) {
        return live.get(object);
    }

    @Nullable
    Replica replica(Member object) {
        LiveReplica instance = live.get(object);
        return instance == null ? null : instance.get();
    }

    /**
     * Registers an instance that the application has constructed.
     *
     * @throws IllegalStateException if there is one already
     */
    void join(Replica replica) {
        assert Thread.holdsLock(state);
        if (replica(replica.member()) != null) {
            throw new IllegalStateException("There is an object " + replica + " in this program already. Only one may"
                    + " be alive: obtain it with Checkpoints.get, or call Checkpoints.release with the other");
        }
        LiveReplica instance = new LiveReplica(replica, state);
        live.put(replica.member(), instance);
        state.with(state.find(replica.member()), each -> each.attach(instance));
    }

    /** Saves and unregisters an instance, whose lock the caller holds. */
    void leave(Replica replica) {
        assert Thread.holdsLock(state);
        LiveReplica instance = live.get(replica.member());
        if (instance != null && instance.get() == replica) {
            instance.drain(replica);
            state.with(state.find(replica.member()), ObjectState::detach);
            live.remove(replica.member());
        }
    }

    public void standIns(boolean allowed) {
        standIns = allowed;
    }

    /** Returns whether an instance stays usable after its object is removed, using a stand-in's initial state. */
    public boolean outlivesRemoval(Replica replica) {
        return standIns && replica.outlivesRemoval();
    }

    /** Releases the instance of an object that the log entry at an index has removed. */
    void removed(Member object, long index) {
        LiveReplica instance = live.get(object);
        Replica replica = replica(object);
        if (instance != null && replica != null) {
            instance.submit(_ -> instance.unpin());
            if (instance.wasUsedBefore(index) && !outlivesRemoval(replica)) {
                close(replica);
            }
        }
    }

    /** Ends the instance of a removed object, unless the object exists again. */
    void close(Replica replica) {
        assert Thread.holdsLock(state);
        if (replica(replica.member()) == replica && state.find(replica.member()) == null) {
            live.remove(replica.member());
            replica.removed();
        }
    }

    /** Forgets the instances that were garbage-collected. */
    public void forgetCollected() {
        live.forEach((object, instance) -> {
            if (instance.get() == null) {
                synchronized (state) {
                    if (live.remove(object, instance)) {
                        state.with(state.find(object), ObjectState::detach);
                    }
                }
            }
        });
    }

    /** Waits a limited time for the tasks that are queued behind readers. */
    public void awaitBacklogs(long nanos) {
        long deadline = System.nanoTime() + nanos;
        live.values().forEach(each -> each.awaitBacklog(deadline - System.nanoTime()));
    }

    /** Returns a call that a proposal has been executing for longer than a limit, or {@link Decisions#NONE}. */
    public long hangingCall(long limitNanos) {
        return live.values().stream()
                .mapToLong(each -> each.hangingCall(limitNanos))
                .min()
                .orElse(Decisions.NONE);
    }

    void unpinAll() {
        live.values().forEach(LiveReplica::unpin);
    }
}
