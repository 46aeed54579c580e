package dev.reknit.runtime;

import dev.reknit.runtime.internal.Unloading;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * The state that all attempts of one guarded call share. A call that was sent to another machine continues after its
 * attempt has ended. The next attempt learns from this state that it continues the same call, which must not be applied
 * twice. A new call starts with no state.
 *
 * <p>An attempt gets the memory from {@link #of}. It calls {@link #leave} with the <i>content</i>, which identifies
 * what it has sent, and {@link #threw} if it then fails. The next attempt reads {@link #content()}.
 *
 * <p>The first attempt runs before the {@link Run} exists, so it leaves its content in a thread local. If the call
 * needs no {@code Run}, no code runs afterwards to clean up, and the thread-local entry stays until the thread's next
 * call. The entry therefore refers to the object and the failure weakly, and the content must refer to neither.
 *
 * @hidden Internal; not part of the API.
 */
public final class CallMemory {
    /** What the latest attempt on this thread has left; {@link #recall} moves it to the run. */
    private static final ThreadLocal<@Nullable Remainder> REMAINDER = Unloading.threadLocal();

    /** The run whose attempt this thread is making; null on the fast path, unless another call encloses it. */
    private static final ThreadLocal<@Nullable Run> ATTEMPTING = new ThreadLocal<>();

    private final @Nullable Object self;
    private final Method method;
    private volatile @Nullable Object content;

    /**
     * The content that an attempt has left in the thread local.
     *
     * @param thrown the attempt's failure; null if the attempt returned
     */
    private record Remainder(
            WeakReference<@Nullable Object> self,
            Method method,
            Object content,
            @Nullable WeakReference<Throwable> thrown) {
        boolean isOf(CallMemory call, @Nullable Throwable failure) {
            return self.refersTo(call.self)
                    && method.equals(call.method)
                    && (thrown == null ? failure == null : failure != null && thrown.refersTo(failure));
        }
    }

    CallMemory(@Nullable Object self, Method method) {
        this.self = self;
        this.method = method;
    }

    /** Returns the memory of the call that this thread is attempting. Each attempt calls this method once. */
    public static CallMemory of(Object self, Method method) {
        Run run = ATTEMPTING.get();
        return run != null && run.self() == self && run.method().method().equals(method)
                ? run.memory()
                : new CallMemory(self, method);
    }

    /** Returns whether the next attempt of a run continues the call that has ended with a failure. */
    public static boolean isRemembered(Run run, Throwable failure) {
        Remainder remainder = REMAINDER.get();
        return run.memory().content != null || (remainder != null && remainder.isOf(run.memory(), failure));
    }

    /** Returns the content that an earlier attempt has left, or null. */
    public @Nullable Object content() {
        return content;
    }

    /** Leaves content for the next attempt, on this thread or another. */
    public void leave(Object content) {
        this.content = content;
        REMAINDER.set(new Remainder(new WeakReference<>(self), method, content, /* thrown= */ null));
    }

    /** Notes that the attempt ends with a failure, and that the next one continues the same call. */
    public void threw(Throwable failure) {
        Object known = content;
        if (known != null) {
            REMAINDER.set(new Remainder(new WeakReference<>(self), method, known, new WeakReference<>(failure)));
        }
    }

    /** Notes that the call has changed nothing, so that the next attempt is a new call. */
    public void clear() {
        content = null;
        if (REMAINDER.get() != null) {
            REMAINDER.remove();
        }
    }

    /**
     * Takes over the content that the first attempt has left in the thread local; the driver calls it once the run
     * exists. If a policy rejected that attempt, any content found there belongs to an earlier call, and is discarded.
     *
     * @param failure the failure of the attempt; null if the attempt returned
     */
    void recall(@Nullable Throwable failure) {
        Remainder remainder = REMAINDER.get();
        if (remainder != null) {
            REMAINDER.remove();
            if (remainder.isOf(this, failure)) {
                content = remainder.content;
            }
        }
    }

    /** Sets the run whose attempts this thread makes from now on, or null for none. Returns the previous run. */
    static @Nullable Run swapAttempting(@Nullable Run run) {
        Run before = ATTEMPTING.get();
        if (run != before) {
            ATTEMPTING.set(run);
        }
        return before;
    }
}
