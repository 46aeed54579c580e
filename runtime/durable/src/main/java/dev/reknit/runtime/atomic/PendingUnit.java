package dev.reknit.runtime.atomic;

/**
 * An atomic unit that ends with the {@link OuterTransaction} around it. Its thread has it, and ends it.
 *
 * @hidden Internal; not part of the API.
 */
public interface PendingUnit {
    /** The unit. */
    AtomicUnit unit();

    /** Whether it could end now: this is its thread, and no method goes on whose changes may still be taken back by themselves. */
    boolean isFree();

    /**
     * Keeps all that was changed in it, if the transaction commits.
     *
     * @throws RuntimeException what kept it from that; all is as it was then. Or it is not known whether it is kept; the message says so
     */
    void commit();

    /** Takes back all that was changed in it. */
    void takeBack();
}
