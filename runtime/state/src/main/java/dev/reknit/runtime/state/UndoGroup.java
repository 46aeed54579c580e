package dev.reknit.runtime.state;

import java.util.function.Consumer;

/**
 * A group of objects, for an {@link Undo} entry that covers more than one. It is a class rather than an interface
 * because every entry is tested for it, and a class test is faster.
 *
 * @hidden Internal; not part of the API.
 */
public abstract class UndoGroup {
    /** Enumerates the objects. */
    public abstract void forEach(Consumer<Object> to);

    /** Enumerates the objects that are not known to be unchanged. */
    public void forEachChanged(Consumer<Object> to) {
        forEach(to);
    }
}
