package dev.reknit.runtime;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;

/**
 * Has what stands in for a checkpointed method be rolled back as the method is. The module for state has the one there
 * is.
 *
 * @hidden Internal; not part of the API.
 */
public interface StandInScope {
    /** The same call, within a scope of a method. */
    Invoker around(MethodHandles.Lookup lookup, Method method, Invoker standIn);
}
