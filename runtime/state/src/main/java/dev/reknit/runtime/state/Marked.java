package dev.reknit.runtime.state;

/**
 * An object that carries the mark of its {@link Keeper}. Woven classes and tracked collections implement this
 * interface, and only the runtime calls it. Classes woven by releases without marks do not implement it; their changes
 * are found by comparison.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public interface Marked {
    /**
     * Returns the mark, which is volatile; 0 if the object never had one. It is negative if the next write outside a
     * scope must be {@linkplain Keeper#written(Marked) reported}.
     */
    long reknit$mark();

    /** Sets the mark. */
    void reknit$mark(long mark);
}
