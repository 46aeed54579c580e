package dev.reknit.runtime.lock;

import java.time.Duration;

/**
 * Grants leases to the processes that share it. Each holder gets a higher fencing token than all before it, even those of
 * a store that was used earlier: see {@link #nextToken}. Thread-safe.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface LeaseStore extends AutoCloseable {
    /**
     * What became of a request.
     *
     * @param token of the new holder; 0 if another one has the lease
     * @param holder who has it, in words
     */
    record Answer(long token, String holder) {}

    /** How long a lease lasts if it is not renewed; zero if it lasts as long as the program. */
    Duration length();

    /**
     * Takes a lease if nobody has it.
     *
     * @throws IllegalStateException if the store cannot be reached, with what to do about it; the lease may have been taken, and then expires
     */
    Answer take(String name);

    /**
     * The same, with a token above one that a store of objects has seen. If an implementation cannot do that, such a store refuses its holders until its tokens
     * have caught up.
     */
    default Answer take(String name, long above) {
        return take(name);
    }

    /**
     * The same for a caller that waits only so long. A store may exceed a timeout that is too short for one request.
     *
     * @throws IllegalArgumentException if the store is misconfigured, so that waiting does not help
     */
    default Answer take(String name, long above, Duration timeout) {
        return take(name, above);
    }

    /**
     * The token of a new holder. It keeps up with the time, for the sake of other systems that have seen tokens of a place where locks were before.
     *
     * @param last that of the holder before; 0 if there was none
     * @param nowMillis since 1970
     */
    static long nextToken(long last, long above, long nowMillis) {
        return Math.max(Math.max(last, above) + 1, nowMillis);
    }

    /**
     * Makes a lease last for its length again.
     *
     * @return false if another one has got it
     * @throws IllegalStateException if the store cannot be reached
     */
    boolean renew(String name, long token);

    /**
     * Renews a lease, and keeps others from taking it for at least {@code minHold}, even if this process ends.
     *
     * @throws UnsupportedOperationException if the store cannot do that
     */
    default boolean renew(String name, long token, Duration minHold) {
        if (!minHold.isZero()) {
            throw new UnsupportedOperationException(
                    "the lock store " + this + " does not support minHold. Keep the locks in a folder or a database");
        }
        return renew(name, token);
    }

    /**
     * Lets the next one have a lease; does nothing if another one has it.
     *
     * @throws IllegalStateException if the store cannot be reached
     */
    void release(String name, long token);

    /**
     * Releases a lease with effect after the rest of a minimum hold time that {@link #renew(String, long, Duration)} has
     * set. The default suits a store that records hold times apart from leases.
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
