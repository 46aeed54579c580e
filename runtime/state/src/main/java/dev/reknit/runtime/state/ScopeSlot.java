package dev.reknit.runtime.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Has the log that one thread writes to while it is in a scope. Code that is woven asks for it before it writes anything, in scopes or not, so it is
 * found by the number of the thread in a table, which takes half the time that a {@link ThreadLocal} does. A place belongs to the first thread that
 * comes for it, until that has ended. Threads that come later have to share it, and then all that lead there ask their thread locals.
 *
 * <p>Outside of scopes even that is too much for a setter. So each thread has a flag, and while that is down, one byte says that there is no log. The
 * thread raises it before it opens a scope. Another one may come to share the flag at any time, so raising and lowering are atomic. To spare calls
 * that, the flag is not lowered when a scope ends, but when the thread has asked in vain a few times in a row.
 */
final class ScopeSlot {
    private static final int COUNT = 1 << 10;
    private static final ScopeSlot[] ALL = new ScopeSlot[COUNT];
    private static final VarHandle PLACE = MethodHandles.arrayElementVarHandle(ScopeSlot[].class);

    /**
     * From the flag of one thread to that of the next: more than a line of the cache. It is odd, so threads with one flag have one place. To multiply by it takes
     * two instructions less than to shift, as HotSpot's compiler has it.
     */
    private static final long STRIDE = 75;

    private static final int FLAG_COUNT = 1 << Character.SIZE;
    private static final byte[] FLAGS = new byte[FLAG_COUNT];
    private static final VarHandle FLAG = MethodHandles.arrayElementVarHandle(byte[].class);
    private static final byte DOWN = 0;
    private static final byte UP = 1;
    private static final byte UP_FOR_EVER = 2;

    /** Asking so many times in vain costs about what it does to lower the flag and raise it again. */
    static final int PATIENCE = 16;

    /** Stands where no thread has been. */
    private static final ScopeSlot FREE = new ScopeSlot(null);

    /** Stands where several have been. */
    private static final ScopeSlot SHARED = new ScopeSlot(null);

    static {
        Arrays.fill(ALL, FREE);
    }

    private final @Nullable Thread thread;

    /** Null while there is no scope, and while one is rolled back: nothing is logged then. */
    @Nullable
    UndoLog active;

    /** How often the thread may still ask in vain before the flag is lowered; 0 while a scope is open. */
    int patience = PATIENCE;

    private ScopeSlot(@Nullable Thread thread) {
        this.thread = thread;
    }

    /** A new one for this thread, in the place of the one that it may have. */
    static ScopeSlot ofThread() {
        ScopeSlot created = new ScopeSlot(Thread.currentThread());
        created.enter();
        return created;
    }

    /** One that is in no table, and never has a log. */
    static ScopeSlot ofNobody() {
        return new ScopeSlot(null);
    }

    /** Takes its place in the table, if the thread that it is for can have it. */
    void enter() {
        Thread self = Objects.requireNonNull(thread);
        int place = place(self);
        while (true) {
            ScopeSlot there = (ScopeSlot) PLACE.getVolatile(ALL, place);
            Thread owner = there.thread;
            boolean isFree = there != SHARED && (owner == null || owner == self || !owner.isAlive());
            if (PLACE.compareAndSet(ALL, place, there, isFree ? this : SHARED)) {
                if (isFree) {
                    raise();
                } else {
                    FLAG.setVolatile(FLAGS, flag(self), UP_FOR_EVER);
                }
                return;
            }
        }
    }

    /** This thread is about to open a scope. */
    void opening() {
        raise();
        patience = 0;
    }

    private static void raise() {
        int flag = flag(Thread.currentThread());
        if (FLAGS[flag] == DOWN) {
            boolean unused = FLAG.compareAndSet(FLAGS, flag, DOWN, UP);
        }
    }

    /**
     * The flag of this thread; 0 if it is down. Both branches do the same. Behind the test of its class, HotSpot's compiler keeps the thread in a
     * register; without it, a loop loads the thread from the stack for each write. {@code StateOutsideBenchmark} shows the difference.
     */
    @SuppressWarnings("DuplicateBranches")
    static int flag() {
        Thread thread = Thread.currentThread();
        return thread.getClass() == Thread.class ? FLAGS[flag(thread)] : FLAGS[flag(thread)];
    }

    /** The log that this thread writes to; null where it is in no scope. */
    static @Nullable UndoLog current() {
        Thread thread = Thread.currentThread();
        return FLAGS[flag(thread)] == DOWN ? null : find(thread);
    }

    private static @Nullable UndoLog find(Thread thread) {
        ScopeSlot slot = ALL[place(thread)];
        if (slot.thread != thread) {
            return slot == SHARED ? UndoLog.ofLocals() : null;
        }
        UndoLog log = slot.active;
        if (log == null && slot.patience > 0 && --slot.patience == 0) {
            boolean unused = FLAG.compareAndSet(FLAGS, flag(thread), UP, DOWN);
        }
        return log;
    }

    /** The log that another thread writes to; null where it is in no scope, or that cannot be told. */
    static @Nullable UndoLog of(Thread thread) {
        ScopeSlot slot = (ScopeSlot) PLACE.getVolatile(ALL, place(thread));
        return slot.thread == thread ? slot.active : null;
    }

    private static int flag(Thread thread) {
        return (int) (thread.getId() * STRIDE & (FLAG_COUNT - 1));
    }

    private static int place(Thread thread) {
        return (int) thread.getId() & (COUNT - 1);
    }
}
