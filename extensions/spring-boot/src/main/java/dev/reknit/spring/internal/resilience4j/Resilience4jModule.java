package dev.reknit.spring.internal.resilience4j;

import dev.reknit.runtime.config.Setting;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The modules of Resilience4j that have a counterpart, outermost first, and the keys of their instances. */
enum Resilience4jModule {
    RETRY(
            "Retry",
            "retry-aspect-order",
            "backends",
            "max-attempts wait-duration enable-exponential-backoff exponential-backoff-multiplier"
                    + " exponential-max-wait-duration enable-randomized-wait randomized-wait-factor"
                    + " retry-exceptions ignore-exceptions retry-exception-predicate result-predicate fail-after-max-attempts",
            "consume-result-before-retry-attempt interval-bi-function"),
    CIRCUITBREAKER(
            "CircuitBreaker",
            "circuit-breaker-aspect-order",
            "backends",
            "failure-rate-threshold sliding-window-type sliding-window-size minimum-number-of-calls"
                    + " wait-duration-in-open-state enable-exponential-backoff exponential-backoff-multiplier"
                    + " exponential-max-wait-duration-in-open-state permitted-number-of-calls-in-half-open-state"
                    + " slow-call-duration-threshold slow-call-rate-threshold record-exceptions ignore-exceptions"
                    + " record-failure-predicate record-result-predicate ignore-exception-predicate",
            "initial-state"),
    RATELIMITER(
            "RateLimit",
            "rate-limiter-aspect-order",
            "limiters",
            "limit-for-period limit-refresh-period timeout-duration",
            ""),
    TIMELIMITER("Timeout", "time-limiter-aspect-order", "", "timeout-duration cancel-running-future", ""),
    BULKHEAD("Bulkhead", "bulkhead-aspect-order", "backends", "max-concurrent-calls max-wait-duration", ""),
    /** Only Spring Cloud's blocking factory uses these settings. */
    THREAD_POOL_BULKHEAD(
            "Bulkhead",
            "",
            "backends",
            "max-thread-pool-size core-thread-pool-size queue-capacity keep-alive-duration",
            "");

    /** The modules that annotations use. */
    static final List<Resilience4jModule> ASPECTS = List.of(RETRY, CIRCUITBREAKER, RATELIMITER, TIMELIMITER, BULKHEAD);

    static final String BASE = "base-config";

    /** The remedies for keys without a counterpart, by the uniform end of a key. */
    private static final Map<String, String> REMEDIES = Map.ofEntries(
            Map.entry("consumeresultbeforeretryattempt", "use an event listener; discarded results are closed"),
            Map.entry("intervalbifunction", "set a backoff, or throw an exception that implements RetryAfter"),
            Map.entry("initialstate", "set the state with Reknit.circuitBreakers() after the start"),
            Map.entry("allowhealthindicatortofail", "list the breaker's name in reknit.health.breakers"),
            Map.entry("maxwaitdurationinhalfopenstate", "set the breaker's trial-timeout"));

    final String policy;
    final String orderKey;
    private final String alias;
    private final String translated;
    private final String rejected;

    /**
     * Describes a module.
     *
     * @param alias the older name of {@code instances}; empty for none
     * @param translated the keys that have a counterpart
     * @param rejected the keys that have none, but decide what happens to a call
     */
    Resilience4jModule(String policy, String orderKey, String alias, String translated, String rejected) {
        this.policy = policy;
        this.orderKey = orderKey;
        this.alias = alias;
        this.translated = translated;
        this.rejected = rejected;
    }

    /** Returns a property of the module, such as {@code retry.configs}. */
    String property(String key) {
        return name().toLowerCase(Locale.ROOT).replace('_', '-') + "." + key;
    }

    List<String> instanceMaps() {
        return alias.isEmpty() ? List.of("instances") : List.of(alias, "instances");
    }

    List<String> keys() {
        return List.of((BASE + " " + translated + " " + rejected).split(" "));
    }

    List<String> rejectedKeys() {
        return rejected.isEmpty() ? List.of() : List.of(rejected.split(" "));
    }

    /** Returns what replaces a property that has no counterpart. */
    static String remedy(String property) {
        String uniform = RuntimeKeys.uniform(property);
        if (uniform.startsWith("resilience4jthreadpoolbulkhead")) {
            return "size the executor of @Async instead";
        }
        if (property.startsWith(Resilience4jCloud.ROOT)
                && lastOf(property).equals("enabled")
                && !uniform.contains("micrometer")) {
            return "the starter provides its own factories; to have none, exclude ReknitCloudAutoConfiguration";
        }
        return REMEDIES.getOrDefault(
                lastOf(property),
                "check the spelling, or remove the keys; docs/setup/resilience4j.md lists those that are read");
    }

    /** Returns whether a property without a counterpart asks for nothing that Reknit lacks. */
    static boolean isHarmless(Setting property) {
        String value = property.value().strip().toLowerCase(Locale.ROOT);
        return switch (lastOf(property.key())) {
            case "registerhealthindicator",
                    "automatictransitionfromopentohalfopenenabled",
                    "eventconsumerbuffersize",
                    "subscribeforevents",
                    "writablestacktraceenabled" -> true;
            case "allowhealthindicatortofail", "enablerandomizedwait" -> value.equals("false");
            case "maxwaitdurationinhalfopenstate" -> value.matches("0[a-z]*|pt0s");
            case "enabled" ->
                value.equals("true")
                        && (property.key().startsWith(Resilience4jCloud.ROOT)
                                || property.key().endsWith(".metrics.enabled"));
            default -> false;
        };
    }

    private static String lastOf(String property) {
        return RuntimeKeys.uniform(property.substring(property.lastIndexOf('.') + 1));
    }
}
