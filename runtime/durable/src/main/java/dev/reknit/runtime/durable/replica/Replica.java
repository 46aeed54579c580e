package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.Recovery;
import dev.reknit.runtime.encoding.compare.StateImage;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.journal.ReplayException;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One of the instances behind the proxy of a {@code @Redundant} class. Provides the methods by which a standby receives
 * the current state. Guarded by the lock of its place.
 *
 * <p>A replica's <i>place</i> is the {@link DurableObject} that it currently occupies. Only the primary's place writes
 * to the store, and a failover swaps the places of two replicas.
 *
 * <p>A standby gets in sync in one of three ways: {@link #beginInSync} keeps its initial state, {@link #load} copies
 * that of another replica, and {@link #recoverFromStore} recovers it. A warm standby prepares the last by {@link
 * #loadCheckpoint}.
 */
public final class Replica {
    private static final int MAX_ATTEMPTS = 3;

    private final int number;
    private final Object self;
    private volatile @Nullable DurableObject place;

    /** Whether this replica has executed all calls since it received the state. Guarded by the lock of the proxy. */
    private boolean inSync;

    /**
     * Whether changes to the loaded state are tracked. That begins with a traversal of the whole state; objects that
     * calls add later are tracked from the start.
     */
    private boolean isTracked;

    /** The replica's progress in reading the store; null if its state did not come from the store. */
    private @Nullable Recovery recovery;

    public Replica(int number, Object self) {
        this.number = number;
        this.self = self;
    }

    public int number() {
        return number;
    }

    public Object self() {
        return self;
    }

    DurableObject place() {
        return Objects.requireNonNull(place);
    }

    void occupy(DurableObject taken) {
        place = taken;
    }

    boolean isInSync() {
        return inSync;
    }

    /** Marks this replica's state as outdated. */
    void fallBehind() {
        inSync = false;
        InstanceLock lock = place().lock();
        lock.lock();
        try {
            recovery = null;
        } finally {
            lock.unlock();
        }
    }

    /** Notes that this replica has its initial state, like the primary. */
    void beginInSync() {
        apart(this::markInSync);
    }

    /**
     * Loads the state of another replica.
     *
     * @return this replica's copies of the values that were captured with the state
     */
    @Nullable
    Object[] load(StateImage image) {
        List<@Nullable Object[]> values = new ArrayList<>(1);
        apart(() -> {
            inSync = false;
            values.add(fill(image));
            AfterRecoveryStep.recovered(self); // Runs the @AfterRecovery methods.
            markInSync();
        });
        return values.get(0);
    }

    /**
     * Loads the newest checkpoint of the store, without the calls after it.
     *
     * @param initialState the initial state, on which the journal builds
     */
    Recovery loadCheckpoint(StateImage initialState) {
        fill(initialState);
        Recovery begun = new Recovery(place().calls(), self);
        begun.load();
        recovery = begun;
        return begun;
    }

    /**
     * Catches up with the store. If this replica already has the newest checkpoint, only replays calls.
     *
     * @return how many calls were replayed
     */
    long recoverFromStore(StateImage initialState) {
        long[] replayed = {0};
        apart(() -> {
            inSync = false;
            replayed[0] = replay(initialState);
            AfterRecoveryStep.recovered(self); // Runs the @AfterRecovery methods.
            markInSync();
        });
        return replayed[0];
    }

    /**
     * Replays the stored calls on this replica. Retries after a failure, because a checkpoint that completes meanwhile
     * may delete the files being read.
     */
    private long replay(StateImage initialState) {
        for (int attempt = 1; ; attempt++) {
            try {
                Recovery known = recovery;
                Recovery loaded = known != null && known.lacksOnlyCalls() ? known : loadCheckpoint(initialState);
                return loaded.replay().entries();
            } catch (RuntimeException failure) {
                recovery = null;
                if (attempt == MAX_ATTEMPTS || isFailureOfCall(failure)) {
                    throw failure;
                }
            }
        }
    }

    /** Returns whether a replayed call has thrown or cannot be decoded, which deleted files do not explain. */
    private static boolean isFailureOfCall(RuntimeException failure) {
        return failure instanceof ReplayException && failure.getCause() != null;
    }

    /** Replaces the state by an image, and forgets all that was known about the former state. */
    private @Nullable Object[] fill(StateImage image) {
        recovery = null;
        isTracked = false;
        place().calls().forgetState();
        return image.fill(self);
    }

    /** Notes that this replica has the primary's state, and starts detecting changes that are made to it alone. */
    private void markInSync() {
        if (!isTracked) {
            place().unsaved().startTracking(self);
            isTracked = true;
        }
        place().unsaved().markInSync();
        inSync = true;
    }

    /** Runs a task with the lock of this replica's place, and outside of any scope of this thread. */
    void apart(Runnable task) {
        InstanceLock lock = place().lock();
        lock.lock();
        try {
            UndoLog.apart(task);
        } finally {
            lock.unlock();
        }
    }
}
