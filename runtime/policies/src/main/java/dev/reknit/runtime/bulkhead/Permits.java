package dev.reknit.runtime.bulkhead;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.Bulkhead;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.time.Clock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The permits of one bulkhead, with a first-in, first-out queue of waiters. Thread-safe.
 *
 * <p>While the queue is empty, acquiring and releasing touch only {@link StripedPermits}. A caller that finds no permit
 * may enqueue under a lock. Releasing takes no lock, yet loses no waiter, by Dekker's argument: a waiter first
 * announces itself in {@link #unsettled} and then looks for a permit again; a releaser first returns its permit and
 * then reads that field, and {@linkplain #settle settles} if it is set. All four accesses are volatile, so at least one
 * side sees the other. A caller that read {@code unsettled} before the announcement may still overtake the queue; it
 * arrived earlier, and its release sees the announcement.
 *
 * <p>The limit may change at any time. Held permits stay valid; if they exceed the new limit, the surplus is retired as
 * they are released.
 *
 * <p>Free permits are spread over <i>cells</i>, so that threads rarely contend. A caller takes one with {@link #take},
 * turns its cell into a {@link #ticket}, and returns it with {@link #leave} on the fast path or else {@link #release}.
 * Without a free permit, it may {@link #enqueue}, and then is granted one or {@linkplain #withdraw withdraws}.
 */
public final class Permits implements BulkheadState {
    /** Identifies this bulkhead in the {@link AdmissionStack}. */
    final long id = AdmissionStack.newId(/* ofBulkhead= */ true);

    private final StripedPermits stripes;
    private final LongAdder rejected = new LongAdder();

    /** The number of permits whose attempt is over, and that are held only by the attempt's unfinished work. */
    private final AtomicInteger lingering = new AtomicInteger();

    /**
     * The waiters in order of arrival, with constant-time removal. The volatile fields are written under the lock too.
     */
    @GuardedBy("this")
    private final Set<Waiter> queue = new LinkedHashSet<>();

    /** The number of attempts that may run at a time. */
    @GuardedBy("this")
    private int limit;

    /** The number of free and held permits. It exceeds a lowered limit until enough have been released. */
    private volatile int issued;

    /**
     * The number of releases that the cells have counted because of resizes, rather than because permits were returned.
     */
    @GuardedBy("this")
    private long resizeReleases;

    /** The adaptive limit; null if the limit is fixed. */
    private volatile @Nullable AdaptiveLimit adaptive;

    /** The number of waiters plus the number of permits to retire. While it is 0, a release needs no lock. */
    private volatile int unsettled;

    /** Creates permits. {@code expectedMax} is the expected maximum, and {@code limit} the initial number. */
    Permits(int expectedMax, int limit) {
        stripes = new StripedPermits(expectedMax);
        fix(limit);
    }

    @Override
    public void adopt(Bulkhead settings, Clock clock) {
        if (settings.adaptive() || settings.adaptToTimeouts()) {
            makeAdaptive(settings, clock);
        } else {
            fix(settings.value());
        }
    }

    // ---- taking permits and waiting

    /**
     * Tries to take a permit from this thread's own cell, and returns that cell. If the result is
     * {@link StripedPermits#NONE}, the caller must call {@link #take}, which searches all cells.
     */
    int takeQuickly() {
        return unsettled == 0 ? stripes.takeOwn() : StripedPermits.NONE;
    }

    /**
     * Tries to take a permit.
     *
     * @return the cell to return it to; {@link StripedPermits#NONE} if, at some moment during this call, there was no
     *     permit or there was a waiter
     */
    int take() {
        int cell = unsettled == 0 ? stripes.take() : StripedPermits.NONE;
        if (cell != StripedPermits.NONE) {
            return cell;
        }
        // An adaptive limit may rise when it learns that no permit was free; then try again.
        AdaptiveLimit adaptiveLimit = adaptive;
        return adaptiveLimit != null && adaptiveLimit.exhausted() ? take() : StripedPermits.NONE;
    }

    /**
     * Puts a permit back into its cell, without telling the adaptive limit. It may then be
     * {@linkplain Waiter#granted granted} to a waiter.
     */
    void give(int cell) {
        stripes.give(cell);
        if (unsettled != 0) {
            settle();
        }
    }

    /**
     * Joins the queue. If a permit has become free, it may be granted before this method returns.
     *
     * @param maxLength the maximum length of the queue
     * @return false if the queue is full; nothing has changed then
     */
    boolean enqueue(Waiter waiter, int maxLength) {
        List<Grant> grants;
        synchronized (this) {
            if (queue.size() >= maxLength) {
                return false;
            }
            queue.add(waiter);
            unsettled++;
            grants = assignFreePermits();
        }
        deliver(grants);
        return true;
    }

    /**
     * Leaves the queue.
     *
     * @return false if a permit was assigned already, or the waiter has left before
     */
    synchronized boolean withdraw(Waiter waiter) {
        boolean waited = queue.remove(waiter);
        if (waited) {
            unsettled--;
        }
        return waited;
    }

    // ---- changing the limit

    /** Sets a fixed limit, from 1 to {@link StripedPermits#MAX_PERMITS}. */
    void fix(int permits) {
        List<Grant> grants;
        synchronized (this) {
            adaptive = null;
            grants = resize(permits);
        }
        deliver(grants);
    }

    /** Makes the limit adaptive, with an upper bound. */
    private void makeAdaptive(Bulkhead settings, Clock clock) {
        AdaptiveLimit known;
        synchronized (this) {
            known = adaptive == null || !adaptive.matches(settings)
                    ? new AdaptiveLimit(this, settings, clock)
                    : adaptive;
            adaptive = known;
        }
        known.upperBound(settings.value());
    }

    /** Applies a measured limit, unless the adaptive limit that measured it has been replaced. */
    void measured(AdaptiveLimit by, int permits) {
        List<Grant> grants;
        synchronized (this) {
            grants = adaptive == by ? resize(permits) : List.of();
        }
        deliver(grants);
    }

    // ---- tickets

    /**
     * Returns the ticket for a permit that was just taken. The six lowest bits hold the cell, and the other bits hold
     * the start of the attempt or {@link AdaptiveLimit#NO_START}. The ticket never equals one of the special
     * tickets of admissions.
     */
    long ticket(int cell) {
        AdaptiveLimit adaptiveLimit = adaptive;
        return (adaptiveLimit == null ? AdaptiveLimit.NO_START : adaptiveLimit.begun()) | cell;
    }

    /** Returns the adaptive limit; null unless it adapts to timeouts. */
    @Nullable
    AdaptiveLimit adaptingToTimeouts() {
        AdaptiveLimit adaptiveLimit = adaptive;
        return adaptiveLimit != null && adaptiveLimit.followsTimeouts() ? adaptiveLimit : null;
    }

    /**
     * Releases the permit of a first attempt that has returned. Returns false, and changes nothing, if the attempt needs
     * a layer. That includes an interrupted thread if timeouts count, since the result may have come too late.
     */
    boolean leave(long ticket) {
        AdaptiveLimit adaptiveLimit = adaptingToTimeouts();
        if (adaptiveLimit != null && Thread.currentThread().isInterrupted()) {
            return false;
        }
        boolean popped = AdmissionStack.pop(id);
        if (!popped) {
            return false;
        }
        if (adaptiveLimit != null) {
            adaptiveLimit.answered(ticket);
        }
        release(ticket, /* failed= */ false);
        return true;
    }

    /** Like {@link #leave}, but keeps the permit. */
    boolean answered(long ticket) {
        AdaptiveLimit adaptiveLimit = adaptingToTimeouts();
        if (adaptiveLimit != null) {
            if (Thread.currentThread().isInterrupted()) {
                return false;
            }
            adaptiveLimit.answered(ticket);
        }
        return true;
    }

    /** Reports the end of an attempt to the adaptive limit, and {@linkplain #give gives} its permit back. */
    void release(long ticket, boolean failed) {
        AdaptiveLimit adaptiveLimit = adaptive;
        if (adaptiveLimit != null) {
            adaptiveLimit.ended(ticket, failed);
        }
        give((int) ticket & (StripedPermits.MAX_CELLS - 1));
    }

    // ---- counts

    /** Returns the number of attempts whose outcome is still open. */
    int undecided() {
        return Math.max(0, running() - lingering.get());
    }

    /** Adds to the number of permits that only unfinished work holds. */
    void linger(int change) {
        lingering.addAndGet(change);
    }

    /**
     * Returns the number of held and awaited permits. Permits that only unfinished work holds are excluded, because a
     * test may let a future time out and never complete it.
     */
    @Override
    public int leased() {
        return undecided() + waiting();
    }

    /** Counts a rejected call. */
    @Override
    public void rejected() {
        rejected.increment();
    }

    /** Returns the current limit. */
    @Override
    public synchronized int limit() {
        return limit;
    }

    /** Returns the number of held permits. Exact while none is taken or returned. */
    @Override
    public int running() {
        return issued - stripes.free();
    }

    /** Returns the number of waiters. */
    @Override
    public synchronized int waiting() {
        return queue.size();
    }

    /** Returns the total number of permits taken. Exact while none is taken or returned. */
    @Override
    public synchronized long acceptedTotal() {
        return stripes.releases() - resizeReleases + running();
    }

    /** Returns the total number of rejected calls. */
    @Override
    public long rejectedTotal() {
        return rejected.sum();
    }

    @Override
    public synchronized String toString() {
        return "Permits[limit=" + limit + ", running=" + running() + ", waiting=" + waiting() + "]";
    }

    // ---- assigning free permits

    /** A permit that was assigned to a waiter under the lock, and is yet to be delivered. */
    private record Grant(Waiter to, int cell) {}

    /** Retires surplus permits, and hands the other free permits to waiters. */
    private void settle() {
        List<Grant> grants;
        synchronized (this) {
            grants = assignFreePermits();
        }
        deliver(grants);
    }

    /** Changes the limit. Requires the lock. */
    @GuardedBy("this")
    private List<Grant> resize(int permits) {
        int surplusBefore = surplus();
        limit = permits;
        if (issued < limit) {
            stripes.add(limit - issued);
            resizeReleases += stripes.cells(); // Adding permits counts as one release in each cell.
            issued = limit;
        }
        unsettled += surplus() - surplusBefore;
        return assignFreePermits();
    }

    /**
     * Retires free permits until their total no longer exceeds the limit, and assigns the remaining free permits to the
     * waiters. Requires the lock.
     */
    @GuardedBy("this")
    private List<Grant> assignFreePermits() {
        List<Grant> grants = new ArrayList<>(1);
        Iterator<Waiter> waiters = queue.iterator();
        while (unsettled != 0) {
            int cell = stripes.take();
            if (cell == StripedPermits.NONE) {
                break;
            }
            if (surplus() > 0) {
                issued--;
            } else {
                grants.add(new Grant(waiters.next(), cell));
                waiters.remove();
            }
            unsettled--;
        }
        return grants;
    }

    /** Returns the number of permits to retire after the limit was lowered. */
    @GuardedBy("this")
    private int surplus() {
        return Math.max(0, issued - limit);
    }

    /**
     * Delivers permits to their waiters. Must be called without the lock, because waiters run the application's code.
     */
    private static void deliver(List<Grant> grants) {
        for (Grant each : grants) {
            each.to.granted(each.cell);
        }
    }
}
