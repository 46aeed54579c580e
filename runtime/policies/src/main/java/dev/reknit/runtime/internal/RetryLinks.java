package dev.reknit.runtime.internal;

/** The options through which a retry and the other policies of its plan learn of each other. No setting has them. */
public final class RetryLinks {
    /** For a timeout: the {@code callTimeout} of the retry in nanoseconds, as a {@link Long}. */
    public static final String CALL_NANOS = "callNanos";

    /** For a timeout or rate limit: a {@code ToLongFunction} from a run to what is left of its {@code callTimeout}. */
    public static final String CALL_NANOS_LEFT = "callNanosLeft";

    /** For a timeout: the {@code FailureMatcher} of the retry's {@code retryOn} and {@code abortOn}. */
    public static final String RETRY_LISTS = "retryLists";

    /** For a rate limit: a {@code ToLongFunction} from a run to the longest wait that leaves time for the attempt. */
    public static final String PERMIT_WAIT_NANOS = "permitWaitNanos";

    /** For a retry: a {@code ToIntBiFunction} from a receiver and a key to a hash that identifies their breaker. */
    public static final String CALLEE_HASH = "calleeHash";

    private RetryLinks() {}
}
