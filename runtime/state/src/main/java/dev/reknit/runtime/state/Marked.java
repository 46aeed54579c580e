package dev.reknit.runtime.state;

/**
 * An object with a <i>mark</i>: a {@code long} field that holds a dirty flag, identifies the {@link ChangeTracker} of
 * the durable object that contains it, and gives the object's id in checkpoints. Woven classes and tracked collections
 * implement this interface, and only the runtime calls it.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public interface Marked {
    /**
     * Returns the mark, which is volatile; 0 if the object never had one. It is negative if the next write outside a
     * scope must be {@linkplain ChangeTracker#written(Marked) reported}.
     */
    long reknit$mark();

    /** Sets the mark. */
    void reknit$mark(long mark);

    /** Returns the {@linkplain NewObjects creation} of an object that a call has created; otherwise a lower value. */
    default long reknit$birth() {
        return 0;
    }
}
