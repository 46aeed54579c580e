package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.ReadDurability;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Handles reads of changes that are not durable yet.
 *
 * <p>A record is <i>awaited</i> if its call returns only once the record is durable. Such a call releases the object's
 * lock before its record is durable, so that the next calls share the fsync. Meanwhile other threads can read changes
 * that a crash would lose. A call whose outcome may depend only on durable changes ({@link ReadDurability#DURABLE}) waits
 * for that record. Other reads do not, since each would wait for an fsync while the object is being written. Instead,
 * the first such read is reported, and so is the first read without the lock that overlaps a call.
 */
public final class EarlyReads {
    private final ObjectContext object;
    private final Store store;
    private final Runnable waitForFsync = this::waitForFsync;

    /**
     * The position of the last record whose caller waits for it to become durable; 0 if there was none. Written with
     * the lock held.
     */
    private final AtomicLong awaitedPosition = new AtomicLong();

    // The next three fields describe the call that holds the lock. The method leaving() clears them.

    /** Whether the call has appended the record at {@link #awaitedPosition}. */
    private boolean holderHasAppended;

    /** Whether the call has changed the object. */
    private boolean holderChanged;

    /**
     * Whether it is a journaled call that will wait for its record. Readers check this without the lock, and may miss a
     * short call.
     */
    private boolean holderIsDurableCall;

    // Whether each kind of read has been reported. They need not be volatile, since the store drops repeated reports.
    private boolean reportedEarlyRead;
    private boolean reportedOverlap;

    EarlyReads(ObjectContext object) {
        this.object = object;
        this.store = object.store().storage();
    }

    /** Notes that the holder of the lock begins a journaled call that will wait for its record. */
    public void beginsAwaited() {
        holderIsDurableCall = true;
    }

    /** Notes that the holder of the lock has appended a record, and will wait for it after unlocking. */
    public void willAwait(long position) {
        awaitedPosition.setRelease(position);
        holderHasAppended = true;
    }

    /** Notes that the holder of the lock has changed the object. */
    public void changed() {
        holderChanged = true;
    }

    /** Called before an outermost call or a transaction releases the lock. Arranges its wait, or reports its read. */
    public void leaving(ReadDurability readDurability, @Nullable Site site) {
        // A journaled call is as durable as its own record, and a void method that changes the object is a write.
        boolean isWrite = holderHasAppended
                || readDurability == ReadDurability.JOURNALED
                || (readDurability == ReadDurability.VOID && holderChanged);
        holderHasAppended = false;
        holderChanged = false;
        holderIsDurableCall = false;
        if (isWrite) {
            return;
        }
        if (readDurability == ReadDurability.DURABLE && isFsyncPending()) {
            UndoLog.afterScopes(waitForFsync);
        } else if (!reportedEarlyRead && isFsyncPending()) {
            UndoLog.afterScopes(() -> reportEarlyRead(site));
        }
    }

    /** Makes the transaction of this thread, which has read the object without its lock, wait for the last record. */
    void readByTransaction() {
        if (isFsyncPending()) {
            UndoLog.afterScopes(waitForFsync);
        }
    }

    /** Notes that a method is about to read an object without its lock; {@code gate} is the class that calls this. */
    public static void reading(Object self, Class<?> gate) {
        InstanceLock lock = InstanceLock.of(self);
        if (!(lock.listener() instanceof CommitTarget target)) {
            return;
        }
        EarlyReads reads = target.calls().earlyReads();
        if (lock.isLocked()) {
            if (!reads.reportedOverlap && reads.overlapsDurableCall(lock)) {
                reads.reportOverlap(reader(gate));
            }
        } else if (!reads.reportedEarlyRead && reads.isFsyncPending()) {
            reads.reportEarlyRead(reader(gate));
        }
    }

    /** Returns whether another thread holds the lock, while a call that promises durability has yet to achieve it. */
    private boolean overlapsDurableCall(InstanceLock lock) {
        return !lock.isHeldByCurrentThread() && (holderIsDurableCall || lock.isHeldByTransaction() || isFsyncPending());
    }

    /**
     * Returns whether the last awaited record is not durable yet. Returns false after the store has failed: the failure
     * was reported, and the store's objects may still be read.
     */
    private boolean isFsyncPending() {
        long position = awaitedPosition.getAcquire();
        return position != 0 && position > store.durable() && store.failure() == null;
    }

    private void waitForFsync() {
        long position = awaitedPosition.getAcquire();
        try {
            store.awaitDurable(position);
        } catch (StoreException unsafe) {
            // The call that appended the record receives the failure; later readers need not wait.
            boolean _ = awaitedPosition.compareAndSet(position, 0);
        }
    }

    private void reportEarlyRead(@Nullable Site reader) {
        reportedEarlyRead = true;
        report(StoreCode.READ_BEFORE_DURABLE, reader);
    }

    /**
     * Reports a read without the lock that overlaps a call. The reader may in fact be working for that call, as in a
     * parallel stream, but that cannot be detected.
     */
    private void reportOverlap(@Nullable Site reader) {
        reportedOverlap = true;
        report(StoreCode.READ_UNCOMMITTED, reader);
    }

    /** Reports an event once for all objects that have the same stored name. */
    private void report(StoreCode code, @Nullable Site reader) {
        if (object.store().isFirst(List.of(object.identity().name(), code))) {
            object.store().report(code, reader == null ? "unknown" : reader, object);
        }
    }

    /** Returns the method that has called the gate. */
    private static @Nullable Site reader(Class<?> gate) {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.filter(each ->
                                each.getDeclaringClass() != EarlyReads.class && each.getDeclaringClass() != gate)
                        .findFirst())
                .map(each -> new Site(
                        each.getDeclaringClass(), each.getMethodName().replace(GuardedMethod.BODY_PREFIX, "") + "()"))
                .orElse(null);
    }
}
