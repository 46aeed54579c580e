package dev.reknit.runtime;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;

/**
 * Runs an alternate under the state annotation of the method that it replaces. The state and durable modules implement
 * it.
 *
 * @hidden Internal; not part of the API.
 */
public interface StandInScope {
    /** Returns an invoker that runs the alternate in a scope of the method. */
    Invoker around(MethodHandles.Lookup lookup, Method method, Invoker standIn);

    /** Like {@link #around}, for an alternate that {@linkplain Guards#lockFree needs no lock} of an atomic method. */
    default Invoker aroundLockFree(MethodHandles.Lookup lookup, Method method, Invoker standIn) {
        return around(lookup, method, standIn);
    }
}
