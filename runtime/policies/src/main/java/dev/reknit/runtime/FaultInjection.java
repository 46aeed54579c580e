package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Makes attempts of guarded methods fail on purpose, in an environment of a test. See {@link Environment#inject}.
 *
 * <p>Faults are the innermost policy of a plan, whose {@link Admission} sends each call by the {@link Detour}. So
 * no code of a program asks whether it is being tested.
 *
 * @hidden Internal; not part of the API.
 */
@FunctionalInterface
public interface FaultInjection {
    /** No faults. */
    FaultInjection NONE = context -> null;

    /**
     * What lies inside all other policies of a method, just before its body.
     *
     * @return null to leave the method alone
     */
    @Nullable
    Policy around(PlanContext context);
}
