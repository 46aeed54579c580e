package dev.reknit.runtime.lock;

import java.time.Duration;

/**
 * Says which program has which lease, for all that use the same place. Each who gets a lease gets a higher token than those before, also than those of another
 * store that was used before: see {@link #nextToken}. Safe for use by several threads.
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
     * Lets the next one have a lease; does nothing if another one has it.
     *
     * @throws IllegalStateException if the store cannot be reached
     */
    void release(String name, long token);

    @Override
    void close();
}
