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
        for (Class<? extends Annotation> each : POLICIES) {
            String prefix = place(id) + "/" + each.getSimpleName() + "/";
            if (each == CircuitBreaker.class
                    || !Environment.system()
                            .configuration()
                            .named(prefix, RuntimeKeys.attributes(each), null)
                            .isEmpty()) {
                // Abandon attempts that time out, because an interrupt does not end the socket read of a blocking
                // client.
                policies.add(
                        each == Timeout.class
                                ? Guard.policy(Timeout.class).with(Timeout::mode, TimeoutMode.ABANDON)
                                : Guard.policy(each));
            }
        }
        return Guard.of(CloudGuards.class, id, policies.toArray(PolicySettings<?>[]::new));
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
