package dev.reknit.spring;

import org.springframework.util.ClassUtils;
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
import dev.reknit.runtime.config.Key;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.Compatibility;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The runtime's keys for the guards behind Spring Cloud's circuit breakers. */
final class CloudKeys {
    /** The class that owns these guards. Its name is part of their keys, events and meters. */
    static final String OWNER = "dev.reknit.spring.CloudGuards";

    private static final List<Class<? extends Annotation>> POLICIES =
            List.of(CircuitBreaker.class, Timeout.class, Retry.class, Bulkhead.class, RateLimit.class);

    /** A breaker that the application has asked a factory for. */
    record Id(String name, String group, boolean reactive) {}

    private CloudKeys() {}

    /** Returns an order for these guards, if the application's lacks a policy that every id gets. */
    static Optional<Setting> completed(Setting order) {
        String missing = Stream.of("Bulkhead", "Timeout")
                .filter(each -> !RuntimeKeys.uniform(order.value()).contains(RuntimeKeys.uniform(each)))
                .map(each -> ", " + each)
                .collect(Collectors.joining());
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(new Setting(
                        OWNER + "/" + Key.ORDER, order.value() + missing, order.origin()));
    }

    /**
     * Returns the prefix of an id's configuration keys, and declares the id's guard. The guard is created only after
     * the keys are validated.
     */
    static String place(String id) {
        Configuration.addGuard(
                ClassUtils.resolveClassName(OWNER, CloudKeys.class.getClassLoader()),
                id,
                POLICIES.stream().map(Class::getSimpleName).toList());
        return OWNER + "/" + id;
    }
}
