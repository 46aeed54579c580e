package dev.reknit.runtime;

import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.config.UnreachedDurations.Found;
import dev.reknit.runtime.internal.ForeignFailures;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks lists of exceptions that come from settings, as the weaver checks those in annotations. */
final class ConfiguredFailures {
    private final List<String> policies;
    private final List<Found> found = new ArrayList<>();

    private record Listed(String policy, String attribute, List<Class<?>> types) {
        boolean covers(Class<?> failure) {
            return types.stream().anyMatch(each -> each.isAssignableFrom(failure));
        }
    }

    private ConfiguredFailures(List<Annotation> annotations) {
        policies = annotations.stream()
                .map(each -> each.annotationType().getSimpleName())
                .toList();
    }

    /**
     * Returns the problems in the exception lists of the annotations: entries that have no effect, and lists that omit
     * an exception that another policy throws.
     */
    static List<Found> among(List<Annotation> annotations) {
        ConfiguredFailures check = new ConfiguredFailures(annotations);
        for (Annotation each : annotations) {
            if (each instanceof Retry retry) {
                check.checkLists(each, "retryOn", retry.retryOn(), "abortOn", retry.abortOn());
            } else if (each instanceof CircuitBreaker breaker) {
                check.checkLists(each, "failOn", breaker.failOn(), "skipOn", breaker.skipOn());
            } else if (each instanceof Fallback fallback) {
                check.checkLists(each, "applyOn", fallback.applyOn(), "skipOn", fallback.skipOn());
            } else if (each instanceof Redundant redundant) {
                check.checkLists(each, "failOn", redundant.failOn(), "skipOn", redundant.skipOn());
            }
        }
        return check.found;
    }

    /** Checks the two lists of a policy: the exceptions that it acts on, and those that it exempts. */
    private void checkLists(
            Annotation policy, String onName, Class<?>[] onTypes, String exceptName, Class<?>[] exceptTypes) {
        String name = policy.annotationType().getSimpleName();
        Listed on = new Listed(name, onName, List.of(onTypes));
        Listed except = new Listed(name, exceptName, List.of(exceptTypes));
        checkNamesakes(on);
        checkNamesakes(except);
        if (on.types.stream().allMatch(except::covers)) {
            return; // IdlePolicies reports a policy that never applies.
        }
        for (Class<?> each : on.types) {
            if (except.covers(each)) {
                add(
                        on,
                        each.getName() + " has no effect, since " + exceptName
                                + " covers it and takes precedence; remove it");
            }
        }
        if ((policy instanceof Retry || policy instanceof CircuitBreaker)
                && policies.contains("Timeout")
                && Stream.of(on, except).noneMatch(each -> each.covers(TimeoutException.class))) {
            add(
                    on,
                    "does not cover " + TimeoutException.class.getName() + ", so a call that times out does not"
                            + " count as a failure here; add it, or name it in " + exceptName);
        }
    }

    /** Reports an entry that resembles the exception of a policy in use, if the list lacks the one that is thrown. */
    private void checkNamesakes(Listed list) {
        for (Class<?> each : list.types) {
            String policy = ForeignFailures.policy(each.getName());
            if (policy != null && policies.contains(policy) && !list.covers(ForeignFailures.thrownBy(policy))) {
                add(
                        list,
                        each.getName() + " is not what @" + policy + " throws; write "
                                + ForeignFailures.thrownBy(policy).getName() + ", or both if both are meant");
            }
        }
    }

    private void add(Listed list, String message) {
        found.add(new Found(list.policy, list.attribute, message));
    }
}
