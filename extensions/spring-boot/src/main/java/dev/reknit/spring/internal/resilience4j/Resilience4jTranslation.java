package dev.reknit.spring.internal.resilience4j;

import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.spring.internal.resilience4j.Resilience4jProperties.Entry;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionException;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Converts the values of one Resilience4j instance to the settings of a policy. It leaves out what the instance does
 * not set, for which {@link Compatibility} has the defaults. Where Resilience4j 2.4 disregards a key, so does this
 * class.
 */
final class Resilience4jTranslation {
    /** Precedes the imported name of a thread pool, since a semaphore may have the same name. */
    static final String POOL = "thread-pool-";

    /** The default capacity of a thread pool's queue. */
    static final int POOL_QUEUE = 100;

    private static final Map<String, String> EXCEPTIONS = Map.of(
            "io.github.resilience4j.circuitbreaker.CallNotPermittedException", "dev.reknit.CircuitBreakerOpenException",
            "io.github.resilience4j.ratelimiter.RequestNotPermitted", "dev.reknit.RateLimitException",
            "io.github.resilience4j.bulkhead.BulkheadFullException", "dev.reknit.BulkheadException");

    private static final String EXPONENTIAL = "enable-exponential-backoff";
    private static final String MULTIPLIER = "exponential-backoff-multiplier";
    private static final String DEFAULT_MULTIPLIER = "1.5";
    private static final String DEFAULT_RANDOM_FACTOR = "0.5";
    private static final int LONGEST_QUEUE = 1_000_000;

    private final String prefix;
    private final Resilience4jModule module;
    private final List<Entry> lineage;
    private final @Nullable ClassLoader loader;
    private final List<Setting> settings = new ArrayList<>();

    /**
     * Prepares the translation.
     *
     * @param lineage the instance and the configurations from which it inherits, nearest first
     */
    Resilience4jTranslation(String name, Resilience4jModule module, List<Entry> lineage, @Nullable ClassLoader loader) {
        this.prefix = Compatibility.IMPORTED + (module == Resilience4jModule.THREAD_POOL_BULKHEAD ? POOL : "") + name
                + "/" + module.policy + "/";
        this.module = module;
        this.lineage = lineage;
        this.loader = loader;
    }

    /**
     * Returns the settings.
     *
     * @throws SettingException if a value cannot be converted
     */
    List<Setting> settings() {
        // Marks the instance as known, even if all its values are defaults.
        settings.add(new Setting(prefix + "enabled", "true", "resilience4j." + module.property("instances")));
        switch (module) {
            case RETRY -> retry();
            case CIRCUITBREAKER -> breaker();
            case RATELIMITER -> {
                copy("limit-for-period", "value", Resilience4jTranslation::count);
                copy("limit-refresh-period", "window", each -> text(duration(each)));
                copy("timeout-duration", "maxWait", each -> text(duration(each)));
            }
            case TIMELIMITER -> {
                // Zero would mean no limit.
                copy("timeout-duration", "value", each -> duration(each).isZero() ? "1ns" : text(duration(each)));
                copy("cancel-running-future", "mode", each -> isOn(each) ? "INTERRUPT" : "DETACH");
            }
            case BULKHEAD -> {
                copy("max-concurrent-calls", "value", Resilience4jTranslation::count);
                copy("max-wait-duration", "maxWait", each -> text(duration(each)));
                copy(
                        "max-wait-duration",
                        "waitingTaskQueue",
                        each -> duration(each).isZero() ? "0" : Integer.toString(LONGEST_QUEUE));
            }
            case THREAD_POOL_BULKHEAD -> threadPool();
        }
        return settings;
    }

    private void retry() {
        copy("max-attempts", "maxAttempts", Resilience4jTranslation::count);
        exceptions(
                "retry-exceptions",
                find(lineage, "retry-exception-predicate"),
                "retryOn",
                "java.lang.Exception",
                PolicyOptions.FAILURE_TEST);
        exceptions("ignore-exceptions", null, "abortOn", "", PolicyOptions.IGNORE_TEST);
        copy("result-predicate", PolicyOptions.RESULT_TEST, this::predicate);
        Setting fails = find(lineage, "fail-after-max-attempts");
        if (fails != null && isOn(fails) && find(lineage, "result-predicate") != null) {
            throw new SettingException(
                    fails, "has no counterpart, the caller gets the last result; test it there, and remove the key");
        }
        // The entry that sets the wait decides on the backoff, by its own keys and those that it inherits.
        List<Entry> from = from("wait-duration");
        Setting wait = find(from, "wait-duration");
        if (wait == null) {
            return;
        }
        Setting exponential = find(from, EXPONENTIAL);
        Setting random = find(from, "enable-randomized-wait");
        Setting multiplier = find(from, MULTIPLIER);
        Setting factor = find(from.subList(0, 1), "randomized-wait-factor");
        Setting longest = find(from, "exponential-max-wait-duration");
        // Resilience4j passes these optional values by position, so each counts only if those before it are set.
        factor = isOn(exponential) && multiplier == null ? null : factor;
        longest = !isOn(exponential) || multiplier == null || (isOn(random) && factor == null) ? null : longest;
        delays(wait, longest);
        if (exponential != null && isOn(exponential)) {
            add("backoff", "EXPONENTIAL", exponential);
        }
        if (multiplier != null && isOn(exponential)) {
            add("factor", decimal(multiplier).toPlainString(), multiplier);
        }
        if (random != null && isOn(random)) {
            add(
                    "jitterRatio",
                    factor == null ? DEFAULT_RANDOM_FACTOR : decimal(factor).toPlainString(),
                    random);
            if (longest != null) {
                add(PolicyOptions.CAP_JITTER, "true", longest);
            }
        }
    }

