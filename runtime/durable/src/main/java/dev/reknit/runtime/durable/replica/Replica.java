package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.Recovery;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.StateImage;
import dev.reknit.runtime.journal.ReplayException;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One of the objects behind a front, and the ways in which it gets the state while it is a standby. For whoever has the
 * lock of its place.
 */
public final class Replica {
    private static final int MAX_READINGS = 3;

    private final int number;
    private final Object self;
    private volatile @Nullable DurableObject place;

    /** Whether it has made all calls since it got the state. For whoever has the lock of the front. */
    private boolean inLine;

    /**
     * Whether all of its state was gone through since it was filled. What calls add to it is watched from the
     * beginning.
     */
    private boolean watched;

    /** How far it has got with what the store has; null if its state is not from there. */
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

    void place(DurableObject taken) {
        place = taken;
    }

    boolean isInLine() {
        return inLine;
    }

    /** Its state is of no use any more. */
    void fallBehind() {
        inLine = false;
        InstanceLock lock = place().lock();
        lock.lock();
        try {
            recovery = null;
        } finally {
            lock.unlock();
        }
    }

    /** Has the state that it was constructed with, as the primary does. */
    void beginInLine() {
        apart(this::watch);
    }

    /**
     * Gets the state of another replica.
     *
     * @return as {@link StateImage#fill}
     */
    @Nullable
    Object[] load(StateImage image) {
        List<@Nullable Object[]> values = new ArrayList<>(1);
        apart(() -> {
            inLine = false;
            values.add(fill(image));
            Settling.recovered(self);
            watch();
        });
        return values.get(0);
    }

    /**
     * Gets the newest checkpoint of the store, without the calls after it.
     *
     * @param birth the state that the log begins with
     */
    Recovery loadCheckpoint(StateImage birth) {
        fill(birth);
        Recovery begun = new Recovery(place().calls(), self);
        begun.load();
        recovery = begun;
        return begun;
    }

    /**
     * Gets all that the store has: only calls, if its checkpoint is the newest.
     *
     * @return how many calls were replayed
     */
    long restore(StateImage birth) {
        long[] replayed = {0};
        apart(() -> {
            inLine = false;
            replayed[0] = replay(birth);
            Settling.recovered(self);
            watch();
        });
        return replayed[0];
    }

    /** A checkpoint that is being written may end meanwhile, and have the files deleted that are read here. */
    private long replay(StateImage birth) {
        for (int reading = 1; ; reading++) {
            try {
                Recovery known = recovery;
                return (known != null && known.lacksOnlyCalls() ? known : loadCheckpoint(birth))
                        .replay()
                        .entries();
            } catch (RuntimeException failure) {
                recovery = null;
                if (reading == MAX_READINGS || (failure instanceof ReplayException && failure.getCause() != null)) {
                    throw failure;
                }
            }
        }
    }

    private @Nullable Object[] fill(StateImage image) {
        recovery = null;
        watched = false;
        place().calls().forgetState();
        return image.fill(self);
    }

    /** From now on it is known if something changes this replica alone. */
    private void watch() {
        if (!watched) {
            place().unsaved().startTracking(self);
            watched = true;
        }
        place().unsaved().inLine();
        inLine = true;
    }

    /** Runs a task with the lock of its place, as if this thread were in no call. */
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
