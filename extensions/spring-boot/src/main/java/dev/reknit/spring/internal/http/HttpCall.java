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
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.InputStreamSource;
import org.springframework.util.function.ThrowingFunction;

/**
 * One request of the application, with all its attempts. The policies see what the server did, and the application
 * sees what its interceptors made of that. An interceptor's own exception for a 404 is therefore no failure.
 */
final class HttpCall {
    /** The request attribute that carries the attempt through the interceptors; any other value skips the guard. */
    static final String ATTEMPT = HttpCall.class.getName() + ".attempt";

    /** The result of an attempt that says nothing about the server. */
    static final Object NO_RESPONSE = new Object();

    /** Why the caller gets an earlier outcome than the last. After a 412, it would apply its change once more. */
    static final String OWN_CONFLICT = "the retry got 412, perhaps because an earlier attempt was executed";

    private static final String EVENT_STREAM = "text/event-stream";

    /** Finds the query or user information of a URL, which may be relative. */
    private static final Pattern PRIVATE_URL = Pattern.compile("\\?\\S|://\\S*@");

    /** Finds all parts of a URI template other than its path. */
    private static final Pattern AROUND_PATH = Pattern.compile("(?s)^[^/?#]*//[^/?#]*|[?#].*");

    private static final int PRECONDITION_FAILED = 412;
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
    final UnsentRetries unsentRetries;
    private final RetryThrottle throttle;
    private volatile Attempt latest = new Attempt();
    private volatile @Nullable Attempt uncertain;
    private volatile @Nullable String denial;

    HttpCall(ServerGuard guard, String method, String server, RetryThrottle throttle, UnsentRetries unsentRetries) {
        this.throttle = throttle;
        this.unsentRetries = unsentRetries;
        this.guard = guard;
        this.method = method;
        this.server = server;
    }

    /** The body of the guard, which makes the attempts and may deny a retry. */
    abstract static class Attempts<T> implements Guard.Body<T, IOException>, IntegratedCall {
        final HttpCall call;

        /** Supplies the path for the log, without values; empty if there is none. */
        private final Supplier<String> path;

        Attempts(HttpCall call, Supplier<String> path) {
            this.call = call;
            this.path = path;
        }

        @Override
        public @Nullable String requestRetry(Verdict verdict, @Nullable Throwable failure) {
            if (call.denial != null) {
                return call.denial;
            }
            boolean timedOut = call.hasTimedOut(failure);
            boolean unsent = verdict.repeat() == Verdict.Repeat.ALWAYS || isCausedBy(failure, POOL_TIMEOUTS);
            if ((timedOut || !call.guard.retriesUndeclaredWrites()) && !unsent && call.isUndeclaredWrite()) {
                return reword("the server may still execute the request, even after a later one;"
                        + " declare @Idempotent if that is safe");
            }
            if (call.guard.isThrottled() && !call.throttle.tryRetry(call.server, timedOut)) {
                return "retries are paused until the server answers more requests";
            }
            if (!unsent && call.uncertain == null && WRITES.contains(call.method)) {
                call.uncertain = call.latest;
            }
            return null;
        }

        @Override
        public String describe() {
            return (call.method + " " + path.get()).strip();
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

    /** The attempts of a blocking call. A failed response is closed before its retry, so the uncertain one is copied. */
    private final class BlockingAttempts<R> extends Attempts<Object> {
        private final Sender<R> sender;
        private final ThrowingFunction<R, R> copier;
        private volatile Object result = NO_RESPONSE;

        /** The result or failure of the uncertain attempt, as the policies have seen it. */
        private volatile @Nullable Object saved;

        BlockingAttempts(Sender<R> sender, ThrowingFunction<R, R> copier, Supplier<String> path) {
            super(HttpCall.this, path);
            this.sender = sender;
            this.copier = copier;
        }

        @Override
        public Object make() throws IOException {
            Attempt attempt = begin();
            Object seen = attempt(attempt, sender);
            Attempt executed = uncertain;
            Object earlier = saved;
            if (executed == null || earlier == null || !failsPrecondition(attempt, seen)) {
                result = seen;
                return seen;
            }
            close(seen);
            executed.restore();
            denyRetries(OWN_CONFLICT);
            if (earlier instanceof IOException failure) {
                throw failure;
            }
            if (earlier instanceof RuntimeException failure) {
                throw failure;
            }
            return earlier;
        }

        @Override
        @SuppressWarnings("unchecked") // An attempt without an exception has returned a response.
        public @Nullable String requestRetry(Verdict verdict, @Nullable Throwable failure) {
            String objection = super.requestRetry(verdict, failure);
            if (saved == null && isUncertain(latest)) {
                saved = failure != null ? failure : thrown() != null ? result : copier.apply((R) result);
            }
            return objection;
        }

        /** Makes the call. If the retry was not made after all, the copy replaces the response that it has consumed. */
        Object run() throws IOException {
            Object last = guard.guard().call(server, this);
            if (isUncertain(latest) && saved instanceof Closeable copy && copy != last) {
                close(last);
                return copy;
            }
            return last;
        }

        private static void close(Object response) throws IOException {
            if (response instanceof Closeable open) {
                open.close();
            }
        }
    }

    /**
     * Makes a blocking call.
     *
     * @param copier copies a response into memory
     * @param path supplies the path for the log
     * @param wrapper converts the exception of a policy to that of the client
     */
    @SuppressWarnings("unchecked") // Any other result comes with an exception.
    <R extends AutoCloseable, X extends Exception> R make(
            Sender<R> sender,
            ThrowingFunction<R, R> copier,
            Supplier<String> path,
            Function<FaultToleranceException, X> wrapper)
            throws IOException, X {
        Object result = NO_RESPONSE;
        try {
            result = new BlockingAttempts<>(sender, copier, path).run();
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

    private static Object attempt(Attempt attempt, Sender<?> sender) throws IOException {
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

    void denyRetries(String reason) {
        denial = reason;
    }

    /** Returns whether an attempt is the first of a retried write that the server may have executed. */
    boolean isUncertain(Attempt attempt) {
        return attempt.equals(uncertain);
    }

    /** Returns whether the server has answered an attempt with 412, whatever the interceptors have made of that. */
    static boolean failsPrecondition(Attempt attempt, Object result) {
        return HttpMessages.status(attempt.isObserved() ? attempt.response : result) == PRECONDITION_FAILED;
    }

    /** Reads the beginning of a failed response's body; nothing if that breaks off. */
    static byte[] errorBody(InputStreamSource body) {
        try {
            return body.getInputStream().readNBytes(ServerGuard.MAX_SMALL_BYTES);
        } catch (IOException | RuntimeException broken) {
            return new byte[0];
        }
    }

    /** Returns the path of a URI template. Empty if it has no variable, since Spring calls any string a template. */
    static String templatePath(@Nullable Object template) {
        return template instanceof String text && text.contains("{")
                ? AROUND_PATH.matcher(text).replaceAll("")
                : "";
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
                    && (throttle.hasDebt(server) || unsentRetries.has(server))
                    && HttpFailures.ofStatus(HttpMessages.status(outcome), null).isAnswer()) {
                throttle.answered(server);
                unsentRetries.answered(server);
            }
        }

        boolean isObserved() {
            return failure != null || response != NO_RESPONSE;
        }

        /** Makes this attempt the latest again, because the caller gets its outcome. */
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
