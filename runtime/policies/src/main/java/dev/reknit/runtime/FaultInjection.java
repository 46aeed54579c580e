package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Injects faults into the attempts of guarded methods, in the environment of a test. See {@link Environment#inject}.
 *
 * <p>The faults are the innermost policy of a plan, and their {@link Admission} sends each call on the {@link Detour}.
 * Production code therefore contains no check for tests.
 *
 * @hidden Internal; not part of the API.
 */
@FunctionalInterface
public interface FaultInjection {
    /** No faults. */
    FaultInjection NONE = context -> null;

    /** Returns the innermost policy for a method; null to leave the method alone. */
    @Nullable
    Policy around(PlanContext context);
}
