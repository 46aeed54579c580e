package dev.reknit.spring;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.internal.Compatibility;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The guards behind Spring Cloud's circuit breakers: a breaker, and each further policy that is configured for the id.
 * The blocking and the reactive breaker of an id share their state.
 */
final class CloudGuards {
    private static final List<Class<? extends Annotation>> POLICIES =
            List.of(CircuitBreaker.class, Timeout.class, Retry.class, Bulkhead.class, RateLimit.class);
    private static final Map<String, Guard> GUARDS = new ConcurrentHashMap<>();

    private CloudGuards() {}

    static Guard of(String id) {
        return GUARDS.computeIfAbsent(id, CloudGuards::create);
    }

    /** Applies changed settings, which may add or remove a policy. The remaining policies keep their state. */
    static void reconfigure() {
        GUARDS.clear();
    }

    private static Guard create(String id) {
        List<PolicySettings<?>> policies = new ArrayList<>();
        // Resilience4j selects the instances of a breaker and its time limiter by the id.
        boolean imported = Resilience4jSettings.compatibility(Environment.system(), null) == Compatibility.RESILIENCE4J;
        for (Class<? extends Annotation> each : POLICIES) {
            if (each == CircuitBreaker.class) {
                PolicySettings<CircuitBreaker> breaker = Guard.policy(CircuitBreaker.class);
                policies.add(imported ? breaker.with(CircuitBreaker::name, id) : breaker);
            } else if (each == Timeout.class && (isSet(place(id), each) || (imported && hasTimeLimiter(id)))) {
                // Abandon attempts that time out, because an interrupt does not end the socket read of a blocking
                // client.
                PolicySettings<Timeout> timeout = Guard.policy(Timeout.class).with(Timeout::mode, TimeoutMode.ABANDON);
                policies.add(imported ? timeout.with(Timeout::name, id) : timeout);
            } else if (isSet(place(id), each)) {
                policies.add(Guard.policy(each));
            }
        }
        return Guard.of(CloudGuards.class, id, policies.toArray(PolicySettings<?>[]::new));
    }

    private static boolean hasTimeLimiter(String id) {
        return isSet(Compatibility.IMPORTED + id, Timeout.class)
                || isSet(Compatibility.IMPORTED + Compatibility.ANY_NAME, Timeout.class);
    }

    private static boolean isSet(String place, Class<? extends Annotation> policy) {
        return !Environment.system()
                .configuration()
                .named(place + "/" + policy.getSimpleName() + "/", RuntimeKeys.attributes(policy), null)
                .isEmpty();
    }

    /**
     * Returns the prefix of an id's configuration keys, and declares the id's guard. The guard is created only after
     * the keys are validated.
     */
    static String place(String id) {
        Configuration.addGuard(
                CloudGuards.class,
                id,
                POLICIES.stream().map(Class::getSimpleName).toList());
        return CloudGuards.class.getName() + "/" + id;
    }
}
