package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Runs Kotlin's suspend functions. The runtime does not depend on Kotlin, so {@code reknit-kotlin} implements this.
 *
 * @hidden Internal; not part of the API.
 */
public interface Coroutines {
    /**
     * Starts a guarded call, whose attempts return {@link SuspendedCall}s, and resumes the caller with its outcome.
     *
     * @return the result if the call has ended already, or else Kotlin's marker for a suspension
     */
    @Nullable
    Object suspend(DeferredResult.Call<Object> call, Object continuation, Class<?> valueType);

    /** Returns the innermost attempt that a continuation belongs to; null if there is none. */
    @Nullable
    SuspendedCall enclosing(Object continuation);
}