    private void breaker() {
        copy("failure-rate-threshold", "failureRatio", Resilience4jTranslation::ratio);
        copy("sliding-window-type", "window", Resilience4jTranslation::window);
        copy("sliding-window-size", "requestVolumeThreshold", Resilience4jTranslation::count);
        copy("sliding-window-size", "windowDuration", each -> count(each) + "s");
        copy("minimum-number-of-calls", "minimumCalls", Resilience4jTranslation::count);
        copy("permitted-number-of-calls-in-half-open-state", "successThreshold", Resilience4jTranslation::count);
        copy("slow-call-rate-threshold", "slowCallRatio", Resilience4jTranslation::ratio);
        copy("slow-call-duration-threshold", "slowCall", each -> text(duration(each)));
        if (find(lineage, "slow-call-duration-threshold") == null) {
            copy("slow-call-rate-threshold", "slowCall", each -> "60s");
        }
        exceptions(
                "record-exceptions",
                besideList("record-failure-predicate", "record-exceptions"),
                "failOn",
                "java.lang.Throwable",
                PolicyOptions.FAILURE_TEST);
        copy("record-result-predicate", PolicyOptions.RESULT_TEST, this::predicate);
        exceptions(
                "ignore-exceptions",
                besideList("ignore-exception-predicate", "ignore-exceptions"),
                "skipOn",
                "",
                PolicyOptions.IGNORE_TEST);
        // The entry that sets the wait decides on the backoff, by its own keys alone.
        List<Entry> from = from("wait-duration-in-open-state");
        Setting wait = find(from, "wait-duration-in-open-state");
        if (wait == null) {
            return;
        }
        List<Entry> own = from.subList(0, 1);
        Setting exponential = find(own, EXPONENTIAL);
        Setting multiplier = isOn(exponential) ? find(own, MULTIPLIER) : null;
        delays(wait, multiplier == null ? null : find(own, "exponential-max-wait-duration-in-open-state"));
        if (exponential != null && isOn(exponential)) {
            add(
                    "delayFactor",
                    multiplier == null
                            ? DEFAULT_MULTIPLIER
                            : decimal(multiplier).toPlainString(),
                    exponential);
        }
    }

    private void delays(Setting first, @Nullable Setting longest) {
        Setting shorter = longest != null && duration(longest).compareTo(duration(first)) < 0 ? longest : first;
        add("delay", text(duration(shorter)), shorter);
        if (longest != null) {
            add("maxDelay", text(duration(longest)), longest);
        }
    }

    /** Converts a thread pool, whose callers wait for a thread without a time limit. */
    private void threadPool() {
        String origin = "default of resilience4j";
        Setting threads = size("max-thread-pool-size", 1);
        Setting queue = size("queue-capacity", 0);
        settings.add(new Setting(prefix + "maxWait", Compatibility.NO_LIMIT, origin));
        if (threads == null) {
            settings.add(new Setting(
                    prefix + "value", Integer.toString(Runtime.getRuntime().availableProcessors()), origin));
        } else {
            add("value", threads.value(), threads);
        }
        if (queue == null) {
            settings.add(new Setting(prefix + "waitingTaskQueue", Integer.toString(POOL_QUEUE), origin));
        } else {
            add("waitingTaskQueue", queue.value(), queue);
        }
    }

    /** Returns the nearest size of a thread pool that is not below a minimum, limited to that of a bulkhead. */
    private @Nullable Setting size(String key, int least) {
        for (Entry each : lineage) {
            Setting found = find(List.of(each), key);
            int size = found == null ? -1 : convert(found, Integer.class, "a whole number");
            if (found != null && size >= least) {
                return new Setting(found.key(), Integer.toString(Math.min(size, LONGEST_QUEUE)), found.origin());
            }
        }
        return null;
    }

