package dev.reknit.runtime;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.TimeoutException;
import dev.reknit.Workflow;
import dev.reknit.runtime.config.Overrides;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.config.UnreachedDurations;
import dev.reknit.runtime.config.UnreachedDurations.Found;
import java.lang.annotation.Annotation;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports policies that can never act, in the cases that the weaver cannot detect: where the configuration is the
 * cause, or the policy is in a {@link Guard}. For a woven method, it omits the problems that the annotations have as
 * written, since the weaver has reported these. The exception is an unused key, which settings may put to use.
 */
final class IdlePolicies {
    private IdlePolicies() {}

    /**
     * Checks the policies of a plan.
     *
     * @param inForce their effective annotations, outermost first
     * @param settings null if there are none
     */
    static void report(
            Guarded method, List<Annotation> inForce, Environment environment, @Nullable Overrides settings) {
        if (method.isIntercepted()) {
            return; // The exception lists of an intercepted method differ from those that the checks below expect.
        }
        boolean isCheckedByWeaver = method instanceof GuardedMethod;
        if (isCheckedByWeaver && hasUnusedKey(method, inForce)) {
            String reason = "is used by no policy, so calls with different keys share their limits and locks;"
                    + " set scope = KEY, or remove @Key";
            // Settings may remove a scope on purpose. They may also add one, so only now is its lack certain.
            if (ignoresKey(scopedAsWritten(method))) {
                throw new IllegalArgumentException("@Key on " + method.site() + " " + reason);
            }
            publish(method, environment, settings, new Found("Key", "parameter", reason));
        }
        if (isCheckedByWeaver && (settings == null || !settings.isUsed())) {
            return; // The annotations are in force as written.
        }
        List<Found> found = problems(inForce);
        if (isCheckedByWeaver && !found.isEmpty()) {
            found.removeAll(problems(asWritten(method, inForce)));
        }
        if (settings != null && settings.changesLists()) {
            // Settings have replaced lists of exceptions, so add the problems that the written lists do not have.
            List<Found> inLists = ConfiguredFailures.among(inForce);
            inLists.removeAll(ConfiguredFailures.among(asWritten(method, inForce)));
            found.addAll(inLists);
        }
        for (Found each : found) {
            publish(method, environment, settings, each);
        }
    }

    /** Reports one problem of a method. */
    static void publish(Guarded method, Environment environment, @Nullable Overrides settings, Found problem) {
        Overrides applied = settings != null
                ? settings
                : Overrides.none(method.method(), method.site().owner());
        environment.configuration().withoutEffect(method.site(), applied, problem);
    }

    /** Returns whether a method has a key that nothing uses. A workflow uses its key to identify its run. */
    private static boolean hasUnusedKey(Guarded method, List<Annotation> inForce) {
        return method.keyParameter() >= 0 && method.annotation(Workflow.class) == null && ignoresKey(inForce);
    }

    /** Returns the annotations that could use a key, including those that settings disable. */
    private static List<Annotation> scopedAsWritten(Guarded method) {
        List<Annotation> written = new ArrayList<>();
        for (Class<? extends Annotation> each :
                List.of(CircuitBreaker.class, RateLimit.class, Bulkhead.class, Locked.class)) {
            Annotation own = method.annotation(each);
            if (own != null) {
                written.add(own);
            }
        }
        return written;
    }

    /**
     * Returns whether some policies could use a key, and none does. The type tests load annotation classes, but only
     * for a method with a key.
     */
    private static boolean ignoresKey(List<Annotation> inForce) {
        List<Object> scopes = inForce.stream()
                .filter(each -> each instanceof CircuitBreaker
                        || each instanceof RateLimit
                        || each instanceof Bulkhead
                        || each instanceof Locked)
                .map(each -> new Values(each).value("scope"))
                .toList();
        return !scopes.isEmpty() && !scopes.contains(BreakerScope.KEY);
    }

    private static List<Annotation> asWritten(Guarded method, List<Annotation> inForce) {
        List<Annotation> written = new ArrayList<>();
        for (Annotation each : inForce) {
            Annotation own = method.annotation(each.annotationType());
            if (own != null) {
                written.add(own);
            }
        }
        return written;
    }

