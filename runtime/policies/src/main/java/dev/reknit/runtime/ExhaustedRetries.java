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
public final class ExhaustedRetries {
    private static final int TABLE_SIZE = 256;

    /** The maximum number of causes that are examined, since causes may form a cycle. */
    private static final int MAX_CAUSES = 16;

    /** The records, each at the {@link #index} of its failure. */
    private static final AtomicReferenceArray<@Nullable ExhaustedRetries> RECORDS =
            new AtomicReferenceArray<>(TABLE_SIZE);

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final WeakReference<Throwable> failure;

    /** The identity hash code of the call's receiver, which the record must not retain. */
    private final int selfHash;

    /** Identifies the class-level annotation. A record applies only to calls under the same one. */
    private final int policy;

    /** The id of the thread on which the retries were exhausted. */
    private final long thread;

    /** The token of the call's stage; null if it returned none. */
    private final @Nullable Object stageToken;

    /** The attempt of a suspend function within which the call was made, if any. */
    private final WeakReference<@Nullable SuspendedCall> coroutine;

    /** Whether an enclosing call is on the stack. If not, the record applies only while the stage completes. */
    private final boolean isEnclosedOnStack;

    /** Whether the stage has completed, so that only a call that waited for it can still receive the failure. */
    private volatile boolean isStageCompleted;

    private ExhaustedRetries(Throwable failure, Run run, int policy, boolean isEnclosedOnStack) {
        this.failure = new WeakReference<>(failure);
        this.selfHash = System.identityHashCode(run.self());
        this.stageToken = run.stageToken();
        this.coroutine = new WeakReference<>(SuspendedCall.around(run));
        this.policy = policy;
        this.thread = Thread.currentThread().threadId();
        this.isEnclosedOnStack = isEnclosedOnStack;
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
        boolean isEnclosedOnStack = isWithinAnother(self);
        // A record is needed only if another call may enclose this one.
        if (isEnclosedOnStack || run.method().asynchronous() || SuspendedCall.around(run) != null) {
            RECORDS.set(index(failure), new ExhaustedRetries(failure, run, policy, isEnclosedOnStack));
        }
    }

    /** Records that the stage with a failure has completed, and has run its callbacks. */
    static void completed(Throwable failure) {
        ExhaustedRetries record = RECORDS.get(index(failure));
        if (record != null && !record.isEnclosedOnStack && record.failure.get() == failure) {
            record.isStageCompleted = true;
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
            ExhaustedRetries record = RECORDS.get(index);
            // A call that sees the failure wrapped is taken to have waited for the exhausted call.
            boolean isWrapped = next != failure;
            if (record != null
                    && record.failure.get() == next
                    && record.selfHash == System.identityHashCode(run.self())
                    && record.policy == policy
                    && (isWrapped || record.isEnclosedBy(run))) {
                RECORDS.compareAndSet(index, record, null);
                return true;
            }
            next = next.getCause();
        }
        return false;
    }

    /** Returns whether a call that has received the failure unwrapped encloses the exhausted call. */
    private boolean isEnclosedBy(Run run) {
        return appliesOnThisThread() || run.hasReturnedStageOf(stageToken) || isInCoroutineOf(run);
    }

    private boolean isInCoroutineOf(Run run) {
        SuspendedCall attempt = coroutine.get();
        return attempt != null && attempt.isWithin(run);
    }

    /** Covers the calls on the stack, and those that receive the failure while the stage completes. */
    private boolean appliesOnThisThread() {
        return !isStageCompleted && thread == Thread.currentThread().threadId();
    }

    private static int index(Throwable failure) {
        return System.identityHashCode(failure) & (TABLE_SIZE - 1);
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
