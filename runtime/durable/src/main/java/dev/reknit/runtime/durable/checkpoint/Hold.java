package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.durable.CheckpointStatus;
import dev.reknit.runtime.durable.changes.HandedOutParts;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.lang.ref.Reference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Refers to an object while it has changes that neither the log nor a checkpoint has, so that they are not lost with it. Nobody calls an object that
 * nobody refers to; so one that was left alone for some seconds is saved and let go, and one that is used is not. Where an interval says when objects are
 * saved, {@link Triggers} refer to them until then.
 *
 * <p>It is also held while it <i>may</i> have such changes: after {@linkplain HandedOutParts parts were handed out}, until they were compared. Safe for use by
 * several threads.
 */
public final class Hold {
    private static final long ALONE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long LONGEST_NANOS = TimeUnit.HOURS.toNanos(1);

    /** A checkpoint may take one part in so many of the time. */
    private static final long SHARE = 50;

    private static final long MOST_WAIT_SECONDS = 30;

    /** The first may come right after a part was handed out, and before it is changed. */
    private static final int LOOKS = 2;

    private final DurableObject durable;

    /** The object, while there is a reason; read without the lock by calls, which mostly find it. */
    private volatile @Nullable Object held;

    /** How often what was handed out is still to be compared; read without the lock, too. */
    private volatile int looks;

    /** How long that took last. */
    private volatile long lookNanos;

    /** Whether it is held for what was handed out, and no change was told since. */
    private volatile boolean isUnchanged;

    private @Nullable Cancellable timer;
    private long changes;
    private boolean ended;

    public Hold(DurableObject durable) {
        this.durable = durable;
    }

    /** Something was changed, and no record of the log has it. Called with the object's lock held; does not wait for anything. */
    public void changed() {
        if (held == null || isUnchanged) {
            beginChanged();
        }
    }

    /** To take a part out and to change it is one use of the object. */
    private synchronized void beginChanged() {
        isUnchanged = false;
        changes = durable.measures().changes();
        begin();
    }

    /** Somebody has a part that cannot tell when it is changed. Called by any thread; does not wait for anything, nor throw. */
    public void handedOut() {
        if (looks < LOOKS && durable.saves()) {
            try {
                beginLooks();
            } catch (Throwable noTimer) {
                durable.store().failed(durable, noTimer);
            }
        }
    }

    private synchronized void beginLooks() {
        looks = LOOKS;
        isUnchanged |= held == null;
        begin();
    }

    private synchronized void begin() {
        held = ended ? null : durable.object();
        if (held != null) {
            durable.store().holds().add(this);
            armIfDue(ALONE_NANOS);
        }
    }

    private void armIfDue(long leastNanos) {
        if (held == null || timer != null || (looks == 0 && durable.type().intervalNanos() != 0)) {
            return;
        }
        CheckpointStatus.Written last = durable.measures().last();
        long worth = SHARE * Math.max(lookNanos, last == null ? 0 : last.tookNanos());
        changes = durable.measures().changes();
        timer = durable.store()
                .environment()
                .scheduler()
                .schedule(Math.min(LONGEST_NANOS, Math.max(leastNanos, worth)), this::elapsed);
    }

    private void elapsed() {
        boolean alone;
        boolean toLook;
        synchronized (this) {
            timer = null;
            alone = changes == durable.measures().changes();
            toLook = looks > 0;
            looks = Math.max(0, looks - 1);
        }
        if (toLook) {
            var unused = look().whenComplete((done, failure) -> saveIf(alone));
        } else {
            saveIf(alone);
        }
    }

    /** Has what was handed out compared, by a thread of the store. */
    private CompletableFuture<@Nullable Void> look() {
        Object self = held;
        return durable.store().submit(() -> {
            Clock clock = durable.store().environment().clock();
            long start = clock.nanoTime();
            if (durable.lookAtHandedOut()) {
                lookNanos = clock.nanoTime() - start;
            } else {
                handedOut();
            }
            Reference.reachabilityFence(self);
        });
    }

    private void saveIf(boolean alone) {
        synchronized (this) {
            letGoIfNot(durable.unsaved()::isOnlyHere); // A journaled call may have had it written to the log.
            if (held == null
                    || !alone
                    || !durable.unsaved().isOnlyHere()
                    || durable.type().intervalNanos() != 0) {
                armIfDue(ALONE_NANOS);
                return;
            }
        }
        var unused = durable.request(CheckpointReason.LEFT_ALONE, false).whenComplete((done, failure) -> again());
    }

    /** Whether it was written, or why not, is known by then. */
    private synchronized void again() {
        saved();
        armIfDue(looks > 0 ? ALONE_NANOS : 2 * ALONE_NANOS);
    }

    /** A checkpoint was written; lets go if it has all. */
    void saved() {
        letGoIfNot(() -> durable.measures().changes() != 0);
    }

    /** Who has just changed something may have found the object held, so it is asked twice. */
    private synchronized void letGoIfNot(BooleanSupplier isChanged) {
        Object self = held;
        if (self != null && looks == 0 && !isChanged.getAsBoolean()) {
            letGo();
            if (isChanged.getAsBoolean()) {
                begin();
            }
        }
        Reference.reachabilityFence(self);
    }

    /**
     * Has written what keeps the object here, and waits for that.
     *
     * @return whether it is let go
     */
    public boolean saveNow() {
        if (isHolding() || durable.isRequested()) {
            try {
                if (endLooks()) {
                    await(look());
                }
                await(durable.request(CheckpointReason.LEFT_ALONE, false));
                await(durable.store().submit(() -> {})); // What follows a checkpoint refers to the object, too.
            } catch (ExecutionException | TimeoutException unsaved) {
                return false; // Why, was told by the checkpoint.
            } catch (InterruptedException kept) {
                Thread.currentThread().interrupt();
                return false;
            }
            saved();
        }
        return !isHolding();
    }

    private static void await(CompletableFuture<?> task)
            throws ExecutionException, TimeoutException, InterruptedException {
        Object unused = task.get(MOST_WAIT_SECONDS, TimeUnit.SECONDS);
    }

    /** Whether there were any to come. */
    private synchronized boolean endLooks() {
        boolean any = looks > 0;
        looks = 0;
        return any;
    }

    /** Whether there may be something that only the object has. */
    public boolean isHolding() {
        return held != null;
    }

    /** Nothing of the object is saved from now on. */
    public synchronized void end() {
        ended = true;
        letGo();
    }

    private void letGo() {
        held = null;
        durable.store().holds().remove(this);
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
