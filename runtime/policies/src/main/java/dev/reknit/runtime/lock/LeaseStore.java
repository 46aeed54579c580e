package dev.reknit.runtime.lock;

import java.time.Duration;

/**
 * Grants leases to the processes that share this store. Each holder gets a higher fencing token than all previous
 * holders, including holders in a lock store that was used earlier; see {@link #nextToken}. Thread-safe.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface LeaseStore extends AutoCloseable {
    /**
     * The result of a request for a lease.
     *
     * @param token the fencing token of the new holder; 0 if another holder has the lease
     * @param holder a description of the holder
     */
    record Answer(long token, String holder) {}

    /** Returns how long a lease lasts without a renewal; zero if it lasts as long as the process. */
    Duration length();

    /**
     * Acquires a lease if it is free.
     *
     * @throws IllegalStateException if the store cannot be reached, with the remedy; the lease may have been
     *     taken, and then expires
     */
    Answer take(String name);

    /**
     * Acquires a lease whose token exceeds {@code above}, a token that an object store has already seen. If an
     * implementation cannot guarantee this, the object store rejects the lease's holders until their tokens have caught
     * up.
     */
    default Answer take(String name, long above) {
        return take(name);
    }

    /**
     * Acquires a lease, with a timeout. A store may exceed a timeout that is too short for one request.
     *
     * @throws IllegalArgumentException if the store is misconfigured, so that waiting does not help
     */
    default Answer take(String name, long above, Duration timeout) {
        return take(name, above);
    }

    /**
     * Computes the token of a new holder. Tokens keep up with the clock, so that they still increase after a move to
     * another lock store.
     *
     * @param last the token of the previous holder; 0 if there was none
     * @param nowMillis since 1970
     */
    static long nextToken(long last, long above, long nowMillis) {
        return Math.max(Math.max(last, above) + 1, nowMillis);
    }

    /**
     * Renews a lease for its full length.
     *
     * @return false if it has another holder
     * @throws IllegalStateException if the store cannot be reached
     */
    boolean renew(String name, long token);

    /**
     * Renews a lease, and prevents other holders from acquiring it for at least {@code minHold}, even if this process
     * ends.
     *
     * @throws UnsupportedOperationException if the store does not support a minimum hold time
     */
    default boolean renew(String name, long token, Duration minHold) {
        if (!minHold.isZero()) {
            throw new UnsupportedOperationException(
                    "the lock store " + this + " does not support minHold. Keep the locks in a folder or a database");
        }
        return renew(name, token);
    }

    /**
     * Releases a lease; does nothing if it has another holder.
     *
     * @throws IllegalStateException if the store cannot be reached
     */
    void release(String name, long token);

    /**
     * Releases a lease, effective once the remainder of the minimum hold time set by {@link #renew(String, long,
     * Duration)} has elapsed. The default implementation suits a store that records hold times separately from leases.
     *
     * @return false if the store found that the lease had been lost
     */
    default boolean release(String name, long token, Duration minHold) {
        release(name, token);
        return true;
    }

    @Override
    void close();
}
