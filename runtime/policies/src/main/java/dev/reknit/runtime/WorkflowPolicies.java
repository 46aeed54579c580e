package dev.reknit.runtime;

import java.util.List;

/**
 * The service by which {@code reknit-workflow} guards workflows and steps. No configuration disables or reorders its
 * policies.
 *
 * @hidden Internal; not part of the API.
 */
public interface WorkflowPolicies {
    /** Adds the workflow policies to the policies of a method, which are listed outermost first. */
    void addTo(List<Policy> policies, Guarded method);
}
