package dev.reknit.runtime.internal;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The circuit breakers and bulkheads that have admitted the attempts that a thread is in. A call that finds its own
 * breaker or bulkhead here belongs to the admitted attempt, and needs no admission.
 *
 * <p>A frame is the id of a breaker or bulkhead, so a first attempt writes two words of its thread's array and
 * allocates nothing. A frame gets an {@link AdmittedAttempt} only when it must be visible to other threads or after the
 * method has returned. Both thread locals hold arrays of the JDK's types, so that idle threads do not retain the class
 * loader of the runtime.
 *
 * <p>Each call looks its stack up twice, so a small table by thread id caches the thread local. An instance is an entry
 * of that table. A thread takes its slot when it creates its stack, unless another living thread has the slot.
 */
public final class AdmissionStack extends WeakReference<Thread> {
    /** The index of the word that holds the index of the top frame. */
    private static final int TOP = 0;

    /** The index of the word that holds the highest index whose frame is {@linkplain #bind hidden}. */
    private static final int FLOOR = 1;

    /** The bit of a frame that has an {@link AdmittedAttempt}. */
    private static final long SHARED = 1;

    /** The bit that distinguishes the ids of bulkheads from those of breakers. */
    private static final long BULKHEAD = 2;

    /** The result of {@link #bind} if it has changed nothing. */
    private static final long NOT_BOUND = -1;

    private static final ThreadLocal<long @Nullable []> FRAMES = new ThreadLocal<>();

    /** The attempts of the shared frames, at the indexes of these frames. */
    private static final ThreadLocal<@Nullable Object @Nullable []> ATTEMPTS = new ThreadLocal<>();

    private static final AtomicLong IDS = new AtomicLong();

    private static final int SLOTS = 1 << 10;

    /** Needs no lock: a thread uses only its own entry, and the thread local if it has lost a race for the slot. */
    private static final @Nullable AdmissionStack[] BY_THREAD = new AdmissionStack[SLOTS];

    /** Used only by the thread of this entry. */
    private long[] frames;

    private AdmissionStack(Thread thread, long[] frames) {
        super(thread);
        this.frames = frames;
    }

    /** Returns the id for a new breaker or bulkhead. */
    public static long newId(boolean ofBulkhead) {
        return IDS.incrementAndGet() << 2 | (ofBulkhead ? BULKHEAD : 0);
    }

    /** Returns the stack of this thread, for {@link #contains} and {@link #push}. */
    public static long[] ofThread() {
        long[] stack = existing();
        return stack != null ? stack : replace(new long[] {FLOOR, FLOOR, 0, 0, 0, 0, 0, 0});
    }

    private static long @Nullable [] existing() {
        Thread thread = Thread.currentThread();
        AdmissionStack entry = BY_THREAD[slot(thread)];
        return entry != null && entry.refersTo(thread) ? entry.frames : FRAMES.get();
    }

    private static int slot(Thread thread) {
        return (int) thread.getId() & SLOTS - 1;
    }

    private static long[] replace(long[] stack) {
        FRAMES.set(stack);
        Thread thread = Thread.currentThread();
        AdmissionStack entry = BY_THREAD[slot(thread)];
        Thread owner = entry == null ? null : entry.get();
        if (entry != null && owner == thread) {
            entry.frames = stack;
        } else if (owner == null || !owner.isAlive()) {
            BY_THREAD[slot(thread)] = new AdmissionStack(thread, stack);
        }
        return stack;
    }

    /** Returns whether the thread is within an attempt that a breaker or bulkhead has admitted. */
    public static boolean contains(long[] stack, long id) {
        return indexOf(stack, id) > 0;
    }

    private static int indexOf(long[] stack, long id) {
        for (int at = (int) stack[TOP]; at > (int) stack[FLOOR]; at--) {
            if (stack[at] == id || (stack[at] == (id | SHARED) && isOpen(stack, at))) {
                return at;
            }
        }
        return 0;
    }

    private static boolean isOpen(long[] stack, int at) {
        return (stack[at] & SHARED) == 0 || !share(stack, at).work().hasEnded();
    }

    /** Returns the enclosing attempt that a breaker or bulkhead has admitted; null if there is none. */
    public static @Nullable AdmittedAttempt enclosing(long id) {
        long[] stack = ofThread();
        int at = indexOf(stack, id);
        return at == 0 ? null : share(stack, at);
    }

    /** Enters a first attempt. Either {@link #pop} or {@link #take} must follow on this thread. */
    public static void push(long[] stack, long id) {
        int top = (int) stack[TOP] + 1;
        long[] roomy = top < stack.length ? stack : replace(Arrays.copyOf(stack, 2 * top));
        roomy[top] = id;
        roomy[TOP] = top;
    }

