package dev.reknit.runtime.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds the log that one thread writes to while it is in a scope. Woven code looks the log up before every write, in a
 * scope or not. So slots are found by thread id in a table, which takes half the time of a {@link ThreadLocal}. A table
 * position belongs to the first thread that claims it, until that thread ends. After a collision, all threads that map
 * to the position use their thread-local variable instead.
 *
 * <p>Outside scopes, even that lookup is too slow for a setter. So each thread has a one-byte flag; while it is clear,
 * the thread has no log. The thread sets it before it opens a scope. Another thread may start sharing the flag at any
 * time, so it is set and cleared atomically. To spare each call that cost, the flag is not cleared when a scope ends,
 * but after several consecutive lookups that found no log.
 *
 * @hidden Internal; not part of the API.
 */
public final class ScopeSlot {
    private static final int COUNT = 1 << 10;
    private static final ScopeSlot[] ALL = new ScopeSlot[COUNT];
    private static final VarHandle POSITION = MethodHandles.arrayElementVarHandle(ScopeSlot[].class);

    /**
     * The distance between the flags of consecutive threads: more than a cache line. It is odd, so threads that share a
     * flag also share a table position. In HotSpot's compiled code, this multiplication takes two instructions fewer
     * than a shift.
     */
    private static final long STRIDE = 75;

    private static final int FLAG_COUNT = 1 << Character.SIZE;
    private static final byte[] FLAGS = new byte[FLAG_COUNT];
    private static final VarHandle FLAG = MethodHandles.arrayElementVarHandle(byte[].class);
    private static final byte CLEAR = 0;
    private static final byte SET = 1;

    /** The flag of threads that have collided. None of them may clear it, since another may be in a scope. */
    private static final byte SET_FOREVER = 2;

    /**
     * The number of lookups without a log after which the flag is cleared. That many lookups cost about as much as
     * clearing the flag and setting it again.
     */
    static final int MAX_WAIT = 16;

    /** Whether any state has a {@link WriteGuard}. Set before that state is published; until then, barriers skip it. */
    static boolean hasWriteGuards;

    /** Whether a thread has ever begun an atomic call. Not volatile, since a thread needs only its own write. */
    static boolean hasAtomicCalls;

    /** Whether a concurrent map has ever returned its key set. Set before that key set is published. */
    static boolean hasKeySetViews;

    /** Marks a position that no thread has claimed. */
    private static final ScopeSlot FREE = new ScopeSlot(null);

    /** Marks a position on which threads have collided. */
    private static final ScopeSlot COLLIDED = new ScopeSlot(null);

    static {
        Arrays.fill(ALL, FREE);
    }

    private final @Nullable Thread thread;

    /** The thread's log; null while no scope is open and during a rollback, when nothing is logged. */
    @Nullable
    UndoLog active;

    /**
     * The number of further lookups that may find no log before the flag is cleared. 0 stops the countdown. That is
     * the value while a scope is open, since a paused log is not found either; {@link UndoLog#close} resets it.
     */
    int timeout = MAX_WAIT;

    private ScopeSlot(@Nullable Thread thread) {
        this.thread = thread;
    }

    /** Creates a slot for this thread, replacing any previous one. */
    static ScopeSlot ofThread() {
        ScopeSlot created = new ScopeSlot(Thread.currentThread());
        created.enter();
        return created;
    }

    /** Creates a slot that is not in the table, and never has a log. */
    static ScopeSlot ofNobody() {
        return new ScopeSlot(null);
    }

    /** Claims this thread's table position, or marks it as collided if another live thread has it. */
    void enter() {
        Thread self = Objects.requireNonNull(thread);
        int position = position(self);
        while (true) {
            ScopeSlot there = (ScopeSlot) POSITION.getVolatile(ALL, position);
            Thread owner = there.thread;
            boolean isFree = there != COLLIDED && (owner == null || owner == self || !owner.isAlive());
            boolean isUpdated = POSITION.compareAndSet(ALL, position, there, isFree ? this : COLLIDED);
            if (isUpdated) {
                if (isFree) {
                    setFlag();
                } else {
                    FLAG.setVolatile(FLAGS, flagIndex(self), SET_FOREVER);
                }
                return;
            }
        }
    }

