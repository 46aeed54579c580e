package dev.reknit.spring;

import dev.reknit.FaultToleranceException;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.time.Nanos;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One request of the application, with all its attempts. The policies see what the server did, and the application
 * sees what its interceptors made of that. An interceptor's own exception for a 404 is therefore no failure.
 */
final class HttpCall {
    /** The request attribute that carries the attempt through the interceptors; any other value skips the guard. */
    static final String ATTEMPT = HttpCall.class.getName() + ".attempt";

    /** The result of an attempt that says nothing about the server. */
    static final Object NO_RESPONSE = new Object();

    private static final String EVENT_STREAM = "text/event-stream";

    /** Finds the query or user information of a URL, which may be relative. */
    private static final Pattern PRIVATE_URL = Pattern.compile("\\?\\S|://\\S*@");

    final ServerGuard guard;
    final String method;
    final String server;
    private volatile Attempt latest = new Attempt();

    HttpCall(ServerGuard guard, String method, String server) {
        this.guard = guard;
        this.method = method;
        this.server = server;
    }

    /** Makes one attempt of a blocking call. */
    @FunctionalInterface
    interface Sender<R> {
        R send(Attempt attempt) throws IOException;
    }

    /**
     * Makes a blocking call.
     *
     * @param wrapper converts the exception of a policy to that of the client
     */
    @SuppressWarnings("unchecked") // Any other result comes with an exception.
    <R extends AutoCloseable, X extends Exception> R make(
            Sender<R> sender, Function<FaultToleranceException, X> wrapper) throws IOException, X {
        Object result = NO_RESPONSE;
        try {
            result = guard.guard().call(server, () -> attempt(sender));
        } catch (IOException | RuntimeException failure) {
            if (!isReported(failure)) {
                if (failure instanceof FaultToleranceException ofPolicy) {
                    throw wrapper.apply(ofPolicy);
                }
                throw failure;
            }
        }
        Throwable thrown = thrown();
        if (thrown == null) {
            return (R) result;
        }
        if (result instanceof WatchedResponse unseen) {
            unseen.close();
        }
        if (thrown instanceof IOException checked) {
            throw checked;
        }
        if (thrown instanceof Error error) {
            throw error;
        }
        throw (RuntimeException) thrown;
    }

    private Object attempt(Sender<?> sender) throws IOException {
        Attempt attempt = begin();
        try {
            return sender.send(attempt);
        } catch (IOException | RuntimeException | Error thrown) {
            if (attempt.failed(thrown) instanceof IOException failure) {
                if (attempt.response instanceof WatchedResponse unseen) {
                    unseen.close();
                }
                throw failure;
            }
            return attempt.response;
        }
    }

    Attempt begin() {
        Attempt attempt = new Attempt();
        latest = attempt;
        return attempt;
    }

    /** Returns what the latest attempt has thrown; null if it has returned a response. */
    @Nullable
    Throwable thrown() {
        return latest.thrown;
    }

    /** Returns whether an exception of the guard stands for {@link #thrown}, and so is not that of a policy. */
    boolean isReported(Throwable failure) {
        return failure == latest.reported;
    }

    /** Returns how long a response body of a content type may be silent; 0 for no limit. */
    long silenceNanos(@Nullable String contentType) {
        return contentType != null && contentType.regionMatches(true, 0, EVENT_STREAM, 0, EVENT_STREAM.length())
                ? guard.streamNanos()
                : guard.timeoutNanos();
    }

    TimeoutException silent(long nanos) {
        return new TimeoutException(
                server + " was silent for " + Nanos.text(nanos) + "; raise reknit.http.timeout.value if that is normal",
                Duration.ofNanos(nanos));
    }

    /** One pass through the interceptors. The innermost of them records the client's own outcome. */
    final class Attempt {
        private volatile Object response = NO_RESPONSE;
        private volatile @Nullable Throwable failure;
        private volatile @Nullable Throwable thrown;
        private volatile @Nullable Throwable reported;

        HttpCall call() {
            return HttpCall.this;
        }

        /** Records the outcome of the client: its response, or its failure to reach the server. */
        void observed(Object outcome) {
            failure = outcome instanceof Throwable problem ? problem : null;
            response = outcome instanceof Throwable ? NO_RESPONSE : outcome;
        }

        /** Records the exception of this attempt, and returns the failure or the result for the policies. */
        Object failed(Throwable outcome) {
            thrown = outcome;
            Throwable cause = failure == null && outcome instanceof IOException ? outcome : failure;
            if (cause == null) {
                return response;
            }
            // Events show the message of a failure, and that of a failed redirect has a URL.
            boolean secret = FailureMatcher.hasCause(
                    cause,
                    each -> PRIVATE_URL
                            .matcher(String.valueOf(each.getMessage()))
                            .find());
            Throwable shown = secret ? new IOException(cause.getClass().getName()) : cause;
            reported = shown;
            return shown;
        }
    }
}