    /**
     * Leaves a first attempt that has succeeded.
     *
     * @return false if the attempt has unfinished work; the stack is then unchanged
     */
    public static boolean pop(long id) {
        long[] stack = ofThread();
        int top = (int) stack[TOP];
        if (top > FLOOR && stack[top] == id) {
            stack[TOP] = top - 1;
            return true;
        }
        return popShared(stack, id);
    }

    /** Also removes the frames that a stack overflow has left above the attempt's own. */
    private static boolean popShared(long[] stack, long id) {
        int at = ownIndex(stack, id);
        if (at == 0) {
            return true;
        }
        boolean ended = (stack[at] & SHARED) == 0 || share(stack, at).end(true);
        if (ended) {
            truncate(stack, at - 1);
        }
        return ended;
    }

    /** Leaves a first attempt whose call continues outside the fast path, and returns that attempt. */
    public static AdmittedAttempt take(long id) {
        long[] stack = ofThread();
        int at = ownIndex(stack, id);
        if (at == 0) {
            return new AdmittedAttempt(id);
        }
        AdmittedAttempt taken = share(stack, at);
        // Layers are created from the outermost inward, so the call may have another frame above this one.
        int top = (int) stack[TOP];
        @Nullable Object[] attempts = attempts(stack);
        System.arraycopy(stack, at + 1, stack, at, top - at);
        System.arraycopy(attempts, at + 1, attempts, at, top - at);
        attempts[top] = null;
        stack[TOP] = top - 1;
        return taken;
    }

    /**
     * Returns the index of the frame of the first attempt that is ending; 0 for none. The breaker of a key may have
     * been replaced during the attempt, and the attempt's frame is then the highest one of a breaker.
     */
    private static int ownIndex(long[] stack, long id) {
        for (int at = (int) stack[TOP]; at > (int) stack[FLOOR]; at--) {
            if ((stack[at] & ~SHARED) == id || ((stack[at] | id) & BULKHEAD) == 0) {
                return at;
            }
        }
        return 0;
    }

    /** Returns the attempts that this thread is in, for use by other threads. */
    public static AdmittedAttempt[] capture() {
        long[] stack = IDS.get() == 0 ? null : existing();
        AdmittedAttempt[] open = AdmittedAttempt.NONE;
        if (stack == null) {
            return open;
        }
        for (int at = (int) stack[TOP]; at > (int) stack[FLOOR]; at--) {
            if (isOpen(stack, at)) {
                open = Arrays.copyOf(open, open.length + 1);
                open[open.length - 1] = share(stack, at);
            }
        }
        return open;
    }

    /**
     * Enters attempts on this thread.
     *
     * @param hides whether they replace the attempts that the thread is in, because it works for another call now
     * @return the argument for {@link #unbind}
     */
    public static long bind(AdmittedAttempt[] entered, boolean hides) {
        if (entered.length == 0 && (!hides || IDS.get() == 0)) {
            return NOT_BOUND;
        }
        long[] stack = ofThread();
        long before = stack[TOP] << 32 | stack[FLOOR];
        stack[FLOOR] = hides ? stack[TOP] : stack[FLOOR];
        for (AdmittedAttempt each : entered) {
            push(stack, each.id() | SHARED);
            stack = ofThread();
            attempts(stack)[(int) stack[TOP]] = each;
        }
        return before;
    }

    /** Undoes {@link #bind}, on the same thread. */
    public static void unbind(long before) {
        if (before != NOT_BOUND) {
            long[] stack = ofThread();
            truncate(stack, (int) (before >>> 32));
            stack[FLOOR] = (int) before;
        }
    }

    private static void truncate(long[] stack, int top) {
        for (int at = (int) stack[TOP]; at > top; at--) {
            if ((stack[at] & SHARED) != 0) {
                attempts(stack)[at] = null;
            }
            stack[TOP] = at - 1;
        }
    }

    /** Returns the attempt of a frame, and creates it on first use. */
    private static AdmittedAttempt share(long[] stack, int at) {
        @Nullable Object[] attempts = attempts(stack);
        if ((stack[at] & SHARED) == 0) {
            attempts[at] = new AdmittedAttempt(stack[at]);
            stack[at] |= SHARED;
        }
        return (AdmittedAttempt) Objects.requireNonNull(attempts[at]);
    }

    private static @Nullable Object[] attempts(long[] stack) {
        @Nullable Object[] attempts = ATTEMPTS.get();
        if (attempts == null || attempts.length < stack.length) {
            attempts = attempts == null ? new Object[stack.length] : Arrays.copyOf(attempts, stack.length);
            ATTEMPTS.set(attempts);
        }
        return attempts;
    }
}
