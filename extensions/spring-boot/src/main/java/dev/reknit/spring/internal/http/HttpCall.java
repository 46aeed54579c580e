package dev.reknit.spring.internal.http;

import dev.reknit.FaultToleranceException;
import dev.reknit.TimeoutException;
import dev.reknit.Verdict;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.client.HttpMessages;
import dev.reknit.runtime.internal.IntegratedCall;
import dev.reknit.runtime.time.Nanos;
import dev.reknit.spring.internal.advice.AdviceChain;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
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

    private static final int GATEWAY_TIMEOUT = 504;
    private static final Set<String> WRITES = Set.of("POST", "PUT", "PATCH", "DELETE");

    /** The exceptions with which clients end a wait. Spring cancels a request of the JDK's client. */
    private static final List<String> TIMEOUTS = List.of(
            TimeoutException.class.getName(),
            "java.io.InterruptedIOException",
            "java.net.http.HttpTimeoutException",
            "java.util.concurrent.CancellationException",
            "java.util.concurrent.TimeoutException",
            "io.netty.handler.timeout.TimeoutException");

    /** The timeouts that precede a request, other than those of connecting. */
    private static final List<String> POOL_TIMEOUTS = List.of(
            "org.apache.hc.core5.http.ConnectionRequestTimeoutException",
            "org.apache.hc.core5.util.DeadlineTimeoutException",
            "reactor.netty.internal.shaded.reactor.pool.PoolAcquireTimeoutException");

    final ServerGuard guard;
    final String method;
    final String server;
    private final RetryThrottle throttle;
    private volatile Attempt latest = new Attempt();

    HttpCall(ServerGuard guard, String method, String server, RetryThrottle throttle) {
        this.throttle = throttle;
        this.guard = guard;
        this.method = method;
        this.server = server;
    }

    /** The body of the guard, which makes the attempts and may deny a retry. */
    abstract static class Attempts<T> implements Guard.Body<T, IOException>, IntegratedCall {
        final HttpCall call;

        Attempts(HttpCall call) {
            this.call = call;
        }

        @Override
        public @Nullable String requestRetry(Verdict verdict, @Nullable Throwable failure) {
            boolean timedOut = call.hasTimedOut(failure);
            boolean unsent = verdict.repeat() == Verdict.Repeat.ALWAYS || isCausedBy(failure, POOL_TIMEOUTS);
            if (timedOut && !unsent && call.isUndeclaredWrite()) {
                return reword("the server may still execute the request, even after a later one;"
                        + " declare @Idempotent if that is safe");
            }
            return call.guard.isThrottled() && !call.throttle.tryRetry(call.server, timedOut)
                    ? "retries are paused until the server answers more requests"
                    : null;
        }

        @Override
        public String reword(String advice) {
            return advice.replace("Timeout.value", call.key("timeout.value"))
                    .replace("Retry.callTimeout", call.key("retry.call-timeout"))
                    .replace("Classify.connectsOnce", call.key("classify.connects-once"))
                    .replace("declare @Idempotent", "set ReknitHttp.IDEMPOTENT or " + call.key("idempotent.value"));
        }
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
            result = guard.guard().call(server, new Attempts<Object>(this) {
                @Override
                public Object make() throws IOException {
                    return attempt(sender);
                }
            });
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
                server + " was silent for " + Nanos.text(nanos) + "; raise " + key("timeout.value")
                        + " if that is normal",
                Duration.ofNanos(nanos));
    }

    private String key(String attribute) {
        return "reknit.http.servers[" + server + "]." + attribute;
    }

    /** Returns whether the request changes the server, and the user has not declared that it may be repeated. */
    boolean isUndeclaredWrite() {
        return !guard.isDeclaredIdempotent() && WRITES.contains(method);
    }

    /** Returns whether the guard, the client or a gateway has stopped waiting for the latest attempt. */
    boolean hasTimedOut(@Nullable Throwable failure) {
        return isCausedBy(failure, TIMEOUTS)
                || isCausedBy(latest.thrown, TIMEOUTS)
                || HttpMessages.status(latest.response) == GATEWAY_TIMEOUT;
    }

    private static boolean isCausedBy(@Nullable Throwable failure, List<String> types) {
        return failure != null
                && FailureMatcher.hasCause(
                        failure, cause -> types.stream().anyMatch(each -> AdviceChain.is(cause, each)));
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
            if (failure == null
                    && throttle.hasDebt(server)
                    && HttpFailures.ofStatus(HttpMessages.status(outcome), null).isAnswer()) {
                throttle.answered(server);
            }
        }

        boolean isObserved() {
            return failure != null || response != NO_RESPONSE;
        }

        /** Makes this attempt the latest again, because the next one has sent nothing. */
        void restore() {
            latest = this;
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
