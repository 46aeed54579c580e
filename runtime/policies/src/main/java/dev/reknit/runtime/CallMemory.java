package dev.reknit.runtime;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * What all attempts of one guarded call have in common. For a method whose call goes on when its attempt has ended, as one that was sent to another machine: the next attempt finds
 * here that it is the same call, which must not be made twice. Whoever calls the method anew finds nothing.
 *
 * <p>The first attempt is made before there is a {@link Run}, which therefore takes what that has left with its thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class CallMemory {
    private static final ThreadLocal<@Nullable CallMemory> LEFT = new ThreadLocal<>();
    private static final ThreadLocal<@Nullable Run> ATTEMPTING = new ThreadLocal<>();

    private final @Nullable Object self;
    private final Method method;
    private volatile @Nullable Object content;

    /** What the attempt threw that has left this with its thread; null if it returned. */
    private volatile @Nullable Throwable thrown;

    CallMemory(@Nullable Object self, Method method) {
        this.self = self;
        this.method = method;
    }

    /** That of the call which this thread makes an attempt of. To be asked once by each attempt. */
    public static CallMemory of(Object self, Method method) {
        Run run = ATTEMPTING.get();
        return run != null && run.self() == self && run.method().method().equals(method)
                ? run.memory()
                : new CallMemory(self, method);
    }

    /** Returns whether the next attempt of a run continues the call that has ended with a failure. */
    public static boolean isRemembered(Run run, Throwable failure) {
        CallMemory left = LEFT.get();
        return run.memory().content != null
                || (left != null
                        && left.thrown == failure
                        && left.self == run.self()
                        && left.method.equals(run.method().method()));
    }

    /** What an attempt before this one has left; null for nothing. */
    public @Nullable Object content() {
        return content;
    }

    /** Leaves something for the next attempt, which this thread begins, or another one. */
    public void leave(Object content) {
        this.content = content;
        LEFT.set(this);
    }

    /** The attempt ends with a failure, and the next one is the same call all the same. */
    public void threw(Throwable failure) {
        thrown = failure;
    }

    /** The call has changed nothing: the next attempt is another one. */
    public void clear() {
        content = null;
        if (LEFT.get() != null) {
            LEFT.remove();
        }
    }

    /**
     * Takes up what the first attempt has left with this thread. If a policy has rejected that, what is there is of an earlier call.
     *
     * @param failure of the attempt; null if it returned
     */
    void recall(@Nullable Throwable failure) {
        CallMemory left = LEFT.get();
        if (left != null) {
            LEFT.remove();
            if (left.self == self && left.method.equals(method) && left.thrown == failure) {
                content = left.content;
            }
        }
    }

    /** This thread makes attempts of a run from now on; null for none. Gives the run before. */
    static @Nullable Run attempting(@Nullable Run run) {
        Run before = ATTEMPTING.get();
        if (run == null && before != null) {
            ATTEMPTING.remove();
        } else if (run != before) {
            ATTEMPTING.set(run);
        }
        return before;
    }
}
