package dev.reknit.runtime.state;

import java.util.function.Consumer;

/**
 * What an {@link Undo} names where an entry is about more than one object. A class, since each entry is asked for it,
 * and that is quicker.
 *
 * @hidden Internal; not part of the API.
 */
public abstract class Several {
    /** Gives each. */
    public abstract void forEach(Consumer<Object> to);

    /** Gives those of which it cannot be said that they hold what they held. */
    public void forEachChanged(Consumer<Object> to) {
        forEach(to);
    }
}
