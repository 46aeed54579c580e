package dev.reknit.runtime.lock;

import dev.reknit.LockedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The lease under which a {@link dev.reknit.Locked} or {@link dev.reknit.LeaderOnly} method runs. It expires by the
 * local clock, counted from before the last renewal request, so it never overlaps the next holder's lease.
 *
 * <p>Other systems can reject a stale holder, such as one that was paused, by storing the highest fencing token:
 *
 * <pre>{@code
 * update report set text = ?, token = ? where id = ? and token <= ?        -- both tokens are Lease.token()
 * }</pre>
 */
public final class Lease {
    // The static methods concern the current thread's stack of leases (CURRENT), which has two kinds of frames:
    // - a call's frame, from enter to leave;
    // - a transaction's frame, from keepForTransactions until the transaction ends. That may be after the call, and on
    //   another thread, so the frame is only flagged as ended, and skipEnded passes over it.
    // A lease is lost when it expires or lose is called. Independently of that, retain and release count its
    // references, and the last release runs the task given to whenFree.

    private static final ThreadLocal<@Nullable Frame> CURRENT = Unloading.threadLocal();

    private static final long[] NO_TOKENS = {};

    /**
     * Whether any thread has ever held a lease. The field need not be volatile, because a thread that holds a lease has
     * already written or read the value true.
     */
    private static boolean used;

    private final String name;
    private final long token;
    private final Clock clock;
    private final boolean neverExpires;

    /** The threads that run under this lease, with one entry for each call. */
    private final List<Thread> threads = new ArrayList<>(2);

    /** The threads that {@link #lose} has interrupted. */
    private final Set<Thread> interrupted = new HashSet<>();

    /** The tasks that cancel the suspend functions running under this lease. These tasks only schedule work. */
    private final List<Runnable> coroutines = new ArrayList<>(0);

    /** When the lease expires by the local clock; each renewal sets it. */
    private volatile long untilNanos;

    /** The reason given to {@link #lose}; null until then, even if the lease has expired. */
    private volatile @Nullable String lost;

    /** The reference count: the holder, and the calls, stages and transactions that may outlast it. */
    private final AtomicInteger references = new AtomicInteger(1);

    private volatile Runnable onFree = () -> {};

    /**
     * An entry in a thread's stack of leases, which is linked from the innermost lease outward.
     *
     * @param ended null if a call holds the lease; otherwise a flag that any thread may set when the transaction that
     *     holds the lease ends
     */
    private record Frame(
            Lease lease, @Nullable Frame outer, @Nullable AtomicBoolean ended) {}

    /**
     * Creates a lease with one reference.
     *
     * @param untilNanos when it expires unless it is renewed
     * @param neverExpires whether it lasts as long as the process
     */
    Lease(String name, long token, Clock clock, long untilNanos, boolean neverExpires) {
        this.name = name;
        this.token = token;
        this.clock = clock;
        this.untilNanos = untilNanos;
        this.neverExpires = neverExpires;
    }

    // ---- The leases of the current thread

    /**
     * Returns the fencing token of this thread's innermost locked method. It is higher than that of every earlier
     * holder.
     *
     * @throws IllegalStateException if the thread is not in such a method
     */
    public static long token() {
        Frame frame = CURRENT.get();
        // Skip the frames of all transactions: only a running method has a token.
        while (frame != null && frame.ended != null) {
            frame = frame.outer;
        }
        if (frame == null) {
            throw new IllegalStateException(
                    "This thread is not in a method with @Locked or @LeaderOnly. Read the fencing token"
                            + " on the thread that runs the method, and pass it on");
        }
        return frame.lease.token;
    }

    /** The tokens of all leases that this thread runs under, the innermost first. */
    public static long[] tokens() {
        long[] tokens = NO_TOKENS;
        for (Frame each = skipEnded(CURRENT.get()); each != null; each = skipEnded(each.outer)) {
            tokens = Arrays.copyOf(tokens, tokens.length + 1);
            tokens[tokens.length - 1] = each.lease.token;
        }
        return tokens;
    }

    /** Returns why this thread may have lost one of its locks and must stop writing; null if it holds them all. */
    public static @Nullable String lost() {
        return lost((name, token) -> token);
    }

    /**
     * Checks, before a transaction commits, that this thread still holds all its leases.
     *
     * @throws LockedException if this thread has lost a lease
     * @hidden Internal; not part of the API.
     */
    public static void checkBeforeCommit() {
        String lost = lost();
        if (lost != null) {
            throw new LockedException("Locked", "The transaction is rolled back: " + lost + ". Retry it", null);
        }
    }

    /** Stores the highest fencing token of each lease. */
    @FunctionalInterface
    public interface Fence {
        /** Records a token, and returns the highest so far. */
        long admit(String name, long token);
    }

    /** Checks the leases like {@link #lost()}, and also treats a lease as lost if the fence has seen a later holder. */
    public static @Nullable String lost(Fence fence) {
        for (Frame each = skipEnded(CURRENT.get()); each != null; each = skipEnded(each.outer)) {
            Lease lease = each.lease;
            if (lease.whyLost() == null) {
                long highest = fence.admit(lease.name, lease.token);
                if (highest > lease.token) {
                    lease.lose(lease + " has token " + lease.token + ", and a holder with token " + highest
                            + " has written already");
                }
            }
            String lost = lease.whyLost();
            if (lost != null) {
                return lost;
            }
        }
        return null;
    }

