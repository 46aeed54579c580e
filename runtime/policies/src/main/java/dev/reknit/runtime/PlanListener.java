package dev.reknit.runtime;

/**
 * Receives plans as they take effect. It runs on the thread of the call that needed the plan, so it must be quick.
 *
 * @hidden Internal; not part of the API.
 */
@FunctionalInterface
public interface PlanListener {
    /** Handles a new plan. It must not retain the argument; see {@link MethodStatus}. */
    void planned(MethodStatus method);
}