    /**
     * Returns the reasons why policies can never act. Selects them by name, because a type test would load the
     * annotations of policies that are not in use.
     */
    private static List<Found> problems(List<Annotation> policies) {
        List<Found> found = new ArrayList<>();
        // The durations of all policies are compared with the timeout, so they are checked only if there is one.
        for (Annotation each : policies) {
            if (isA("Timeout", each)) {
                List<Values> all = new ArrayList<>();
                for (Annotation policy : policies) {
                    all.add(new Values(policy));
                }
                found.addAll(UnreachedDurations.among(all));
            }
        }
        for (Annotation each : policies) {
            checkExceptionLists(each, found);
        }
        return found;
    }

    /** Checks the exception lists of a policy, unless the policy also acts on results or on slow calls. */
    private static void checkExceptionLists(Annotation policy, List<Found> found) {
        if (isA("Retry", policy) && policy instanceof Retry retry && retry.on().isEmpty()) {
            checkFailures(policy, "retryOn", retry.retryOn(), "abortOn", retry.abortOn(), found);
        } else if (isA("Fallback", policy) && policy instanceof Fallback fallback) {
            checkFailures(policy, "applyOn", fallback.applyOn(), "skipOn", fallback.skipOn(), found);
        } else if (isA("CircuitBreaker", policy)
                && policy instanceof CircuitBreaker breaker
                && breaker.slowCall() == 0) {
            checkFailures(policy, "failOn", breaker.failOn(), "skipOn", breaker.skipOn(), found);
        } else if (isA("Redundant", policy)
                && policy instanceof Redundant redundant
                && redundant.accept().isEmpty()) {
            checkFailures(policy, "failOn", redundant.failOn(), "skipOn", redundant.skipOn(), found);
        }
    }

    /** Tests the type of an annotation by name. Precedes {@code instanceof}, so that only types in use are loaded. */
    private static boolean isA(String policy, Annotation annotation) {
        return annotation.annotationType().getSimpleName().equals(policy);
    }

    /**
     * Finds exception lists that leave no failure for the policy to handle.
     *
     * @param listedName the name of the attribute whose value is {@code listed}
     * @param exceptedName the name of the attribute whose value is {@code excepted}
     */
    private static void checkFailures(
            Annotation policy,
            String listedName,
            Class<?>[] listed,
            String exceptedName,
            Class<?>[] excepted,
            List<Found> found) {
        for (Class<?> each : listed) {
            if (!covers(excepted, each)) {
                return;
            }
        }
        String name = policy.annotationType().getSimpleName();
        if (listed.length == 0) {
            found.add(new Found(name, listedName, "is empty, so the policy never applies; list classes or remove it"));
        } else {
            found.add(new Found(
                    name,
                    exceptedName,
                    "covers everything in " + listedName
                            + " and takes precedence, so the policy never applies; narrow it or remove it"));
        }
    }

    /** Returns whether a list has a class or one of its supertypes. */
    private static boolean covers(Class<?>[] list, Class<?> failure) {
        for (Class<?> each : list) {
            if (each.isAssignableFrom(failure)) {
                return true;
            }
        }
        return false;
    }

    /** Reads the attributes of a policy's annotation by name. */
    private record Values(Annotation policy) implements UnreachedDurations.Values {
        @Override
        public String name() {
            return policy.annotationType().getSimpleName();
        }

        @Override
        public long number(String attribute) {
            return ((Number) value(attribute)).longValue();
        }

        @Override
        public double real(String attribute) {
            return ((Number) value(attribute)).doubleValue();
        }

        @Override
        public ChronoUnit unit(String attribute) {
            return (ChronoUnit) value(attribute);
        }

        @Override
        public boolean isForTimeouts(String on, String except) {
            return covers((Class<?>[]) value(on), TimeoutException.class)
                    && !covers((Class<?>[]) value(except), TimeoutException.class);
        }

        private Object value(String attribute) {
            try {
                return SyntheticAnnotation.read(policy.annotationType().getMethod(attribute), policy);
            } catch (NoSuchMethodException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
    }
}
