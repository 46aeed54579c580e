package dev.reknit;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a {@link Redundant} field with {@link Strategy#VOTE} answered, but no answer has a majority of their
 * votes. {@link #answers()} lists the answers. The cause is the last exception that an instance threw.
 */
public final class NoMajorityException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    private final transient List<Answer> answers;

    /**
     * Creates the exception.
     *
     * @param message lists the instances and their answers
     * @param answers all answers, in the order of arrival
     */
    public NoMajorityException(String message, List<Answer> answers) {
        super("Redundant", message, lastFailure(answers));
        this.answers = List.copyOf(answers);
        for (Answer each : answers) {
            if (each.failure() != null && each.failure() != getCause()) {
                addSuppressed(each.failure());
            }
        }
    }

    private static @Nullable Throwable lastFailure(List<Answer> answers) {
        Throwable last = null;
        for (Answer each : answers) {
            last = each.failure() == null ? last : each.failure();
        }
        return last;
    }

    /** Each answer, in the order in which they came; unmodifiable; empty after deserialization. */
    public List<Answer> answers() {
        return answers == null ? List.of() : answers;
    }

    /**
     * The answer of one instance.
     *
     * @param instance the id of the instance
     * @param value its result; null if it failed
     * @param failure its exception; null if it returned
     */
    public record Answer(
            String instance,
            @Nullable Object value,
            @Nullable Throwable failure) {}
}
