package dev.reknit.runtime.encoding.types;

/**
 * Assigns the ids (<i>numbers</i>) by which encoded objects refer to each other. Objects are distinguished by identity,
 * so shared references and cycles survive decoding.
 *
 * @hidden Internal; not part of the API.
 */
public abstract class Numbers {
    /** Returns the number of an object, or 0 if it has none yet. */
    public abstract long find(Object object);

    /** Assigns the next number to an object that has none. */
    public abstract long add(Object object);

    /** Returns the number of an object. If it had none, assigns one and returns it negated. */
    public long findOrAdd(Object object) {
        long number = find(object);
        return number != 0 ? number : -add(object);
    }
}
