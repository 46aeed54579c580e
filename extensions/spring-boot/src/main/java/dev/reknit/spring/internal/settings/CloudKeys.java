package dev.reknit.spring.internal.settings;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.config.Defaults;
import dev.reknit.runtime.config.GuardNames;
import dev.reknit.runtime.config.Key;
import dev.reknit.runtime.config.Setting;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** The runtime's keys for the guards behind Spring Cloud's circuit breakers. */
public final class CloudKeys {
    /** The class that owns these guards. Its name is part of their keys, events and meters. */
    static final String OWNER = "dev.reknit.spring.CloudGuards";

    private static final List<Class<? extends Annotation>> POLICIES =
            List.of(CircuitBreaker.class, Timeout.class, Retry.class, Bulkhead.class, RateLimit.class);

    /** A breaker that the application has asked a factory for. */
    public record Id(String name, String group, boolean reactive) {}

    private CloudKeys() {}

    /** Returns whether a setting is one of these guards, or of all circuit breakers. */
    public static boolean configuresBreakers(Setting setting) {
        return Stream.of(OWNER + "/", "CircuitBreaker/", Defaults.PREFIX + "CircuitBreaker/")
                .anyMatch(setting.key()::startsWith);
    }

    /** Returns an order for these guards, if the application's lacks a policy that every id gets. */
    public static Optional<Setting> completed(Setting order) {
        String missing = Stream.of("Bulkhead", "Timeout")
                .filter(each -> !RuntimeKeys.uniform(order.value()).contains(RuntimeKeys.uniform(each)))
                .map(each -> ", " + each)
                .collect(Collectors.joining());
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(new Setting(OWNER + "/" + Key.ORDER, order.value() + missing, order.origin()));
    }

    /**
     * Returns the prefix of an id's configuration keys, and declares the id's guard. The guard is created only after
     * the keys are validated.
     */
    public static String place(String id) {
        GuardNames.add(
                ClassUtils.resolveClassName(OWNER, CloudKeys.class.getClassLoader()),
                id,
                POLICIES.stream().map(Class::getSimpleName).toList());
        return OWNER + "/" + id;
    }
}
