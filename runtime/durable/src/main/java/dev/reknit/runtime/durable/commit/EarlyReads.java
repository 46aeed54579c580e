package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.durable.ReadGate;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.Answer;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A call gives up the lock of its object before its entry is safe, so that the next ones share the sync. Meanwhile others can read what a crash would take
 * back. Calls whose {@linkplain Answer answer} has to be safe wait for that entry. Other reads do not, or each would take a sync while somebody writes: the
 * log tells of the first, and of the first that takes no lock and meets the call itself.
 */
public final class EarlyReads {
    private final DurableObject durable;
    private final Store store;
    private final Runnable await = this::await;

    /** The position of the last record that its caller waits for; 0 if there was none. Written with the lock held. */
    private final AtomicLong awaited = new AtomicLong();

    /** Whether who holds the lock has appended that record. */
    private boolean holderAwaits;

    private boolean holderChanged;

    /** Not volatile: the store tells once, however many ask it to. */
    private boolean told;

    private boolean toldOfOverlap;

    /** Whether who holds the lock is in a journaled call that is to wait for its record. Readers look without the lock, and may miss a short one. */
    private boolean inAwaitedCall;

    public EarlyReads(DurableObject durable, Store store) {
        this.durable = durable;
        this.store = store;
    }

    /** Who holds the lock begins a journaled call that is to wait for its record. */
    public void beginsAwaited() {
        inAwaitedCall = true;
    }

    /** Who holds the lock has appended a record, and will wait for it without the lock. */
    public void willAwait(long position) {
        awaited.setRelease(position);
        holderAwaits = true;
    }

    /** Who holds the lock has changed the object. */
    public void changed() {
        holderChanged = true;
    }

    /** As {@link dev.reknit.runtime.state.CommitListener#leaving}. */
    public void leaving(Answer answer, @Nullable Site site) {
        boolean asks = !holderAwaits && answer != Answer.JOURNALED && !(answer == Answer.VOID && holderChanged);
        holderAwaits = false;
        holderChanged = false;
        inAwaitedCall = false;
        if (asks && answer == Answer.SAFE && isAhead()) {
            UndoLog.afterScopes(await);
        } else if (asks && !told && isAhead()) {
            UndoLog.afterScopes(() -> tell(site));
        }
    }

    /** A method that takes no lock is about to read an object. */
    public static void reading(Object self) {
        InstanceLock lock = InstanceLock.of(self);
        if (lock.listener() instanceof DurableObject durable) {
            EarlyReads reads = durable.earlyReads();
            if (!lock.isLocked()) {
                if (!reads.told && reads.isAhead()) {
                    reads.tell(reader());
                }
            } else if (!reads.toldOfOverlap
                    && !lock.isHeldByCurrentThread()
                    && (reads.inAwaitedCall || lock.isHeldByUnit() || reads.isAhead())) {
                reads.tellOfOverlap(reader());
            }
        }
    }

    /** A store that has ended has told so itself, and its objects may still be read. */
    private boolean isAhead() {
        long position = awaited.getAcquire();
        return position != 0 && position > store.durable() && store.failure() == null;
    }

    private void await() {
        long position = awaited.getAcquire();
        try {
            store.awaitDurable(position);
        } catch (StoreException unsafe) {
            boolean unused = awaited.compareAndSet(position, 0); // Its caller is told; nobody else waits in vain.
        }
    }

    private void tell(@Nullable Site reader) {
        told = true;
        report(StoreCode.READ_BEFORE_DURABLE, reader);
    }

    /** Nobody can tell whether the reader is a part of the call, as in a parallel stream. */
    private void tellOfOverlap(@Nullable Site reader) {
        toldOfOverlap = true;
        report(StoreCode.READ_UNCOMMITTED, reader);
    }

    /** Once for all objects of a name. */
    private void report(StoreCode code, @Nullable Site reader) {
        if (durable.store().isFirst(List.of(durable.identity().name(), code))) {
            durable.store().report(code, reader == null ? "unknown" : reader, durable);
        }
    }

    /** The method that has called its gate. */
    private static @Nullable Site reader() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.filter(each -> each.getDeclaringClass() != EarlyReads.class
                                && each.getDeclaringClass() != ReadGate.class)
                        .findFirst())
                .map(each -> new Site(
                        each.getDeclaringClass(), each.getMethodName().replace(GuardedMethod.BODY_PREFIX, "") + "()"))
                .orElse(null);
    }
}
