package dev.reknit;

import java.time.Duration;
import java.util.Objects;

/**
 * The classification of an exception or a result.
 *
 * @param failure whether the callee failed, which circuit breakers and pools count against it
 * @param repeat whether the call may be retried or sent to another member
 * @param delay the minimum wait before a retry; zero for none
 */
public record Verdict(boolean failure, Repeat repeat, Duration delay) {
    /** A regular answer of a healthy callee, such as HTTP 404. No policy acts on it. */
    public static final Verdict ANSWER = new Verdict(false, Repeat.NEVER, Duration.ZERO);

    /** A failure that may be temporary, such as a timeout. The call may have been executed. */
    public static final Verdict TRANSIENT = new Verdict(true, Repeat.IF_IDEMPOTENT, Duration.ZERO);

    /** A failure that would recur in another attempt, such as HTTP 501. */
    public static final Verdict PERMANENT = new Verdict(true, Repeat.NEVER, Duration.ZERO);

    /** A failure that shows that the request was never executed, such as a refused connection. */
    public static final Verdict NOT_EXECUTED = new Verdict(true, Repeat.ALWAYS, Duration.ZERO);

    /** A healthy callee rolled the call back and expects a retry, as after a deadlock. */
    public static final Verdict CONFLICT = new Verdict(false, Repeat.ALWAYS, Duration.ZERO);

    /** The conditions for repeating a call, from the strictest to the weakest. */
    public enum Repeat {
        /** Repeating the call does not help. */
        NEVER,
        /**
         * The call is repeated only if the method is declared {@link Idempotent}. This applies to requests that are
         * usually not idempotent, such as a POST.
         */
        IF_DECLARED_IDEMPOTENT,
        /** The call is repeated only if it is {@linkplain Idempotent idempotent}, by its declaration or by default. */
        IF_IDEMPOTENT,
        /**
         * The request had no effect. The call is repeated if it is idempotent, or if {@link Classify#connectsOnce()}
         * declares that it makes no other request.
         */
        ALWAYS
    }

    /** Replaces a negative delay with zero. */
    public Verdict {
        Objects.requireNonNull(repeat, "repeat");
        delay = delay.isNegative() ? Duration.ZERO : delay;
    }

    /** Returns this verdict with another delay. */
    public Verdict after(Duration wait) {
        return new Verdict(failure, repeat, wait);
    }

    /** Returns this verdict with another condition for repeating the call. */
    public Verdict with(Repeat condition) {
        return new Verdict(failure, condition, delay);
    }

    /** Returns whether the outcome is neither a failure nor worth another attempt. */
    public boolean isAnswer() {
        return !failure && repeat == Repeat.NEVER;
    }
}
