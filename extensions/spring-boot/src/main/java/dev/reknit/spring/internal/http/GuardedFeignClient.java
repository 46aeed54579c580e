package dev.reknit.spring.internal.http;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.reknit.TimeoutException;
import dev.reknit.Verdict;
import dev.reknit.runtime.Classification;
import dev.reknit.spring.internal.http.ServerGuard.Payload;
import feign.Capability;
import feign.Client;
import feign.Request;
import feign.Request.Options;
import feign.RequestTemplate;
import feign.Response;
import feign.RetryableException;
import feign.Retryer;
import java.io.IOException;
import java.io.InputStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Guards a client of OpenFeign. Its clients ignore interrupts, so their own timeouts end a hang. */
public record GuardedFeignClient(Client client) implements Client {
    private static final Options DEFAULTS = new Options();

    public static Capability capability() {
        return new Guarding();
    }

    /** Feign calls a capability by reflection, so its class must be public. */
    public static final class Guarding implements Capability {
        @Override
        public Client enrich(Client client) {
            return new GuardedFeignClient(client);
        }

        @Override
        public Retryer enrich(Retryer retryer) {
            return new CheckedRetryer(retryer);
        }
    }

    /** Keeps the application's retryer from repeating a write that has failed only because of the guard's timeout. */
    private static final class CheckedRetryer implements Retryer {
        private final Retryer retryer;

        CheckedRetryer(Retryer retryer) {
            this.retryer = retryer;
        }

        @Override
        public void continueOrPropagate(RetryableException failure) {
            Throwable cause = failure.getCause();
            if (cause != null && Stream.of(cause.getSuppressed()).anyMatch(WriteAbandoned.class::isInstance)) {
                throw failure;
            }
            retryer.continueOrPropagate(failure);
        }

        @Override
        public Retryer clone() {
            return new CheckedRetryer(retryer.clone());
        }
    }

    /** Marks such a failure as a suppressed exception, which leaves its type as it is. */
    private static final class WriteAbandoned extends Exception {
        private static final long serialVersionUID = 1;

        WriteAbandoned() {
            super("not retried, because the server may still execute the request", null, false, false);
        }
    }

    @Override
    public Response execute(Request request, Options options) throws IOException {
        int read = options.readTimeoutMillis() == DEFAULTS.readTimeoutMillis() ? 0 : options.readTimeoutMillis();
        Payload payload = request.length() > ServerGuard.MAX_SMALL_BYTES ? Payload.LARGE : Payload.SMALL;
        HttpCall call =
                HttpServers.call(request.httpMethod().name(), request.url(), null, payload, MILLISECONDS.toNanos(read));
        if (call == null) {
            return client.execute(request, options);
        }
        int limit =
                ClientInternals.millis(call.guard.isUpload() ? call.guard.streamNanos() : call.guard.timeoutNanos());
        Options limited = limit == 0
                ? options
                : new Options(
                        within(options.connectTimeoutMillis(), limit),
                        MILLISECONDS,
                        within(read, limit),
                        MILLISECONDS,
                        options.isFollowRedirects());
        try {
            return call.make(
                    attempt -> {
                        Response response = client.execute(request, limited);
                        attempt.observed(response);
                        return response;
                    },
                    GuardedFeignClient::copy,
                    () -> declaredPath(request),
                    cause -> new IOException(cause.getMessage(), cause));
        } catch (IOException failure) {
            boolean byGuard = limited.readTimeoutMillis() != options.readTimeoutMillis()
                    || failure.getCause() instanceof TimeoutException;
            if (byGuard && call.hasTimedOut(failure) && call.isUndeclaredWrite() && !isUnsent(call.thrown())) {
                failure.addSuppressed(new WriteAbandoned());
            }
            throw failure;
        }
    }

    private static String declaredPath(Request request) {
        RequestTemplate resolved = request.requestTemplate();
        return resolved == null || resolved.methodMetadata() == null
                ? ""
                : resolved.methodMetadata().template().path();
    }

    /** Keeps the body only if all of it has arrived, because nothing could end a wait for the rest. */
    private static Response copy(Response response) {
        Response.Body body = response.body();
        byte[] content = body == null || body.length() == null
                ? new byte[0]
                : HttpCall.errorBody(() -> {
                    InputStream in = body.asInputStream();
                    return in.available() >= body.length() ? in : InputStream.nullInputStream();
                });
        return response.toBuilder().body(content).build();
    }

    private static boolean isUnsent(@Nullable Throwable failure) {
        return Classification.DEFAULT.verdict(null, null, failure).repeat() == Verdict.Repeat.ALWAYS;
    }

    private static int within(int millis, int limit) {
        return millis == 0 ? limit : Math.min(millis, limit);
    }
}
