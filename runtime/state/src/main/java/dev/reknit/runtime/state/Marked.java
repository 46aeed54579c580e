package dev.reknit.runtime.state;

/**
 * An object that bears a mark of the {@link Keeper} that knows it. Woven classes and tracked collections implement it; nobody else calls
 * the methods. What was woven before there were marks does not, and has to be compared to know whether it was changed.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public interface Marked {
    /** The mark, which is volatile; 0 if the object never had one. Negative if the next write outside of a scope is to be {@linkplain Keeper#written(Marked) told}. */
    long reknit$mark();

    /** Sets the mark. */
    void reknit$mark(long mark);
}