    /**
     * Converts a list of exceptions and the predicate that adds to it. They become a test if the attribute cannot say the
     * same: with a predicate, or with {@code RuntimeException}, which covers Reknit's timeout but not the JDK's.
     *
     * @param empty the value of the attribute for an empty list
     */
    private void exceptions(String listKey, @Nullable Setting predicate, String attribute, String empty, String test) {
        Setting list = find(lineage, listKey);
        String listed = list == null ? "" : classes(list);
        if (predicate != null) {
            add(test, (listed.isEmpty() ? "" : listed + ",") + predicate(predicate), predicate);
        } else if (list != null && List.of(listed.split(",", -1)).contains(RuntimeException.class.getName())) {
            add(test, listed, list);
        } else if (list != null) {
            add(attribute, listed.isEmpty() ? empty : listed, list);
        }
    }

    /** Returns the predicate of a breaker, unless a nearer entry sets its list, which discards the predicate. */
    private @Nullable Setting besideList(String predicateKey, String listKey) {
        return from(predicateKey).size() >= from(listKey).size() ? find(lineage, predicateKey) : null;
    }

    private String predicate(Setting name) {
        try {
            Class<?> type = ClassUtils.forName(name.value(), loader);
            if (!Predicate.class.isAssignableFrom(type)
                    || !Modifier.isPublic(type.getModifiers())
                    || Modifier.isAbstract(type.getModifiers())
                    || !ClassUtils.hasConstructor(type)) {
                throw new SettingException(
                        name, "allowed: a public Predicate with a public constructor without parameters");
            }
            return type.getName();
        } catch (ClassNotFoundException | LinkageError missing) {
            throw new SettingException(name, "there is no class " + name.value() + "; correct the name, or remove it");
        }
    }

    private String classes(Setting list) {
        Set<String> names = new LinkedHashSet<>();
        for (String each : StringUtils.tokenizeToStringArray(list.value(), ",")) {
            try {
                // Spring also accepts a dot before the name of a nested class.
                names.add(ClassUtils.forName(EXCEPTIONS.getOrDefault(each, each), loader)
                        .getName());
            } catch (ClassNotFoundException | LinkageError missing) {
                throw new SettingException(list, "there is no class " + each + "; correct the name, or remove it");
            }
        }
        return String.join(",", names);
    }

    private void copy(String key, String attribute, Function<Setting, String> conversion) {
        Setting found = find(lineage, key);
        if (found != null) {
            add(attribute, conversion.apply(found), found);
        }
    }

    private void add(String attribute, String value, Setting from) {
        settings.add(new Setting(prefix + attribute, value, from.key() + " in " + from.origin()));
    }

    /** Returns the lineage from the nearest entry that sets a key; empty if none does. */
    private List<Entry> from(String key) {
        return lineage.stream()
                .dropWhile(each -> find(List.of(each), key) == null)
                .toList();
    }

    /** Returns the nearest value of a key. An empty list is a value, whereas an empty number or duration is none. */
    static @Nullable Setting find(List<Entry> entries, String key) {
        for (Entry each : entries) {
            Setting found = each.values().get(key);
            if (found != null && (!found.value().isEmpty() || key.endsWith("-exceptions"))) {
                return found;
            }
        }
        return null;
    }

    static boolean isOn(@Nullable Setting flag) {
        return flag != null && convert(flag, Boolean.class, "true or false");
    }

    private static String count(Setting setting) {
        String allowed = "a whole number, 1 or more";
        int count = convert(setting, Integer.class, allowed);
        if (count < 1) {
            throw new SettingException(setting, "allowed: " + allowed);
        }
        return Integer.toString(count);
    }

    private static BigDecimal decimal(Setting setting) {
        return convert(setting, BigDecimal.class, "a number").stripTrailingZeros();
    }

    private static String ratio(Setting percentage) {
        BigDecimal value = decimal(percentage);
        if (value.doubleValue() < 1 || value.doubleValue() > 100) {
            throw new SettingException(percentage, "allowed: a percentage from 1 to 100");
        }
        return value.movePointLeft(2).toPlainString();
    }

    private static String window(Setting type) {
        return switch (RuntimeKeys.uniform(type.value())) {
            case "countbased" -> "COUNT";
            case "timebased" -> "TIME";
            default -> throw new SettingException(type, "allowed: COUNT_BASED or TIME_BASED");
        };
    }

    private static Duration duration(Setting setting) {
        String allowed = "a duration such as 500ms, 2s or PT1M, or milliseconds; not negative";
        Duration duration = convert(setting, Duration.class, allowed);
        if (duration.isNegative()) {
            throw new SettingException(setting, "allowed: " + allowed);
        }
        return duration;
    }

    private static String text(Duration duration) {
        return duration.toNanosPart() % 1_000_000 == 0 ? duration.toMillis() + "ms" : duration.toNanos() + "ns";
    }

    /** Converts a value as Spring Boot does when it binds properties. */
    static <T> T convert(Setting setting, Class<T> type, String allowed) {
        T value;
        try {
            value = ApplicationConversionService.getSharedInstance().convert(setting.value(), type);
        } catch (ConversionException malformed) {
            value = null;
        }
        if (value == null) {
            throw new SettingException(setting, "allowed: " + allowed);
        }
        return value;
    }
}
