package dev.reknit.runtime;

import dev.reknit.runtime.internal.TicketTransfer;
import dev.reknit.runtime.metrics.Counter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One policy of a method, which wraps calls in a {@link Layer}. It is built once per plan and shared by all calls, so
 * it must be thread-safe.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Policy {
    /** Returns the simple name of the policy's annotation, as shown in messages. */
    String name();

    /**
     * Returns the fast path; null if the policy need not see a first attempt that succeeds. If all policies return
     * null, a call costs no more than a {@code try} block.
     */
    default @Nullable Admission admission() {
        return null;
    }

    /**
     * Creates the layer for one call.
     *
     * @param ticket the result of this policy's admission; {@link Admission#NOT_ENTERED} if the call has not reached
     *     the admission, {@link Admission#LEFT} if the call has left it, {@link Admission#QUIET} if the policy has no
     *     admission
     */
    Layer around(Run run, long ticket);

    /**
     * Returns the counters to increment for a call that succeeds at once, without a {@link Layer} of this policy. Such
     * calls are counted once for all policies of a plan.
     *
     * @hidden Internal; not part of the API.
     */
    default List<Counter> successes() {
        return List.of();
    }

    /**
     * Returns how the ticket of a pending first attempt passes to the thread that ends it; null if such an attempt
     * needs the layer from the start, for instance because the policy tests results.
     *
     * @hidden Internal; not part of the API.
     */
    @SuppressWarnings("exports")
    default @Nullable TicketTransfer transfer() {
        return null;
    }

    /** Called when the policy's plan takes effect. Shared state must not be changed before this call. */
    default void activate() {}
}
