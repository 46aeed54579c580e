package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The fast path of a policy: admits a first attempt and records its success. Woven code calls it directly, without a
 * {@link Run}, so it allocates nothing. Every other outcome goes to the policy's {@link Layer}, which receives the
 * ticket. Must be thread-safe.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Admission {
    /** The ticket of a call that has not reached this policy. */
    long NOT_ENTERED = Long.MIN_VALUE;

    /** The ticket of a call that needs no action on success: {@link #leave} is not called. */
    long QUIET = 0;

    /** The ticket of a call that has already left this policy. */
    long LEFT = Long.MIN_VALUE + 1;

    /** Admits every call and observes none. */
    Admission NONE = new Admission() {
        @Override
        public long enter(@Nullable Object self, @Nullable Object key) {
            return QUIET;
        }

        @Override
        public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
            return true;
        }
    };

    /** Admits every call, and passes every result to the layer. */
    Admission ASK_LAYER = new Admission() {
        @Override
        public long enter(@Nullable Object self, @Nullable Object key) {
            return 1;
        }

        @Override
        public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
            return false;
        }
    };

    /** Sends every call through the layers. */
    Admission DETOUR = new Admission() {
        @Override
        public long enter(@Nullable Object self, @Nullable Object key) {
            throw SlowPathSignal.TAKEN;
        }

        @Override
        public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
            return false;
        }
    };

    /**
     * Admits the first attempt of a call.
     *
     * @param self the object; null in a static method
     * @param key the argument whose parameter is marked as the key; null if none is
     * @return a ticket, which is neither {@link #NOT_ENTERED} nor {@link #LEFT}
     * @throws Throwable to reject the call, which the enclosing policies see as its outcome; or {@link SlowPathSignal},
     *     to let {@link Layer#before} decide
     */
    long enter(@Nullable Object self, @Nullable Object key) throws Throwable;

    /**
     * Records that the first attempt has returned. Not called for {@link #QUIET}, if the attempt threw, or if an inner
     * policy needs its layer.
     *
     * @return false to let the {@link Layer} decide instead, with the same ticket; the method must then change nothing
     */
    boolean leave(long ticket, @Nullable Object self, @Nullable Object key);

    /**
     * As {@link #leave(long, Object, Object)}, for callers that pass the result.
     *
     * @param result for an asynchronous method, a future that has succeeded
     */
    default boolean leave(long ticket, @Nullable Object self, @Nullable Object key, @Nullable Object result) {
        return leave(ticket, self, key);
    }
}