    /** Sets the flag, before this thread opens a scope. */
    void opening() {
        setFlag();
        timeout = 0;
    }

    private static void setFlag() {
        int flag = flagIndex(Thread.currentThread());
        if (FLAGS[flag] == CLEAR) {
            boolean _ = FLAG.compareAndSet(FLAGS, flag, CLEAR, SET);
        }
    }

    /**
     * Returns this thread's flag; 0 if it is clear. The two branches are identical on purpose. After the class test,
     * HotSpot's compiler keeps the thread in a register; without it, a loop reloads the thread from the stack for each
     * write. {@code StateOutsideBenchmark} shows the difference.
     */
    @SuppressWarnings("DuplicateBranches")
    static int flag() {
        Thread thread = Thread.currentThread();
        return thread.getClass() == Thread.class ? FLAGS[flagIndex(thread)] : FLAGS[flagIndex(thread)];
    }

    /** Returns this thread's log, or null if it is in no scope. */
    static @Nullable UndoLog current() {
        Thread thread = Thread.currentThread();
        return FLAGS[flagIndex(thread)] == CLEAR ? null : find(thread);
    }

    private static @Nullable UndoLog find(Thread thread) {
        ScopeSlot slot = ALL[position(thread)];
        if (slot.thread != thread) {
            return slot == COLLIDED ? UndoLog.ofThreadLocal() : null;
        }
        UndoLog log = slot.active;
        if (log == null && slot.timeout > 0) {
            slot.timeout--;
            if (slot.timeout == 0) {
                boolean _ = FLAG.compareAndSet(FLAGS, flagIndex(thread), SET, CLEAR);
            }
        }
        return log;
    }

    /** Returns another thread's log; null if that thread is in no scope, or shares its table position. */
    public static @Nullable UndoLog of(Thread thread) {
        ScopeSlot slot = (ScopeSlot) POSITION.getVolatile(ALL, position(thread));
        return slot.thread == thread ? slot.active : null;
    }

    /**
     * Returns whether the log of another thread refers to an object. Reads the logs without synchronization, and misses
     * those that are paused, or whose threads share a table position.
     */
    public static boolean isLoggedByAnotherThread(Object object) {
        for (ScopeSlot slot : ALL) {
            UndoLog log = slot.active;
            if (log != null
                    && slot.thread != Thread.currentThread()
                    && Arrays.stream(log.references).anyMatch(each -> each == object)) {
                return true;
            }
        }
        return false;
    }

    private static int flagIndex(Thread thread) {
        return (int) (thread.threadId() * STRIDE & (FLAG_COUNT - 1));
    }

    private static int position(Thread thread) {
        return (int) thread.threadId() & (COUNT - 1);
    }

    /** Like {@link #current}, before a change of a tracked collection. */
    static @Nullable UndoLog beforeChange(Object collection) {
        checkWrite(collection);
        UndoLog log = current();
        if (log != null && log.transaction() != null) {
            ReadLog.writing(collection, log);
        }
        return log;
    }

    /** Returns false if this thread is certainly in no atomic call. */
    public static boolean mayBeInAtomicCall() {
        return hasAtomicCalls && AtomicThreads.mayIncludeCurrent();
    }

    /** The {@linkplain ReadLog read barrier} of a tracked collection. It must precede the read. */
    public static void beforeRead(Marked collection) {
        if (mayBeInAtomicCall()) {
            ReadLog.readingCollection(collection);
        }
    }

    /** Like {@link #beforeRead}, before a map returns a key set that has no barriers. */
    public static void beforeKeySetView(Marked map) {
        if (!hasKeySetViews) {
            hasKeySetViews = true;
        }
        beforeRead(map);
    }

    /** As {@link WriteGuard#check}, without loading that class. */
    static boolean checkWrite(@Nullable Object object) {
        return hasWriteGuards && object instanceof Marked part && WriteGuard.check(part);
    }
}
