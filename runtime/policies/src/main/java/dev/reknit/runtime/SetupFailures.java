package dev.reknit.runtime;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.IncompleteRuntimeException;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.internal.TransientErrors;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Handles a failure to set up the policies of a method: the call throws. The only exception is a class that an agent
 * has woven in a running program, whose methods worked before the agent was attached. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class SetupFailures {
    private static final Set<String> WOVEN_WHILE_RUNNING = ConcurrentHashMap.newKeySet();

    private SetupFailures() {}

    /** Records that an agent has woven a class, given by its binary name, in a running program. */
    public static void tolerateIn(String className) {
        WOVEN_WHILE_RUNNING.add(className);
    }

    /**
     * Throws for a failed set-up, unless it is {@linkplain #tolerateIn tolerated}. Then it publishes the failure, and
     * the method is to run as it did before.
     */
    public static void throwUnlessTolerated(Site site, Throwable failure, Environment environment) {
        TransientErrors.throwIfCauseOf(failure);
        IncompleteRuntimeException.throwIfCauseOf(failure);
        if (!WOVEN_WHILE_RUNNING.contains(site.owner().getName())) {
            throw exception(site, failure);
        }
        environment.publish(new Event.PlanFailed(site, failure));
    }

    /** Returns the exception for a failed set-up. */
    public static SetupException exception(Site site, Throwable failure) {
        // Reflection cannot read one method of a class without loading the types of all.
        String remedy = failure instanceof NoClassDefFoundError
                ? "; add that class to the class path, or move the methods that name it to another class"
                : "";
        return new SetupException(
                site + " cannot run, since its policies cannot be set up: " + failure + remedy, failure);
    }
}
