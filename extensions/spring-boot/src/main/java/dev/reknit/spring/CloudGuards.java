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
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.spring.internal.resilience4j.Resilience4jCloud;
import dev.reknit.spring.internal.resilience4j.Resilience4jSettings;
import dev.reknit.spring.internal.settings.CloudKeys;
import dev.reknit.spring.internal.settings.CloudKeys.Id;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The guards behind Spring Cloud's circuit breakers: a breaker, and each further policy that is configured for the id.
 * Under the compatibility with Resilience4j, {@link Resilience4jCloud} adds its policies. The blocking and the reactive breaker of an id share their state.
 */
final class CloudGuards {
    private static volatile Current current = new Current(Resilience4jCloud.DEFAULTS);

    private record Current(Resilience4jCloud imported, Map<Id, Guard> guards, Map<Id, Event> advice) {
        Current(Resilience4jCloud imported) {
            this(imported, new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        }
    }

    private CloudGuards() {}

    static Guard of(Id id) {
        Current now = current;
        Guard known = now.guards.get(id);
        return known != null ? known : now.guards.computeIfAbsent(id, absent -> create(id, now));
    }

    /** Logs the remedy at the first rejection of an id whose bulkhead no setting asks for. */
    static void rejected(Id id) {
        Event advice = current.advice.remove(id);
        if (advice != null) {
            Environment.system().publish(advice);
        }
    }

    /** Applies changed settings, which may add or remove a policy. The remaining policies keep their state. */
    static void reconfigure(Resilience4jCloud imported) {
        current = new Current(imported);
    }

    static boolean followsResilience4j() {
        return Resilience4jSettings.compatibility(Environment.system(), null) == Compatibility.RESILIENCE4J;
    }

    private static Guard create(Id id, Current now) {
        Resilience4jCloud imported = now.imported;
        boolean follows = followsResilience4j();
        String place = CloudKeys.place(id.name());
        List<PolicySettings<?>> policies = new ArrayList<>();
        if (isSet(place, Retry.class)) {
            policies.add(Guard.policy(Retry.class));
        }
        policies.add(follows ? imported.breaker(id) : Guard.policy(CircuitBreaker.class));
        if (isSet(place, RateLimit.class)) {
            policies.add(Guard.policy(RateLimit.class));
        }
        // Spring Cloud's time limit begins when its bulkhead has admitted the call.
        boolean ownBulkhead = isSet(place, Bulkhead.class);
        PolicySettings<Bulkhead> bulkhead =
                follows && !ownBulkhead ? imported.bulkhead(id, advice -> now.advice.put(id, advice)) : null;
        if (bulkhead != null) {
            policies.add(bulkhead);
        }
        if (isSet(place, Timeout.class) || (follows && imported.hasTimeLimit(id))) {
            // Attempts are abandoned, because an interrupt does not end the socket read of a blocking client.
            policies.add(
                    follows
                            ? imported.timeLimit(id)
                            : Guard.policy(Timeout.class).with(Timeout::mode, TimeoutMode.ABANDON));
        }
        if (ownBulkhead) {
            policies.add(Guard.policy(Bulkhead.class));
        }
        return Guard.inOrder(id.name(), policies.toArray(PolicySettings<?>[]::new));
    }

    private static boolean isSet(String place, Class<? extends Annotation> policy) {
        return !Environment.system()
                .configuration()
                .named(place + "/" + policy.getSimpleName() + "/", RuntimeKeys.attributes(policy), null)
                .isEmpty();
    }
}