    /**
     * Returns whether this thread runs under a lock or leadership, even a lost one.
     *
     * @hidden Internal; not part of the API.
     */
    public static boolean isAnyHeld() {
        return used && skipEnded(CURRENT.get()) != null;
    }

    /**
     * Runs a task that this thread's leases must not fence, such as recording an outcome that is already decided.
     *
     * @hidden Internal; not part of the API.
     */
    public static void without(Runnable task) {
        Frame frame = CURRENT.get();
        CURRENT.set(null);
        try {
            task.run();
        } finally {
            CURRENT.set(frame);
        }
    }

    /** Returns the lease of a name if this thread holds it; otherwise null. */
    static @Nullable Lease held(String name) {
        for (Frame each = skipEnded(CURRENT.get()); each != null; each = skipEnded(each.outer)) {
            if (each.lease.name.equals(name) && each.lease.whyLost() == null) {
                return each.lease;
            }
        }
        return null;
    }

    /** Skips the frames of transactions that have ended. */
    private static @Nullable Frame skipEnded(@Nullable Frame from) {
        Frame frame = from;
        while (frame != null && frame.ended != null && frame.ended.get()) {
            frame = frame.outer;
        }
        return frame;
    }

    // ---- Expiry and loss

    /** Returns the fencing token of this lease. */
    long number() {
        return token;
    }

    long untilNanos() {
        return untilNanos;
    }

    boolean neverExpires() {
        return neverExpires;
    }

    void renewed(long until) {
        untilNanos = until;
    }

    /** Returns why the lease was lost; null while it is held. */
    @Nullable
    String whyLost() {
        String known = lost;
        if (known == null && !neverExpires && clock.nanoTime() - untilNanos >= 0) {
            return name + " was not renewed in time, so another process may hold it";
        }
        return known;
    }

    /** Marks the lease as lost, interrupts its threads and cancels its coroutines. Idempotent. */
    synchronized void lose(String why) {
        if (lost == null) {
            lost = why;
            threads.forEach(Thread::interrupt);
            interrupted.addAll(threads);
            List.copyOf(coroutines).forEach(Runnable::run);
        }
    }

    synchronized void addCoroutine(Runnable cancel) {
        coroutines.add(cancel);
        if (lost != null) {
            cancel.run();
        }
    }

    synchronized void removeCoroutine(Runnable cancel) {
        coroutines.remove(cancel);
    }

    // ---- Calls and transactions under this lease

    /** Begins a call under this lease on the current thread. */
    void enter() {
        push(/* ended= */ null);
        synchronized (this) {
            threads.add(Thread.currentThread());
        }
    }

    private void push(@Nullable AtomicBoolean ended) {
        if (!used) {
            used = true;
        }
        CURRENT.set(new Frame(this, skipEnded(CURRENT.get()), ended));
    }

    /**
     * Ends the thread's innermost call under this lease. Ending the outermost call also clears an interrupt that
     * {@link #lose} has caused.
     */
    void leave() {
        CURRENT.set(withoutCall(CURRENT.get()));
        synchronized (this) {
            threads.remove(Thread.currentThread());
            if (lost != null
                    && !threads.contains(Thread.currentThread())
                    && interrupted.remove(Thread.currentThread())) {
                boolean _ = Thread.interrupted();
            }
        }
    }

    /** Returns the stack without its innermost call. The frames of open transactions remain. */
    private static @Nullable Frame withoutCall(@Nullable Frame from) {
        Frame frame = skipEnded(from);
        if (frame == null) {
            return null;
        }
        return frame.ended == null
                ? skipEnded(frame.outer)
                : new Frame(frame.lease, withoutCall(frame.outer), frame.ended);
    }

    /** Holds the lease until all transactions around this thread's call have ended. */
    void keepForTransactions(TransactionWatch spring, Environment environment) {
        if (!isKeptForTransaction()) {
            keepFor(spring);
            LeaseRegistry.of(environment).watches().forEach(this::keepFor);
        }
    }

    /** Returns whether a transaction of this thread holds the lease. */
    boolean isKeptForTransaction() {
        for (Frame each = skipEnded(CURRENT.get()); each != null; each = skipEnded(each.outer)) {
            if (each.lease == this && each.ended != null) {
                return true;
            }
        }
        return false;
    }

    /** Holds the lease until this thread's transaction ends, if it is in one. */
    private void keepFor(TransactionWatch transactions) {
        AtomicBoolean ended = new AtomicBoolean();
        Runnable end = () -> {
            if (!ended.getAndSet(true)) {
                CURRENT.set(skipEnded(CURRENT.get()));
                release();
            }
        };
        if (!retain()) {
            return;
        }
        push(ended);
        boolean isInTransaction = false;
        try {
            isInTransaction = transactions.atEnd(end);
        } finally {
            if (!isInTransaction) {
                end.run();
            }
        }
    }

    // ---- References

    /** Sets the task that runs when the last reference is released. */
    void whenFree(Runnable task) {
        onFree = task;
    }

    /** Adds a reference. Returns false if the last one was already released. */
    boolean retain() {
        return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            onFree.run();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
