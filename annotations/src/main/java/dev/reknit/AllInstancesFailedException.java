package dev.reknit;

import java.time.Duration;
import java.util.List;

/**
 * Thrown when every instance of a {@link Redundant} field has failed, or when a method and all its alternates have
 * failed. The last failure is the cause, and the earlier failures are suppressed exceptions. {@link #failures()}
 * returns all failures, each with its instance. Enclosing policies also match their exception lists, such as
 * {@code retryOn}, against these failures.
 */
public final class AllInstancesFailedException extends FaultToleranceException implements RetryAfter {
    private static final long serialVersionUID = 1;

    private final transient List<InstanceFailure> failures;
    private final Duration retryAfter;

    /**
     * Creates the exception.
     *
     * @param message the detail message
     * @param failures each failure, in the order of the attempts; may be empty when there was no instance
     */
    public AllInstancesFailedException(String message, List<InstanceFailure> failures) {
        this(message, failures, Duration.ZERO);
    }

    /**
     * Creates the exception for instances that have all asked for a delay, as by a {@code Retry-After} header.
     *
     * @param message the detail message
     * @param failures each failure, in the order of the attempts
     * @param retryAfter the shortest of the delays; zero if only the failures themselves can name one
     */
    public AllInstancesFailedException(String message, List<InstanceFailure> failures, Duration retryAfter) {
        super(
                "Redundant",
                message,
                failures.isEmpty() ? null : failures.getLast().failure());
        this.failures = List.copyOf(failures);
        this.retryAfter = retryAfter;
        for (InstanceFailure each : failures.subList(0, Math.max(0, failures.size() - 1))) {
            if (each.failure() != getCause()) {
                addSuppressed(each.failure());
            }
        }
    }

    /**
     * Each failure in the order of the attempts; unmodifiable; empty when there was no instance or after
     * deserialization.
     */
    public List<InstanceFailure> failures() {
        return failures == null ? List.of() : failures;
    }

    /** Returns the shortest delay that the instances ask for, or zero if any failure has no such hint. */
    @Override
    public Duration retryAfter() {
        if (retryAfter != null && retryAfter.isPositive()) { // The field is null if an older release serialized this.
            return retryAfter;
        }
        Duration shortest = Duration.ZERO;
        for (InstanceFailure each : failures()) {
            Duration hint = each.failure() instanceof RetryAfter busy ? busy.retryAfter() : Duration.ZERO;
            if (hint.isZero() || hint.isNegative()) {
                return Duration.ZERO;
            }
            if (shortest.isZero() || hint.compareTo(shortest) < 0) {
                shortest = hint;
            }
        }
        return shortest;
    }

    /**
     * The failure of one instance.
     *
     * @param instance the id of the instance, or the name of the alternate method
     * @param failure the exception that it threw
     */
    public record InstanceFailure(String instance, Throwable failure) {}
}
