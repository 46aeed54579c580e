package dev.reknit.runtime.internal;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The library whose defaults replace the built-in ones, for an application that was migrated from it. */
public enum Compatibility {
    /** Reknit's own defaults. */
    NONE,
    /** Resilience4j 2. */
    RESILIENCE4J,
    /** Spring Retry 2. */
    SPRING_RETRY;

    /** The key that selects the library. */
    public static final String KEY = "reknit/compatibility";

    /** The prefix of the settings that a framework has translated, followed by a policy's name and a slash. */
    public static final String IMPORTED = "reknit/imported/";

    /** Under {@link #IMPORTED}, stands for every name that has no settings for a policy. */
    public static final String ANY_NAME = "*";

    /** A duration that stands for no limit. */
    public static final String NO_LIMIT = "3650d";

    private static final Map<String, String> OF_RESILIENCE4J = Map.ofEntries(
            Map.entry("Retry/maxRetries", "2"),
            Map.entry("Retry/delay", "500ms"),
            Map.entry("Retry/jitter", "0"),
            Map.entry("Retry/factor", "1.5"),
            Map.entry("Retry/maxDelay", NO_LIMIT),
            Map.entry("Retry/maxDuration", "0"),
            Map.entry("CircuitBreaker/requestVolumeThreshold", "100"),
            Map.entry("CircuitBreaker/windowDuration", "100s"),
            Map.entry("CircuitBreaker/minimumCalls", "100"),
            Map.entry("CircuitBreaker/delay", "60s"),
            Map.entry("CircuitBreaker/maxDelay", NO_LIMIT),
            Map.entry("CircuitBreaker/successThreshold", "10"),
            Map.entry("CircuitBreaker/" + PolicyOptions.TRIALS_BY_RATIO, "true"),
            Map.entry("CircuitBreaker/" + PolicyOptions.IGNORE_SKIPPED, "true"),
            Map.entry("CircuitBreaker/" + PolicyOptions.COUNT_REJECTIONS, "true"),
            Map.entry("RateLimit/value", "50"),
            Map.entry("RateLimit/window", "500ns"),
            Map.entry("RateLimit/maxWait", "5s"),
            Map.entry("Bulkhead/value", "25"),
            Map.entry("Bulkhead/waitingTaskQueue", "0"));

    private static final Map<String, String> OF_SPRING_RETRY = Map.of(
            "Retry/maxRetries", "2",
            "Retry/delay", "1s",
            "Retry/jitter", "0",
            "Retry/maxDelay", "30s",
            "Retry/maxDuration", "0");

    /** Returns the library's default for a key such as {@code Retry/delay}; null if it is the built-in one. */
    public @Nullable String defaultOf(String key) {
        return this == NONE ? null : (this == RESILIENCE4J ? OF_RESILIENCE4J : OF_SPRING_RETRY).get(key);
    }

    /** Returns the value of {@link #KEY} that selects this library. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
