package dev.reknit.runtime.encoding;

import dev.reknit.runtime.state.CommitListener;
import org.jspecify.annotations.Nullable;

/**
 * What is known of an object that has a state of its own in a store. Others refer to it by its name and key, never with a copy of its state. Found with
 * its lock.
 *
 * @hidden Internal; not part of the API.
 */
public interface StateOwner extends CommitListener {
    /** Whether an object is the one; a copy that was made without a constructor has its lock, too. */
    boolean isOf(Object object);

    /** What tells it from the others of its class; null if it is the only one. */
    @Nullable
    String key();

    /** Why it cannot be made from its key when there is no such object; null if it can. */
    @Nullable
    String whyNotMade();
}
