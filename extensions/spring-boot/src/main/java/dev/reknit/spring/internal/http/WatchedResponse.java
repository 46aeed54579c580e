package dev.reknit.spring.internal.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/** A response whose body fails if the server is silent for too long. */
final class WatchedResponse implements ClientHttpResponse {
    private static final String BUFFERING = "org.springframework.http.client.BufferingClientHttpResponseWrapper";

    private final ClientHttpResponse response;
    private final IdleWatch watch;
    private final boolean buffers;
    private byte @Nullable [] buffer;

    /**
     * Wraps a response.
     *
     * @param abort closes the connection; null if closing the body does
     */
    WatchedResponse(ClientHttpResponse response, HttpCall call, @Nullable Runnable abort) {
        // The response of a buffering factory reads its body in one operation, so this class buffers in its place.
        Object inner = ClientInternals.read(response, "response");
        this.buffers = response.getClass().getName().equals(BUFFERING) && inner instanceof ClientHttpResponse;
        this.response = buffers && inner instanceof ClientHttpResponse unbuffered ? unbuffered : response;
        long nanos = call.silenceNanos(response.getHeaders().getFirst(HttpHeaders.CONTENT_TYPE));
        this.watch = new IdleWatch(call, nanos, abort != null ? abort : this::closeBody);
    }

    /** Ends a blocked read of the JDK's client or Reactor's. */
    private void closeBody() {
        try {
            response.getBody().close();
        } catch (IOException failed) {
            // The reader is interrupted too.
        }
    }

    @Override
    public HttpStatusCode getStatusCode() throws IOException {
        return response.getStatusCode();
    }

    @Override
    public String getStatusText() throws IOException {
        return response.getStatusText();
    }

    @Override
    public HttpHeaders getHeaders() {
        return response.getHeaders();
    }

    @Override
    public InputStream getBody() throws IOException {
        if (buffers && buffer == null) {
            buffer = stream().readAllBytes();
        }
        return buffer != null ? new ByteArrayInputStream(buffer) : stream();
    }

    private InputStream stream() throws IOException {
        InputStream in = watched(response::getBody);
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return watched(in::read);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return watched(() -> ClientInternals.readArrived(in, bytes, offset, length));
            }

            @Override
            public int available() throws IOException {
                return in.available();
            }

            @Override
            public void close() throws IOException {
                watch.await(() -> {
                    in.close();
                    return true;
                });
            }
        };
    }

    private <T> T watched(IdleWatch.Operation<T> operation) throws IOException {
        T result = watch.await(operation);
        watch.requireAlive();
        return result;
    }

    /** Spring's responses read the rest of their body when they are closed, which may hang too. */
    @Override
    public void close() {
        try {
            watch.await(() -> {
                response.close();
                return true;
            });
        } catch (IOException aborted) {
            // The connection is closed, and nobody wants the rest of the body.
        } finally {
            watch.close();
        }
    }
}
