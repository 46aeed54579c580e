package dev.reknit.runtime;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Records a failure whose retries are exhausted under a class-level {@code @Retry}. Methods of such a class often call
 * one another, so one failure passes through several of them. Without this record, three attempts would become nine.
 *
 * <p>Failures are compared by identity, but some applications throw the same object repeatedly and on several threads.
 * A record therefore applies only to the calls that enclose the exhausted call. These are the calls on its thread's
 * stack and, if the exhausted call returned a stage, also:
 *
 * <ul>
 *   <li>calls whose attempt returned that stage or a dependent stage;
 *   <li>calls that receive the failure while the stage completes;
 *   <li>calls that waited for the stage and see the failure wrapped;
 *   <li>suspend functions within whose attempt the call was made.
 * </ul>
 *
 * <p>The table has a fixed size, because an enclosing call looks up the record almost at once. If the record is
 * overwritten first, the enclosing call retries. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class GivenUp {
    private static final int TABLE_SIZE = 256;

    /** The maximum number of causes that are examined, since causes may form a cycle. */
    private static final int MAX_CAUSES = 16;

    private static final AtomicReferenceArray<@Nullable GivenUp> KNOWN = new AtomicReferenceArray<>(TABLE_SIZE);
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final WeakReference<Throwable> failure;

    /** The identity hash code of the call's receiver, which the record must not retain. */
    private final int self;

    private final int policy;
    private final long thread;

    /** The token of the call's stage; null if it returned none. */
    private final @Nullable Object origin;

    /** The attempt of a suspend function within which the call was made, if any. */
    private final WeakReference<@Nullable SuspendedCall> coroutine;

    /** Whether an enclosing call is on the stack. If not, the record applies only while the stage completes. */
    private final boolean within;

    /** Whether the stage has completed, so that only a call that waited for it can still receive the failure. */
    private volatile boolean completed;

    private GivenUp(Throwable failure, Run run, int policy, boolean within) {
        this.failure = new WeakReference<>(failure);
        this.self = System.identityHashCode(run.self());
        this.origin = run.origin();
        this.coroutine = new WeakReference<>(SuspendedCall.around(run));
        this.policy = policy;
        this.thread = Thread.currentThread().getId();
        this.within = within;
    }

    /**
     * Records that a call has exhausted its retries.
     *
     * @param policy distinguishes the annotation of its class from those of other classes
     */
    public static void add(Throwable failure, Run run, int policy) {
        Object self = run.self();
        if (self == null) {
            return;
        }
        boolean within = isWithinAnother(self);
        if (within || run.method().asynchronous() || SuspendedCall.around(run) != null) {
            KNOWN.set(index(failure), new GivenUp(failure, run, policy, within));
        }
    }

    /** Records that the stage with a failure has completed, and has run its callbacks. */
    static void completed(Throwable failure) {
        GivenUp known = KNOWN.get(index(failure));
        if (known != null && !known.within && known.failure.get() == failure) {
            known.completed = true;
        }
    }

    /**
     * Returns whether an inner call has exhausted its retries on a failure or one of its causes, and removes that
     * record.
     */
    public static boolean remove(Throwable failure, Run run, int policy) {
        Throwable next = failure;
        for (int i = 0; next != null && i < MAX_CAUSES; i++) {
            int index = index(next);
            GivenUp known = KNOWN.get(index);
            boolean isWrapped = next != failure;
            if (known != null
                    && known.failure.get() == next
                    && known.self == System.identityHashCode(run.self())
                    && known.policy == policy
                    && (isWrapped
                            || known.appliesOnThisThread()
                            || run.follows(known.origin)
                            || known.isInCoroutineOf(run))) {
                KNOWN.compareAndSet(index, known, null);
                return true;
            }
            next = next.getCause();
        }
        return false;
    }

    private boolean isInCoroutineOf(Run run) {
        SuspendedCall attempt = coroutine.get();
        return attempt != null && attempt.isWithin(run);
    }

    private boolean appliesOnThisThread() {
        return !completed && thread == Thread.currentThread().getId();
    }

    private static int index(Throwable failure) {
        return System.identityHashCode(failure) & TABLE_SIZE - 1;
    }

    /**
     * Returns whether another guarded method of the object is on the stack. A woven body is recognized by its name; the
     * body of the current call has already returned. In a class that was woven after loading, the current call's own
     * frame is on the stack too.
     */
    private static boolean isWithinAnother(Object self) {
        return STACK.walk(frames -> {
            int guardedFrames = 0;
            for (StackWalker.StackFrame each : (Iterable<StackWalker.StackFrame>) frames::iterator) {
                if (each.getDeclaringClass().isInstance(self)) {
                    String name = each.getMethodName();
                    if (name.startsWith(GuardedMethod.BODY_PREFIX)) {
                        return true;
                    }
                    if (CallSites.hasGate(each.getDeclaringClass(), name)) {
                        guardedFrames++;
                    }
                    if (guardedFrames > 1) {
                        return true;
                    }
                }
            }
            return false;
        });
    }
}
