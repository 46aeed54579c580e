package dev.reknit.runtime.durable.shared;

import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.durable.context.MovableObject.Getter;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import dev.reknit.runtime.durable.shared.VersionedStore.Subject;
import dev.reknit.runtime.durable.shared.VersionedStore.Version;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.time.Nanos;
import java.lang.invoke.VarHandle;
import java.lang.ref.SoftReference;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed state of a {@link SharedObject} without locking its row. Thread-safe.
 *
 * <p>A getter first fetches the row's version, and takes the object's lock only to wait for a call or to update the
 * copy. It then runs without any lock, as with a sequence lock. The {@link ObjectCopy} has two counters, each of which
 * is odd (<i>open</i>) while its kind of change is under way. A read is valid if its counter was even before the
 * getter, and is the same afterwards; otherwise the getter is repeated.
 *
 * <ul>
 *   <li>{@code changes} covers both the calls of this process and the <i>updates</i>, which load the commits of other
 *       processes. {@link #read} checks it, and so sees only committed state.
 *   <li>{@code updates} covers only the updates. {@link #readPart} checks it, and so may see the changes of a running
 *       call, but never a half-loaded state.
 * </ul>
 *
 * <p>A getter waits only briefly for a call of this process, which has uncommitted changes in the object. That call may
 * in turn be waiting for the getter's thread, so the getter then reads a <i>snapshot</i>: a second instance with the
 * committed state. Getters therefore cause no deadlock.
 *
 * <p>A snapshot answers only with {@linkplain ResultKinds#isValue values}, since a change to one of its mutable objects
 * (<i>parts</i>) would be lost. For any other result, {@code readPart} repeats the getter on the live object, as in a
 * store of one process.
 */
final class CommittedReads {
    /** Long enough for a typical call to commit. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How long a getter of a part waits for a read-only call that keeps the object from catching up. */
    private static final long READER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How often a getter is repeated after a concurrent change, before it reads a snapshot. */
    private static final int MAX_REPEATS = 3;

    /** The instance on which this thread is running a getter. */
    private static final ThreadLocal<@Nullable Object> READING = new ThreadLocal<>();

    private final VersionedStore store;
    private final Subject subject;
    private final MovableObject shared;
    private final Object self;
    private final ObjectCopy copy;
    private final InstanceLock lock;

    /** Held while a snapshot is created, so that concurrent getters share it. */
    private final ReentrantLock snapshotLock = new ReentrantLock();

    private volatile @Nullable SoftReference<Snapshot> snapshot;

    /**
     * The value of {@code copy.changes()} at which a getter has waited in vain for a read-only call. Until that value
     * changes, later getters do not wait again.
     */
    private volatile long blockedAt = -1;

    private record Snapshot(Object object, Image image) {}

    /**
     * A version from the database, with two values that the copy had before the query.
     *
     * @param known the copy's image. The query fetches only the bytes that this image lacks, so the version cannot
     *     update a copy that was reloaded since
     * @param lookups how often {@code Checkpoints.get} had returned the cached object. Such a lookup makes no query,
     *     and entitles a removed object to a new state. Once the copy has this version, those lookups are
     *     <i>confirmed</i>: they have returned an existing object, and no longer count
     */
    private record FetchedVersion(Version version, Image known, long lookups) {}

    CommittedReads(VersionedStore store, Subject subject, MovableObject shared, Object self, ObjectCopy copy) {
        this.store = store;
        this.subject = subject;
        this.shared = shared;
        this.self = self;
        this.copy = copy;
        this.lock = copy.durable().lock();
    }

    boolean isRunningOnThisThread() {
        return READING.get() == self;
    }

    /**
     * Runs a getter on a state that includes every call that has returned in any process. Each pass of the loop does
     * one of three things:
     *
     * <ul>
     *   <li>If the copy is current and nothing is changing it, the getter runs on it. After a concurrent change, its
     *       result or exception is discarded.
     *   <li>If that has happened too often, or the lock stays busy, the getter runs on a snapshot.
     *   <li>Otherwise {@link #awaitLock} has taken the lock, and the copy is updated for the next pass.
     * </ul>
     */
    @Nullable
    Object read(Getter getter) throws Throwable {
        if (lock.isHeldByCurrentThread()) {
            return runLive(getter);
        }
        FetchedVersion fetched = null;
        int repeats = 0;
        while (!copy.hasEnded()) {
            if (fetched == null) {
                fetched = readVersion();
            }
            long changes = copy.changes();
            if (!ObjectCopy.isOpen(changes) && fetched.version.isIn(copy.image()) && repeats <= MAX_REPEATS) {
                copy.confirmLookups(fetched.lookups);
                try {
                    Object result = runLive(getter);
                    if (isUnchanged(changes)) {
                        return result;
                    }
                } catch (Throwable failure) {
                    if (isUnchanged(changes)) {
                        throw failure;
                    }
                }
                repeats++;
            } else {
                boolean hasLock = repeats <= MAX_REPEATS && awaitLock(fetched.version);
                if (!hasLock) {
                    return readSnapshot(getter, fetched);
                }
                boolean isCurrent = updateAndUnlock(fetched);
                if (!isCurrent) {
                    fetched = null; // Read the version again.
                }
            }
        }
        return runOnEnded(getter);
    }

    private @Nullable Object readSnapshot(Getter getter, FetchedVersion fetched) throws Throwable {
        Object committed = snapshot(fetched.version);
        Object result = run(getter, committed);
        return ResultKinds.isValue(result, committed) ? result : readPart(getter, fetched);
    }

    /**
     * Reads a result that is no value, and so may be a part. Runs the getter on the live object, even during a call,
     * but not while the object catches up or is reloaded. Each pass runs the getter if the copy is current enough, and
     * otherwise tries to update the copy.
     */
    private @Nullable Object readPart(Getter getter, FetchedVersion first) throws Throwable {
        long began = System.nanoTime();
        FetchedVersion fetched = first;
        while (!copy.hasEnded()) {
            long updates = copy.updates();
            if (!ObjectCopy.isOpen(updates) && stopsWaitingForVersion(fetched.version, began)) {
                try {
                    Object result = runLive(getter);
                    if (isNotUpdated(updates)) {
                        return result;
                    }
                } catch (Throwable failure) {
                    if (isNotUpdated(updates)) {
                        throw failure;
                    }
                }
            } else if (tryLock(lock, WAIT_NANOS)) {
                boolean isCurrent = updateAndUnlock(fetched);
                if (!isCurrent) {
                    fetched = readVersion();
                }
            } else if (System.nanoTime() - began > store.timeoutNanos() + READER_WAIT_NANOS) {
                throw timeout();
            }
        }
        return runOnEnded(getter);
    }

    /**
     * Returns whether a getter should stop waiting for the copy to reach a version. A running call that may write has
     * locked the row, so its state is the newest. A read-only call may keep an older state, but may also be waiting for
     * this thread, so the wait for it is limited. Once that limit is reached, this method sets {@link #blockedAt}.
     */
    private boolean stopsWaitingForVersion(Version version, long waitingSince) {
        long changes = copy.changes();
        if (ObjectCopy.isOpen(changes) || version.isIn(copy.image())) {
            return true;
        }
        // Keep waiting if the caller can take the lock and update the copy, or if the copy is invalid.
        if (!lock.isLocked() || copy.image().isDiscarded()) {
            return false;
        }
        if (System.nanoTime() - waitingSince > READER_WAIT_NANOS) {
            blockedAt = changes;
        }
        return blockedAt == changes;
    }

    /**
     * Runs a getter on the live object. If the result has a collection, the caller may iterate over it, so later
     * updates must change a copy of it. That is noted before the read is validated, so that a concurrent update cannot
     * miss it.
     */
    private @Nullable Object runLive(Getter getter) throws Throwable {
        Object result = run(getter, self);
        copy.returnedByGetter(result);
        return result;
    }

    /** An object that has ended is never updated again, and rejects changes, so the read needs no validation. */
    private @Nullable Object runOnEnded(Getter getter) throws Throwable {
        return run(getter, self);
    }

    private boolean isUnchanged(long changes) {
        VarHandle.acquireFence();
        return copy.changes() == changes;
    }

    private boolean isNotUpdated(long updates) {
        VarHandle.acquireFence();
        return copy.updates() == updates;
    }

    private static @Nullable Object run(Getter getter, Object object) throws Throwable {
        Object enclosing = READING.get();
        READING.set(object);
        try {
            return getter.get(object);
        } finally {
            READING.set(enclosing);
        }
    }

    // ---- updating the copy

    /**
     * Takes the object's lock, and brings the object up to date.
     *
     * @param takeLock waits for the lock, and takes it; the caller releases it unless this method throws
     */
    void enter(Runnable takeLock) {
        while (!copy.hasEnded()) {
            FetchedVersion fetched = readVersion();
            takeLock.run();
            if (updateOrUnlock(fetched)) {
                return;
            }
        }
        takeLock.run();
    }

    private FetchedVersion readVersion() {
        long lookups = copy.lookups();
        Image known = copy.image();
        return new FetchedVersion(store.read(subject, known, SharedCall.running(store)), known, lookups);
    }

    /** As {@link #updateOrUnlock}, but always releases the lock. */
    private boolean updateAndUnlock(FetchedVersion fetched) {
        boolean isCurrent = updateOrUnlock(fetched);
        if (isCurrent) {
            lock.unlock();
        }
        return isCurrent;
    }

    /**
     * Brings the object to a version, or a later one. The caller holds the lock. Unless this method returns true, it
     * has released the lock, and the version must be read again.
     */
    private boolean updateOrUnlock(FetchedVersion fetched) {
        boolean wasReloaded = copy.image() != fetched.known;
        boolean isCurrent = false;
        try {
            isCurrent = copy.hasEnded()
                    || fetched.version.isIn(copy.image())
                    || (!wasReloaded && copy.update(fetched.version));
        } finally {
            if (!isCurrent) {
                lock.unlock();
            }
        }
        if (isCurrent) {
            copy.confirmLookups(fetched.lookups);
        } else if (!wasReloaded) {
            // The version is not readable: its files do not fit into memory, and must not change while they are read.
            // An empty task under the row lock updates the copy.
            shared.locked(() -> true);
        }
        return isCurrent;
    }

    /**
     * Takes the object's lock and returns true, or returns false without it if the getter should read a snapshot. Waits
     * for an update up to the store's timeout, but for a call only briefly, and not at all if a snapshot is at hand.
     */
    private boolean awaitLock(Version version) {
        if (lock.tryLock()) {
            return true;
        }
        // A call gets one wait, or none if a snapshot is at hand. It also gets none from a synchronized getter, since
        // the call may need the monitor.
        boolean mayWaitForCall = cachedSnapshot(version) == null && !Thread.holdsLock(self);
        long began = System.nanoTime();
        while (mayWaitForCall || copy.isUpdating()) {
            if (tryLock(lock, WAIT_NANOS)) {
                return true;
            }
            mayWaitForCall = false;
            if (System.nanoTime() - began > store.timeoutNanos()) {
                throw timeout();
            }
        }
        return false;
    }

    // ---- snapshots

    private Object snapshot(Version version) {
        if (!tryLock(snapshotLock, store.timeoutNanos())) {
            throw timeout();
        }
        try {
            Object known = cachedSnapshot(version);
            if (known != null) {
                return known;
            }
            Version source =
                    version.isReadable() ? version : store.read(subject, /* known= */ null, SharedCall.running(store));
            Image image = source.open();
            Object created = copy.instantiate(image);
            snapshot = new SoftReference<>(new Snapshot(created, image));
            return created;
        } finally {
            snapshotLock.unlock();
        }
    }

    private @Nullable Object cachedSnapshot(Version version) {
        SoftReference<Snapshot> reference = snapshot;
        Snapshot last = reference == null ? null : reference.get();
        return last != null && version.isIn(last.image) ? last.object : null;
    }

    /** Called when a call releases the object. */
    void forgetSnapshot() {
        if (snapshot != null) {
            snapshot = null;
        }
    }

    private LockTimeoutException timeout() {
        return new LockTimeoutException("A getter has waited " + Nanos.text(store.timeoutNanos()) + " for "
                + copy.durable() + ", which another thread is loading. Try again, or raise"
                + " reknit.store.<name>.timeout");
    }

    /** An interrupt does not end the wait, but the interrupt status is preserved. */
    private static boolean tryLock(Lock awaited, long nanos) {
        long began = System.nanoTime();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return awaited.tryLock(nanos - (System.nanoTime() - began), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
