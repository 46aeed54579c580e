package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.stored.Shape;

/**
 * Implemented by woven classes whose objects can be saved. The weaver generates all methods, and only the runtime calls
 * them.
 *
 * <p>Such a class also has <ul> <li>a synthetic constructor that takes a {@link StateReader}, unless it is a durable
 * class. It calls the same constructor of the superclass, or the no-argument constructor of an unwoven superclass, and
 * then reads the final fields; <li>the constant {@code private static final String reknit$state}, which {@link Shape}
 * reads. </ul>
 *
 * <p>The state consists of every field that is not static, transient, ephemeral or redundant. Fields are written and
 * read in the order of the constant, those of the superclass first.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public interface Saveable {
    /** Writes the final fields. */
    void reknit$saveFinal(StateWriter to);

    /** Writes the non-final fields. */
    void reknit$save(StateWriter to);

    /** Reads the non-final fields. */
    void reknit$load(StateReader from);

    /**
     * Reads the final fields for an already constructed object. Skips primitive values, and restores referenced objects
     * in place through {@link StateReader#refill}.
     */
    void reknit$refill(StateReader from);
}
