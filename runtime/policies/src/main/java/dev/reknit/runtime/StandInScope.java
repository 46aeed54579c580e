package dev.reknit.runtime;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;

/**
 * Rolls back a failed alternate of a checkpointed method, like the method itself. The state module implements it.
 *
 * @hidden Internal; not part of the API.
 */
public interface StandInScope {
    /** Returns an invoker that runs the alternate in a checkpoint scope of the method. */
    Invoker around(MethodHandles.Lookup lookup, Method method, Invoker standIn);
}
