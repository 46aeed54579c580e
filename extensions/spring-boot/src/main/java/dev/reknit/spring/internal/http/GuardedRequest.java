package dev.reknit.spring.internal.http;

import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.Watch;
import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.internal.http.ServerGuard.Payload;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.AbstractClientHttpRequest;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.FastByteArrayOutputStream;
import org.springframework.util.StringUtils;

/**
 * A request of a blocking client, which creates a request of the underlying factory for each attempt. It streams its
 * body, which an interceptor cannot do.
 */
final class GuardedRequest extends AbstractClientHttpRequest implements StreamingHttpOutputMessage {
    /** Lets the guard's own timeout fire first, so that it is counted. */
    private static final long GRACE_NANOS = 20_000_000;

    private final GuardedRequestFactory factory;
    private final URI uri;
    private final HttpMethod method;
    private @Nullable ClientHttpRequest wrapper;
    private @Nullable Body body;
    private @Nullable FastByteArrayOutputStream written;
    private boolean wasSent;

    GuardedRequest(GuardedRequestFactory factory, URI uri, HttpMethod method) {
        this.factory = factory;
        this.uri = uri;
        this.method = method;
    }

    /** Lets a guarded request see what a buffering one around it declares, which does not pass on its attributes. */
    static void link(ClientHttpRequest outer) {
        if (ClientInternals.read(outer, "request") instanceof GuardedRequest inner) {
            inner.wrapper = outer;
        }
    }

    @Override
    public HttpMethod getMethod() {
        return method;
    }

    @Override
    public URI getURI() {
        return uri;
    }

    @Override
    public void setBody(Body body) {
        this.body = body;
    }

    @Override
    protected OutputStream getBodyInternal(HttpHeaders headers) {
        if (written == null) {
            written = new FastByteArrayOutputStream();
            body = repeatable(written::writeTo);
        }
        return written;
    }

    @Override
    protected ClientHttpResponse executeInternal(HttpHeaders headers) throws IOException {
        if (wrapper != null) {
            getAttributes().computeIfAbsent(ReknitHttp.IDEMPOTENT, wrapper.getAttributes()::get);
        }
        Object enclosing = getAttributes().get(HttpCall.ATTEMPT);
        if (enclosing instanceof HttpCall.Attempt attempt) {
            return send(attempt);
        }
        HttpCall small = enclosing != null ? null : factory.call(this, Payload.SMALL);
        if (small == null) {
            return write(create(), body).execute();
        }
        try (SpooledBody spool = new SpooledBody()) {
            Payload payload = payload(spool);
            HttpCall call = payload == Payload.SMALL ? small : factory.call(this, payload);
            return call == null ? write(create(), body).execute() : GuardedRequestFactory.make(call, this, this::send);
        }
    }

    /** Finds the kind of the body. Most converters announce no length, so it has them write to the spool. */
    private Payload payload(SpooledBody spool) throws IOException {
        if (body == null) {
            return Payload.SMALL;
        }
        // Parts may be files of any size, which are not to be copied.
        long length = getHeaders().getContentLength();
        String type = String.valueOf(getHeaders().getFirst(HttpHeaders.CONTENT_TYPE));
        if (!body.repeatable() || (length < 0 && StringUtils.startsWithIgnoreCase(type, "multipart/"))) {
            return Payload.READ_ONCE;
        }
        if (length > ServerGuard.MAX_SMALL_BYTES) {
            return Payload.LARGE;
        }
        spool.fill(body);
        body = spool;
        return spool.isLarge() ? Payload.LARGE : Payload.SMALL;
    }

    private ClientHttpResponse send(HttpCall.Attempt attempt) throws IOException {
        HttpCall call = attempt.call();
        ClientHttpRequest request = create();
        // The factory may wrap another guarded one, and a buffering request does not pass on its attributes.
        Object next = request;
        while (next instanceof ClientHttpRequest each) {
            each.getAttributes().put(HttpCall.ATTEMPT, attempt);
            next = ClientInternals.read(each, "request");
        }
        Runnable abort = ClientInternals.abort(request, call.guard);
        long left = call.guard.isUnlimited() ? Watch.NEVER : Deadline.remainingNanos(Environment.current());
        boolean upload = call.guard.isUpload();
        long nanos = upload ? call.guard.streamNanos() : left == Watch.NEVER ? 0 : left + GRACE_NANOS;
        IdleWatch watch = new IdleWatch(call, nanos, abort != null ? abort : () -> {});
        long required = wasSent ? getHeaders().getContentLength() : 0;
        wasSent = true;
        write(
                request,
                upload && body != null ? watched(body, watch, ClientInternals.chunkBytes(request), required) : body);
        try {
            WatchedResponse response = watch.await(() -> {
                ClientHttpResponse received = request.execute();
                var _ = received.getStatusCode(); // HttpURLConnection waits for the response only here.
                return new WatchedResponse(received, call, abort);
            });
            attempt.observed(response);
            return response;
        } catch (IOException failure) {
            attempt.observed(failure);
            throw failure;
        } finally {
            watch.close();
        }
    }

    private ClientHttpRequest create() throws IOException {
        ClientHttpRequest request = factory.getDelegate().createRequest(uri, method);
        getHeaders().forEach(request.getHeaders()::addAll);
        request.getAttributes().putAll(getAttributes());
        return request;
    }

    private static ClientHttpRequest write(ClientHttpRequest request, @Nullable Body body) throws IOException {
        if (body != null && request instanceof StreamingHttpOutputMessage streaming) {
            streaming.setBody(body);
        } else if (body != null) {
            body.writeTo(request.getBody());
        }
        return request;
    }

    /**
     * Returns a body that reports its progress. The time that its source takes is no silence of the server.
     *
     * @param required the bytes for which the server would wait. Spring calls a resource repeatable even if it returns
     *     the same stream each time
     */
    private static Body watched(Body body, IdleWatch watch, int chunk, long required) {
        Body watched = target -> {
            watch.waiting(false);
            try {
                WatchedOutput output = new WatchedOutput(target, watch, chunk);
                body.writeTo(output);
                if (output.count < required) {
                    throw new IOException("The request body had " + output.count + " of " + required
                            + " bytes in a retry; send a stream that can be read only once as an InputStreamResource");
                }
            } finally {
                watch.waiting(true);
            }
        };
        return body.repeatable() ? repeatable(watched) : watched;
    }

    private static Body repeatable(Body body) {
        return new Body() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                body.writeTo(target);
            }

            @Override
            public boolean repeatable() {
                return true;
            }
        };
    }

    private static final class WatchedOutput extends FilterOutputStream {
        private final IdleWatch watch;
        private final int chunk;
        private long count;

        WatchedOutput(OutputStream target, IdleWatch watch, int chunk) {
            super(target);
            this.watch = watch;
            this.chunk = chunk;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            count += length;
            for (long done = 0; done < length; done += chunk) {
                watch.waiting(true);
                out.write(bytes, offset + (int) done, (int) Math.min(chunk, length - done));
            }
            watch.waiting(false);
        }

        @Override
        public void flush() throws IOException {
            watch.waiting(true);
            out.flush();
            watch.waiting(false);
        }

        @Override
        public void close() throws IOException {
            watch.waiting(true);
            out.close();
        }
    }
}
