package dev.reknit.runtime.internal;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The circuit breakers and bulkheads that have admitted the attempts that a thread is in, with one <i>frame</i> for
 * each admission. A call that finds its own breaker or bulkhead here is nested in the admitted attempt.
 *
 * <p>The stack is a {@code long[]}, so that a first attempt allocates nothing. Two header words are followed by three
 * words for each frame. For example, in an attempt that a breaker and then a bulkhead have admitted:
 *
 * <pre>
 * index   0     1       2      3       4              5  6  7
 *         TOP   FLOOR | tally  ticket  breaker's id | 0  0  bulkhead's id
 *         = 7   = 1
 * </pre>
 *
 * <p>The index of a frame is that of its id, here 4 and 7. Only a breaker has a <i>ticket</i>, which it has issued to
 * the attempt, and a <i>tally</i> of the outcomes of nested calls. Searches run from the top down to the floor.
 *
 * <p>A first attempt {@linkplain #push pushes} its frame, and removes it in one of three ways:
 *
 * <ul>
 *   <li>{@link #pop}, if a bulkhead's attempt succeeds on the fast path;
 *   <li>{@link #popTally}, if a breaker's attempt does;
 *   <li>{@link #take}, if the call leaves the fast path.
 * </ul>
 *
 * <p>A frame that other threads must see, or that is needed after the method has returned, becomes <i>shared</i>: it
 * gets an {@link AdmittedAttempt}. Later attempts and other threads enter such objects with {@link #bind}, and leave
 * them with {@link #unbind}.
 *
 * <p>All operations are static. An instance is only an entry of the cache {@link #BY_THREAD}.
 */
public final class AdmissionStack extends WeakReference<Thread> {
    // ---- the layout of a stack

    /** The index of the word that holds the index of the top frame. */
    private static final int TOP = 0;

    /**
     * The index of the word that holds the floor. Frames up to the floor are hidden from searches, because they belong
     * to a call for which the thread is not working at the moment; see {@link #bind}.
     */
    private static final int FLOOR = 1;

    /** The top and the floor of an empty stack: the index of the last header word. */
    private static final int EMPTY = 1;

    /** The result of a search that finds no frame. */
    private static final int NO_FRAME = 0;

    /** The ticket in the frame of a bulkhead. */
    private static final long NO_TICKET = 0;

    /** The words of a frame. Its index is that of the last word, which holds the id. */
    private static final int WORDS = 3;

    /** The offset of a breaker's ticket from the index of its frame. */
    private static final int TICKET = -1;

    /** The offset of the tally, which moves to the {@link AdmittedAttempt} once the frame has one. */
    private static final int TALLY = -2;

    /** The bit in the id of a frame that has an {@link AdmittedAttempt}. */
    private static final long SHARED = 1;

    /** The bit that distinguishes the ids of bulkheads from those of breakers. */
    private static final long BULKHEAD = 2;

    /** The bit in the id of a shared frame that was admitted on another thread; see {@link #detach}. */
    private static final long DETACHED = 4;

    /** The number of flag bits, above which an id has its serial number. */
    private static final int FLAG_BITS = 3;

    /** The result of {@link #bind} if it has changed nothing. */
    private static final long NOT_BOUND = -1;

    /** The number of ids that were issued. While it is 0, no thread has a frame. */
    private static final AtomicLong IDS = new AtomicLong();

    // ---- the arrays of each thread, whose types are the JDK's so that idle threads do not retain the runtime's loader

    private static final ThreadLocal<long @Nullable []> FRAMES = new ThreadLocal<>();

    /**
     * The objects that a {@code long[]} cannot hold: the attempt of each shared frame, at the index of that frame, and
     * a thread at {@link #ORIGIN}.
     */
    private static final ThreadLocal<@Nullable Object @Nullable []> ATTEMPTS = Unloading.threadLocal();

    /** The index in {@link #ATTEMPTS} of the thread's {@link #origin}. No frame has this index. */
    private static final int ORIGIN = 0;

    // ---- the cache of FRAMES

    private static final int SLOTS = 1 << 10;

    /**
     * Caches {@link #FRAMES} by thread id, because each call looks its stack up twice. A thread takes its slot when it
     * creates its stack, unless another living thread has the slot. Needs no lock: a thread uses only its own entry,
     * and the thread local if it has lost a race for the slot.
     */
    private static final @Nullable AdmissionStack[] BY_THREAD = new AdmissionStack[SLOTS];

    /** The stack of the thread to which this entry refers. Used only by that thread. */
    private long[] frames;

    private AdmissionStack(Thread thread, long[] frames) {
        super(thread);
        this.frames = frames;
    }

    /** Returns the id for a new breaker or bulkhead. */
    public static long newId(boolean ofBulkhead) {
        return (IDS.incrementAndGet() << FLAG_BITS) | (ofBulkhead ? BULKHEAD : 0);
    }

    // ---- the thread's stack

    /** Returns the stack of this thread, for {@link #contains} and {@link #push}. */
    public static long[] ofThread() {
        // A new stack has space for two frames.
        long[] stack = existing();
        return stack != null ? stack : install(new long[] {EMPTY, EMPTY, 0, 0, 0, 0, 0, 0});
    }

    private static long @Nullable [] existing() {
        Thread thread = Thread.currentThread();
        AdmissionStack entry = BY_THREAD[slot(thread)];
        return entry != null && entry.refersTo(thread) ? entry.frames : FRAMES.get();
    }

    private static int slot(Thread thread) {
        return (int) thread.threadId() & (SLOTS - 1);
    }

    /** Makes an array this thread's stack, in the thread local and, if the slot is available, in the table. */
    private static long[] install(long[] stack) {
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

    // ---- enclosing attempts

    /** Returns whether the thread is within an attempt that a breaker or bulkhead has admitted. */
    public static boolean contains(long[] stack, long id) {
        return indexOf(stack, id) != NO_FRAME;
    }

    /** Returns the index of the innermost frame that has an id and whose work has not ended, or {@link #NO_FRAME}. */
    private static int indexOf(long[] stack, long id) {
        for (int at = (int) stack[TOP]; at > (int) stack[FLOOR]; at -= WORDS) {
            // An unshared frame has exactly the id. A shared one has further flags, and may have outlived its work.
            if (stack[at] == id || ((stack[at] & ~DETACHED) == (id | SHARED) && hasWorkLeft(stack, at))) {
                return at;
            }
        }
        return NO_FRAME;
    }

    /** Returns whether the work of a frame has not ended. Only a shared frame can outlive its work. */
    private static boolean hasWorkLeft(long[] stack, int at) {
        return (stack[at] & SHARED) == 0 || !attemptOf(stack, at).work().hasEnded();
    }

    /** Shares and returns the enclosing attempt that a breaker or bulkhead has admitted; null if there is none. */
    public static @Nullable AdmittedAttempt enclosing(long id) {
        long[] stack = ofThread();
        int at = indexOf(stack, id);
        return at == NO_FRAME ? null : share(stack, at);
    }

    /** Returns whether the enclosing attempt is one that this thread has from its {@link #origin}. */
    public static boolean isDetachedFrom(long[] stack, long id) {
        int at = indexOf(stack, id);
        return at != NO_FRAME && (stack[at] & DETACHED) != 0;
    }

    /** Returns the ticket of the enclosing attempt that a breaker has admitted; 0 if there is none. */
    public static long enclosingTicket(long[] stack, long id) {
        int at = indexOf(stack, id);
        return at == NO_FRAME ? 0 : stack[at + TICKET];
    }

    /**
     * Updates the tally of the enclosing attempt that a breaker has admitted.
     *
     * @return the previous tally; {@link AdmittedAttempt#ENDED} if there is no such attempt
     */
    public static long accumulate(long id, long value, LongBinaryOperator function) {
        long[] stack = ofThread();
        int at = indexOf(stack, id);
        if (at == NO_FRAME) {
            return AdmittedAttempt.ENDED;
        }
        if ((stack[at] & SHARED) != 0) {
            return attemptOf(stack, at).noticed().tally().getAndAccumulate(value, function);
        }
        long before = stack[at + TALLY];
        stack[at + TALLY] = function.applyAsLong(before, value);
        return before;
    }

    // ---- first attempts

    /** Enters a bulkhead's first attempt. Either {@link #pop} or {@link #take} must follow on this thread. */
    public static void push(long[] stack, long id) {
        push(stack, id, NO_TICKET);
    }

    /** Enters a breaker's first attempt. Either {@link #popTally} or {@link #take} must follow on this thread. */
    public static void push(long[] stack, long id, long ticket) {
        int top = (int) stack[TOP] + WORDS;
        long[] target = top < stack.length ? stack : install(Arrays.copyOf(stack, 2 * top));
        target[top] = id;
        target[top + TICKET] = ticket;
        target[top + TALLY] = 0;
        target[TOP] = top;
    }

    /**
     * Leaves a bulkhead's first attempt that has succeeded.
     *
     * @return false if the attempt has unfinished work; the stack is then unchanged
     */
    public static boolean pop(long id) {
        long[] stack = ofThread();
        int top = (int) stack[TOP];
        if (top > EMPTY && stack[top] == id) {
            stack[TOP] = top - WORDS;
            return true;
        }
        return popBySearch(stack, id);
    }

    /**
     * The slow path of {@link #pop}, for a frame that is shared or not on top. Also removes the frames above it, which
     * a stack overflow has left there.
     */
    private static boolean popBySearch(long[] stack, long id) {
        int at = indexOfEnding(stack, id, NO_TICKET);
        if (at == NO_FRAME) {
            return true;
        }
        boolean ended = (stack[at] & SHARED) == 0 || attemptOf(stack, at).work().endIfIdle();
        if (ended) {
            truncate(stack, at - WORDS);
        }
        return ended;
    }

    /** Leaves a breaker's first attempt that has succeeded, and returns its tally. */
    public static long popTally(long id, long ticket) {
        long[] stack = ofThread();
        int at = indexOfEnding(stack, id, ticket);
        if (at == NO_FRAME) {
            return 0;
        }
        long tally = (stack[at] & SHARED) == 0
                ? stack[at + TALLY]
                : attemptOf(stack, at).end(AdmittedAttempt.ENDED);
        truncate(stack, at - WORDS);
        return tally;
    }

    /**
     * Removes the frames of a first attempt that is pending, so that another thread can {@link #push} them again.
     *
     * @return false if another call has shared one of them or added to its tally; the stack is then unchanged
     */
    public static boolean dropUnnoticed(int frames) {
        long[] stack = ofThread();
        int below = (int) stack[TOP] - frames * WORDS;
        for (int at = (int) stack[TOP]; at > below; at -= WORDS) {
            if (at <= stack[FLOOR] || (stack[at] & SHARED) != 0 || stack[at + TALLY] != 0) {
                return false;
            }
        }
        stack[TOP] = below;
        return true;
    }

    /**
     * Leaves a first attempt whose call continues outside the fast path, and returns that attempt.
     *
     * @param ticket 0 for a bulkhead
     */
    public static AdmittedAttempt take(long id, long ticket) {
        long[] stack = ofThread();
        int own = indexOfEnding(stack, id, ticket);
        if (own == NO_FRAME) {
            return new AdmittedAttempt(id, ticket, /* tally= */ 0);
        }
        AdmittedAttempt taken = share(stack, own);
        // Layers are created from the outermost inward, so the frame of the call's bulkhead may be above this one.
        // Only a stack overflow leaves frames of breakers there.
        for (int at = (int) stack[TOP]; at >= own; at -= WORDS) {
            if (at == own || (stack[at] & BULKHEAD) == 0) {
                remove(stack, at);
            }
        }
        return taken;
    }

    /** Removes one frame, and moves the frames above it down. */
    private static void remove(long[] stack, int at) {
        int top = (int) stack[TOP];
        @Nullable Object[] attempts = attempts(stack);
        System.arraycopy(stack, at + 1, stack, at + 1 - WORDS, top - at);
        System.arraycopy(attempts, at + 1, attempts, at + 1 - WORDS, top - at);
        attempts[top] = null;
        stack[TOP] = top - WORDS;
    }

    /**
     * Returns the index of the frame of the first attempt that is ending, or {@link #NO_FRAME}. A bulkhead's frame is
     * found by its id, which may have become shared. A breaker's frame is found by its ticket, because the breaker of a
     * key may have been replaced during the attempt.
     */
    private static int indexOfEnding(long[] stack, long id, long ticket) {
        for (int at = (int) stack[TOP]; at > (int) stack[FLOOR]; at -= WORDS) {
            boolean isOwn = ticket == NO_TICKET ? (stack[at] & ~SHARED) == id : stack[at + TICKET] == ticket;
            if (isOwn) {
                return at;
            }
        }
        return NO_FRAME;
    }

    // ---- passing attempts to other threads

    /**
     * Shares and returns the attempts that this thread is in, outermost first, for use by other threads. Of a breaker,
     * it returns only the innermost, so that the result does not grow with the depth of a recursion.
     */
    public static AdmittedAttempt[] capture() {
        long[] stack = IDS.get() == 0 ? null : existing();
        if (stack == null || stack[TOP] == stack[FLOOR]) {
            return AdmittedAttempt.NONE;
        }
        Deque<AdmittedAttempt> captured = new ArrayDeque<>(2);
        for (int at = (int) stack[TOP]; at > (int) stack[FLOOR]; at -= WORDS) {
            long id = stack[at] & ~(SHARED | DETACHED);
            boolean isBreaker = (id & BULKHEAD) == 0;
            boolean isCaptured = isBreaker ? indexOf(stack, id) == at : hasWorkLeft(stack, at);
            if (isCaptured) {
                captured.push(share(stack, at));
            }
        }
        return captured.toArray(AdmittedAttempt.NONE);
    }

    /**
     * Enters attempts on this thread.
     *
     * @param hides whether they replace the attempts that the thread is in, because it works for another call now
     * @return the argument for {@link #unbind}
     */
    public static long bind(AdmittedAttempt[] entered, boolean hides) {
        boolean changesNothing = entered.length == 0 && (!hides || IDS.get() == 0);
        if (changesNothing) {
            return NOT_BOUND;
        }
        long[] stack = ofThread();
        // For unbind: the top in the upper half, and the floor in the lower half.
        long before = (stack[TOP] << 32) | stack[FLOOR];
        if (hides) {
            stack[FLOOR] = stack[TOP];
        }
        for (AdmittedAttempt each : entered) {
            push(stack, each.id() | SHARED, each.ticket());
            stack = ofThread(); // The push may have replaced the array.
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

    /**
     * Records that this thread runs an attempt for another thread, its <i>origin</i>, and flags the frames that it has
     * just {@linkplain #bind bound} as {@link #DETACHED}. {@link #endDetached} must follow.
     */
    public static void detach(Thread origin) {
        long[] stack = existing();
        if (stack != null) {
            attempts(stack)[ORIGIN] = origin;
            for (int at = (int) stack[TOP]; at > (int) stack[FLOOR]; at -= WORDS) {
                stack[at] |= DETACHED;
            }
        }
    }

    /** Ends this thread's work for its {@link #origin}. */
    public static void endDetached() {
        @Nullable Object[] attempts = ATTEMPTS.get();
        if (attempts != null) {
            attempts[ORIGIN] = null;
        }
    }

    /** Returns the thread for which this thread works, also through further threads; otherwise this thread. */
    public static Thread origin() {
        @Nullable Object[] attempts = ATTEMPTS.get();
        return attempts != null && attempts[ORIGIN] instanceof Thread origin ? origin : Thread.currentThread();
    }

    // ---- frames and their attempts

    /** Removes the frames above an index. */
    private static void truncate(long[] stack, int top) {
        for (int at = (int) stack[TOP]; at > top; at -= WORDS) {
            if ((stack[at] & SHARED) != 0) {
                attempts(stack)[at] = null;
            }
            stack[TOP] = at - WORDS;
        }
    }

    /** Returns the attempt of a frame that is already shared. */
    private static AdmittedAttempt attemptOf(long[] stack, int at) {
        return (AdmittedAttempt) Objects.requireNonNull(attempts(stack)[at]);
    }

    /** Shares a frame unless it is shared already, and returns its attempt. */
    private static AdmittedAttempt share(long[] stack, int at) {
        @Nullable Object[] attempts = attempts(stack);
        if ((stack[at] & SHARED) == 0) {
            attempts[at] = new AdmittedAttempt(stack[at], stack[at + TICKET], stack[at + TALLY]);
            stack[at] |= SHARED;
        }
        return ((AdmittedAttempt) Objects.requireNonNull(attempts[at])).noticed();
    }

    /** Returns this thread's {@link #ATTEMPTS}, grown to the length of its stack. */
    private static @Nullable Object[] attempts(long[] stack) {
        @Nullable Object[] attempts = ATTEMPTS.get();
        if (attempts == null || attempts.length < stack.length) {
            attempts = attempts == null ? new Object[stack.length] : Arrays.copyOf(attempts, stack.length);
            ATTEMPTS.set(attempts);
        }
        return attempts;
    }
}
