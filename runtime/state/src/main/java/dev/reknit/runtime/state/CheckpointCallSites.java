package dev.reknit.runtime.state;

import dev.reknit.runtime.CallSites;
import java.lang.invoke.CallSite;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * Bootstraps the checkpoint gates of a class that was woven after it was loaded; see {@link CallSites}.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class CheckpointCallSites {
    private CheckpointCallSites() {}

    /**
     * Returns a constant call site for the guard of a method. Called by the JVM when the call site first runs.
     *
     * @param caller a lookup with the access rights of the woven class
     * @param method the method's name
     * @param type the type of the call site, whose result is a {@link CheckpointGate}
     * @param descriptor the method's descriptor
     */
    public static CallSite gate(MethodHandles.Lookup caller, String method, MethodType type, String descriptor) {
        return CallSites.constant(
                caller, type, method + descriptor, () -> CheckpointGate.create(caller, method, descriptor));
    }
}
