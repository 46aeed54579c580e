package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Injects faults into the attempts of guarded methods, in the environment of a test. See {@link Environment#inject}.
 *
 * <p>The faults are the innermost policy of a plan, and their {@link Admission} sends each call on the
 * {@linkplain SlowPathSignal slow path}. Production code therefore contains no check for tests.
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

    /**
     * Returns the faults for a method of a pool; null to leave the method alone.
     *
     * @param type the interface of the pool
     */
    default @Nullable MemberFaults ofMembers(PooledMethod method, Class<?> type) {
        return null;
    }

    /** Injects faults into the attempts of a pool. */
    @FunctionalInterface
    interface MemberFaults {
        /** Returns the invoker for one attempt on the member with an id. */
        Invoker around(String member, Invoker attempt);
    }
}
