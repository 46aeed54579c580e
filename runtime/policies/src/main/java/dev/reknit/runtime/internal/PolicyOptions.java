package dev.reknit.runtime.internal;

import java.util.List;

/**
 * The settings of a policy that its annotation does not have. A flag has the same keys as an attribute. The other
 * options exist only for the settings of another library, under {@link Compatibility#IMPORTED}.
 */
public final class PolicyOptions {
    /** Whether a half-open breaker judges its trials by its ratios, instead of requiring that all succeed. */
    public static final String TRIALS_BY_RATIO = "trialsByRatio";

    /** Whether an exception in a breaker's {@code skipOn} is no outcome, instead of a success. */
    public static final String IGNORE_SKIPPED = "ignoreSkipped";

    /** Whether a breaker treats the rejections of other policies like any exception. */
    public static final String COUNT_REJECTIONS = "countRejections";

    /** Whether a retry's {@code maxDelay} limits the wait after its jitter, instead of before. */
    public static final String CAP_JITTER = "capJitter";

    /** Whether a checkpointed method that returns after its timeout fails, although its changes stay. */
    public static final String DISCARD_LATE_RESULT = "discardLateResult";

    /** Whether a call is retried although a rollback within it has kept changes. */
    public static final String AFTER_CONFLICT = "afterConflict";

    /** Narrows {@code retryOn} or {@code failOn} to the exceptions that it accepts. */
    public static final String FAILURE_TEST = "failureTest";

    /** Accepts the exceptions that are not retried, or that a breaker does not count. */
    public static final String IGNORE_TEST = "ignoreTest";

    /** Accepts the results that are retried, or that a breaker counts as failures. */
    public static final String RESULT_TEST = "resultTest";

    /** No setting: marks the configured policies of a guard, whose validation has decided which idle meters exist. */
    public static final String ADDS_NO_IDLE_METERS = "addsNoIdleMeters";

    private static final List<Option> OF_BREAKER = List.of(
            new Option(TRIALS_BY_RATIO, Kind.FLAG, "successThreshold"),
            new Option(IGNORE_SKIPPED, Kind.FLAG, "skipOn"),
            new Option(COUNT_REJECTIONS, Kind.IMPORTED_FLAG, "failOn"),
            new Option(FAILURE_TEST, Kind.IMPORTED_TEST, "failOn"),
            new Option(IGNORE_TEST, Kind.IMPORTED_TEST, "skipOn"),
            new Option(RESULT_TEST, Kind.IMPORTED_TEST, ""));

    private static final List<Option> OF_RETRY = List.of(
            new Option(AFTER_CONFLICT, Kind.FLAG, ""),
            new Option(CAP_JITTER, Kind.IMPORTED_FLAG, "maxDelay"),
            new Option(FAILURE_TEST, Kind.IMPORTED_TEST, "retryOn"),
            new Option(IGNORE_TEST, Kind.IMPORTED_TEST, "abortOn"),
            new Option(RESULT_TEST, Kind.IMPORTED_TEST, "on"));

    private static final List<Option> OF_TIMEOUT = List.of(new Option(DISCARD_LATE_RESULT, Kind.FLAG, ""));

    /** The type of an option's value, and who may set it. */
    public enum Kind {
        /** A {@link Boolean} that users set. */
        FLAG,
        /** A {@link Boolean}. */
        IMPORTED_FLAG,
        /** A {@link java.util.function.Predicate}, written as a list of predicate and exception classes. */
        IMPORTED_TEST
    }

    /**
     * An option.
     *
     * @param attribute the attribute whose meaning it changes; empty for none. If the annotation or one of Reknit's own
     *     keys sets that attribute, an imported value of the option does not apply
     */
    public record Option(String name, Kind kind, String attribute) {}

    private PolicyOptions() {}

    /** Returns the options of a policy, given by the simple name of its annotation. */
    public static List<Option> of(String policy) {
        return switch (policy) {
            case "CircuitBreaker" -> OF_BREAKER;
            case "Retry" -> OF_RETRY;
            case "Timeout" -> OF_TIMEOUT;
            default -> List.of();
        };
    }

    /** Returns the names of the options that users set. */
    public static List<String> flags(String policy) {
        return of(policy).stream()
                .filter(each -> each.kind() == Kind.FLAG)
                .map(Option::name)
                .toList();
    }
}
