package dev.reknit.runtime;

import dev.reknit.runtime.event.Site;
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

    /**
     * Like {@link #around}, for an atomic method.
     *
     * @param site identifies the alternate
     * @param locks false if the alternate {@linkplain Guards#lockFree needs no lock}
     */
    default Invoker aroundAtomic(
            MethodHandles.Lookup lookup, Method method, Invoker standIn, Site site, boolean locks) {
        return around(lookup, method, standIn);
    }
}
