package dev.reknit.runtime;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Failures for which a policy of a class has done all it could. Methods of such a class often call one another, and one failure then
 * passes several of them: three retries of three retries would be nine, where somebody wrote down three.
 *
 * <p>A failure is known by its identity, and some programs throw one object again and again, on several threads at once. So it counts for
 * the calls around the one that gave up, and for no others: for those whose frames were on the stack of its thread and, if it gave a stage,
 * for those whose attempt gave that stage or one made from it, that learn of the failure while the stage is being completed, or that have
 * waited for it, who find it wrapped. There is a fixed number of places, since hardly any time passes until a call further out asks; if a
 * failure loses its place to another, that call retries. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class GivenUp {
    private static final int PLACES = 256;

    /** Exceptions that wrap one another may do so in a circle. */
    private static final int MOST_CAUSES = 16;

    private static final AtomicReferenceArray<@Nullable GivenUp> KNOWN = new AtomicReferenceArray<>(PLACES);
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final WeakReference<Throwable> failure;
    private final int self;
    private final int policy;
    private final long thread;

    /** Stands for the call in stages; null if it gave none. */
    private final @Nullable Object origin;

    /** The attempt of a suspend function within which the call was made, if any. */
    private final WeakReference<@Nullable SuspendedCall> coroutine;

    /** Whether frames of a call further out are on the stack; else it counts while the stage is completed. */
    private final boolean within;

    /** Whether the stage is complete, so that only who has waited for it may still hear of the failure. */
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
     * A call has given up.
     *
     * @param policy tells apart what its class says from what other classes say
     */
    public static void add(Throwable failure, Run run, int policy) {
        Object self = run.self();
        if (self == null) {
            return;
        }
        boolean within = isWithinAnother(self);
        if (within || run.method().asynchronous() || SuspendedCall.around(run) != null) {
            KNOWN.set(place(failure), new GivenUp(failure, run, policy, within));
        }
    }

    /** The stage that gave a failure is completed, and whoever was to be told has heard of it. */
    static void completed(Throwable failure) {
        GivenUp known = KNOWN.get(place(failure));
        if (known != null && !known.within && known.failure.get() == failure) {
            known.completed = true;
        }
    }

    /** Whether a call within another has given up on a failure, or on one that caused it; asked once by each call. */
    public static boolean remove(Throwable failure, Run run, int policy) {
        Throwable next = failure;
        for (int i = 0; next != null && i < MOST_CAUSES; i++) {
            int place = place(next);
            GivenUp known = KNOWN.get(place);
            if (known != null
                    && known.failure.get() == next
                    && known.self == System.identityHashCode(run.self())
                    && known.policy == policy
                    && (next != failure
                            || known.isHeardOfHere()
                            || run.follows(known.origin)
                            || known.isInCoroutineOf(run))) {
                KNOWN.compareAndSet(place, known, null);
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

    private boolean isHeardOfHere() {
        return !completed && thread == Thread.currentThread().getId();
    }

    private static int place(Throwable failure) {
        return System.identityHashCode(failure) & PLACES - 1;
    }

    /**
     * Whether a guarded method of the object is on the stack beside the one that gives up. The body of a woven method has a name of its own,
     * and that of the one that gives up has returned; where the weaver could add no method, its own frame is there, too.
     */
    private static boolean isWithinAnother(Object self) {
        return STACK.walk(frames -> {
            int own = 0;
            for (StackWalker.StackFrame each : (Iterable<StackWalker.StackFrame>) frames::iterator) {
                if (each.getDeclaringClass().isInstance(self)) {
                    String name = each.getMethodName();
                    if (name.startsWith(GuardedMethod.BODY_PREFIX)
                            || (CallSites.hasGate(each.getDeclaringClass(), name) && ++own > 1)) {
                        return true;
                    }
                }
            }
            return false;
        });
    }
}
