package dev.reknit.spring.internal.resilience4j;

import static dev.reknit.spring.internal.resilience4j.Resilience4jModule.BULKHEAD;
import static dev.reknit.spring.internal.resilience4j.Resilience4jModule.CIRCUITBREAKER;
import static dev.reknit.spring.internal.resilience4j.Resilience4jModule.THREAD_POOL_BULKHEAD;
import static dev.reknit.spring.internal.resilience4j.Resilience4jModule.TIMELIMITER;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.event.Event;
import dev.reknit.spring.SpringCode;
import dev.reknit.spring.internal.settings.CloudKeys.Id;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the policies that Spring Cloud's factories for Resilience4j give an id, as of Spring Cloud 2026.0. Immutable.
 *
 * @param modules the settings under {@code resilience4j}; a module that is absent has none
 * @param unlimitedByName whether an id or a group has no time limit; takes precedence over {@code unlimited}
 * @param inline whether blocking calls stay on their thread, and so have no time limit
 * @param bulkheadsDeclared whether a setting says if the application has bulkheads
 * @param semaphores whether the bulkhead of blocking calls is a semaphore by default, instead of a thread pool
 */
public record Resilience4jCloud(
        Map<Resilience4jModule, Resilience4jSettings> modules,
        boolean unlimited,
        Map<String, Boolean> unlimitedByName,
        boolean inline,
        boolean bulkheads,
        boolean bulkheadsDeclared,
        boolean semaphores) {
    public static final Resilience4jCloud DEFAULTS =
            new Resilience4jCloud(Map.of(), false, Map.of(), false, true, false, false);

    /** The parent of the factories' own properties. */
    static final String ROOT = "spring.cloud.circuitbreaker";

    /**
     * Reads the factories' own properties.
     *
     * @param properties those under {@link #ROOT}
     */
    static Resilience4jCloud read(
            Map<Resilience4jModule, Resilience4jSettings> modules, Resilience4jProperties properties) {
        Setting bulkheads = properties.value("bulkhead.resilience4j.enabled");
        return new Resilience4jCloud(
                modules,
                Resilience4jTranslation.isOn(properties.value("resilience4j.disable-time-limiter")),
                properties.flags("resilience4j.disable-time-limiter-map"),
                Resilience4jTranslation.isOn(properties.value("resilience4j.disable-thread-pool")),
                bulkheads == null || !bulkheads.value().equalsIgnoreCase("false"),
                bulkheads != null,
                Resilience4jTranslation.isOn(properties.value("resilience4j.enable-semaphore-default-bulkhead")));
    }

    /** Returns the breaker of an id. It inherits from a configuration of its group, but not from an instance. */
    public PolicySettings<CircuitBreaker> breaker(Id id) {
        PolicySettings<CircuitBreaker> breaker =
                Guard.policy(CircuitBreaker.class).with(CircuitBreaker::name, id.name());
        if (has(CIRCUITBREAKER, id.name()) || !hasConfiguration(CIRCUITBREAKER, id.group())) {
            return breaker;
        }
        return breaker.importedAs(
                hasInstance(CIRCUITBREAKER, id.group()) ? Resilience4jSettings.HIDDEN + id.group() : id.group());
    }

    public boolean hasTimeLimit(Id id) {
        return (id.reactive() || !inline)
                && !unlimitedByName.getOrDefault(id.name(), unlimitedByName.getOrDefault(id.group(), unlimited));
    }

    /** Returns the time limit of an id. Any instance takes precedence over a configuration. */
    public PolicySettings<Timeout> timeLimit(Id id) {
        List<String> names = List.of(id.name(), id.group());
        String name = Stream.concat(
                        names.stream().filter(each -> hasInstance(TIMELIMITER, each)),
                        names.stream().filter(each -> hasConfiguration(TIMELIMITER, each)))
                .findFirst()
                .orElse(id.name());
        Resilience4jSettings limiters = modules.get(TIMELIMITER);
        Setting cancels = limiters == null || id.reactive() ? null : limiters.value(name, "cancel-running-future");
        return Guard.policy(Timeout.class)
                .with(Timeout::name, id.name())
                .with(
                        Timeout::mode,
                        cancels == null || Resilience4jTranslation.isOn(cancels)
                                ? TimeoutMode.ABANDON
                                : TimeoutMode.DETACH)
                .importedAs(name);
    }

    /**
     * Returns the bulkhead of an id's group; null if it has none. A call that times out frees its place at once.
     *
     * @param advice receives the event to log if a bulkhead that no setting asks for rejects a call
     */
    public @Nullable PolicySettings<Bulkhead> bulkhead(Id id, Consumer<Event> advice) {
        if (!bulkheads) {
            return null;
        }
        String group = id.group();
        PolicySettings<Bulkhead> bulkhead = Guard.policy(Bulkhead.class).with(Bulkhead::gracePeriod, 0L);
        if (id.reactive()
                || (!hasInstance(THREAD_POOL_BULKHEAD, group) && (semaphores || hasInstance(BULKHEAD, group)))) {
            return bulkhead.with(Bulkhead::name, group);
        }
        bulkhead = bulkhead.with(Bulkhead::name, Resilience4jTranslation.POOL + group);
        String settings = has(THREAD_POOL_BULKHEAD, group) ? group : Resilience4jSettings.DEFAULT;
        if (has(THREAD_POOL_BULKHEAD, settings)) {
            return bulkhead.importedAs(Resilience4jTranslation.POOL + settings);
        }
        // The default pool would run the calls of a small machine one by one, so only its capacity is kept.
        int capacity = Runtime.getRuntime().availableProcessors() + Resilience4jTranslation.POOL_QUEUE;
        // It existed only with an optional module, and without the setting it is unknown whether that was present.
        if (!bulkheadsDeclared) {
            advice.accept(SpringCode.SPRING_DEFAULT_BULKHEAD.with(group, capacity));
        }
        return bulkhead.with(Bulkhead::value, capacity).with(Bulkhead::maxWait, 0L);
    }

    private boolean has(Resilience4jModule module, String name) {
        return hasInstance(module, name) || hasConfiguration(module, name);
    }

    private boolean hasInstance(Resilience4jModule module, String name) {
        return modules.containsKey(module)
                && Objects.requireNonNull(modules.get(module)).hasInstance(name);
    }

    private boolean hasConfiguration(Resilience4jModule module, String name) {
        return modules.containsKey(module)
                && Objects.requireNonNull(modules.get(module)).hasConfiguration(name);
    }
}
