package dev.reknit.runtime.state;

import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.codecs.SynchronizedViews;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.concurrent.ConcurrentHashMap.KeySetView;
import org.jspecify.annotations.Nullable;

/**
 * Receives the accesses of an atomic call to durable objects that it may not have locked. Woven code calls the
 * <i>read barrier</i>, {@link #reading}, before it reads a field of durable state, and tracked collections call
 * {@link ScopeSlot#beforeRead}. The subclass keeps the call serializable, and any of its methods may wait for a lock,
 * or throw the exceptions of {@link HeldLocks#lock}. An instance is confined to the thread of its call.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public abstract class ReadLog {
    /** Creates the log of a call that is about to begin. */
    protected ReadLog() {}

    /** Returns the log of this thread's atomic call; null if there is none, or if the runtime is reading the state. */
    public static @Nullable ReadLog current() {
        UndoLog log = ScopeSlot.mayBeInAtomicCall() ? ScopeSlot.current() : null;
        return log == null ? null : of(log);
    }

    static @Nullable ReadLog of(UndoLog log) {
        HeldLocks transaction = log.transaction();
        return transaction == null ? null : transaction.reads();
    }

    /** Called before a field of an object is read. */
    public static void reading(@Nullable Object object) {
        ReadLog reads = current();
        if (reads != null && object instanceof Marked marked) {
            reads.read(marked);
        }
    }

    static void readingCollection(Marked collection) {
        ReadLog reads = collection.reknit$mark() == 0 ? null : current();
        if (reads != null) {
            reads.read(collection);
        }
    }

    /**
     * Called when a call has obtained a value. Some collections count as read now: the JDK can read a bit set, an enum
     * map or the key set of a concurrent map without calling it, and the barrier behind a synchronized view would wait
     * under that monitor.
     */
    static void obtained(@Nullable Object value, UndoLog log) {
        ReadLog reads = of(log);
        if (reads != null && value != null && !(value instanceof String)) {
            Object source = value instanceof KeySetView<?, ?> keys ? keys.getMap() : SynchronizedViews.unwrap(value);
            if ((source != value || source instanceof BitSet || source instanceof EnumMap)
                    && source instanceof Marked collection) {
                reads.read(collection);
            }
        }
    }

    /** Reports the collections without barriers in an argument. Other parts are reported when the call uses them. */
    static void receiving(@Nullable Object argument, UndoLog log) {
        ReadLog reads = ifAnyPartLacksBarriers(log);
        if (reads != null
                && argument != null
                && Wrappers.mayHoldUntracked(argument)
                && !CopyRules.isRecordOfValues(argument)) {
            reads.useCollectionsIn(argument, log);
        }
    }

    /** Called before a scope copies an object. The owner of an unwoven part must be locked before that. */
    public static void copying(Object object, UndoLog log) {
        ReadLog reads = ifAnyPartLacksBarriers(log);
        if (reads == null) {
            return;
        }
        if (PartOwners.isRegistered(object)) {
            reads.use(object);
        } else if (HeldCollections.hidesSource(object)) {
            reads.useCollectionsIn(object, log);
        }
    }

    private static @Nullable ReadLog ifAnyPartLacksBarriers(UndoLog log) {
        return ScopeSlot.hasKeySetViews || PartOwners.isUsed() ? of(log) : null;
    }

    private void useCollectionsIn(Object start, UndoLog log) {
        for (Object each : HeldCollections.in(start)) {
            if (each instanceof Marked map) {
                read(map);
            } else {
                log.touches().touchUnlocked(each, /* unwraps= */ false);
            }
        }
    }

    /** Returns whether a part that has had several owners is in none of those that the call has locked. */
    protected abstract boolean hasLeft(Marked part);

    /** Called before the old value of a tracked object is logged. */
    static void writing(Object object, UndoLog log) {
        ReadLog reads = of(log);
        if (reads != null && object instanceof Marked marked) {
            reads.write(marked);
        }
    }

    /** Called when code obtains an untracked object from a holder; null stands for any object in the holder. */
    static void exposing(Marked holder, @Nullable Object part) {
        ReadLog reads = current();
        if (reads != null) {
            reads.expose(holder, part);
        }
    }

    /** Called before the call reads an object, which may be durable or a part. */
    protected abstract void read(Marked object);

    /** Called before the call changes an object, which may be durable or a part. */
    protected abstract void write(Marked object);

    /**
     * Called when the call obtains an untracked object from a tracked holder.
     *
     * @param part null if it may be any object in the holder
     */
    protected abstract void expose(Marked holder, @Nullable Object part);

    /** Called before the call uses an unwoven object that is, or once was, a part of a durable object. */
    protected abstract void use(Object part);

    /** Returns whether the call has read the object of a lock, and has not locked it since. */
    protected abstract boolean hasRead(InstanceLock lock);

    /** Called when the transaction has acquired a lock. Throws if the object has changed since the call has read it. */
    protected abstract void locked(InstanceLock lock);

    /** Returns whether this call fails if it is in a deadlock, so that the calls which only write never do. */
    public abstract boolean givesWay();

    /** Returns the shared object whose state had a part before its latest reload; null if there is none. */
    protected static @Nullable Object sharedOwnerOf(Marked part) {
        return ScopeSlot.hasWriteGuards ? WriteGuard.ownerOf(part) : null;
    }

    /** Waits until the call or the background work that holds an object's lock has released it. */
    protected static void awaitRelease(Object object, InstanceLock lock, Site site) {
        if (lock.isLocked() && !lock.isHeldByCurrentThread()) {
            new LockWait(lock, object, site).enter();
            lock.unlock();
        }
    }
}
