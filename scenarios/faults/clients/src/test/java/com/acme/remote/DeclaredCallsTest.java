package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.event.Event.AttemptFailed;
import dev.reknit.runtime.event.Event.GaveUp;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpStatusCode;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;
import org.vendor.VendorClient;

/**
 * A call that is <i>declared</i> by {@code @Idempotent} is repeated as that annotation says, however its code is
 * arranged.
 */
@ReknitTest
@Tag("integration")
class DeclaredCallsTest {
    /** In place of a status: the connection is refused. */
    private static final int REFUSED = -1;

    private final Backend backend = new Backend();

    /** Ten ways to arrange the code that sends one request. */
    interface Ways {
        String direct() throws Exception;

        String helper() throws Exception;

        String byInterface() throws Exception;

        String lambda() throws Exception;

        String otherPackage() throws Exception;

        String mapper() throws Exception;

        String suppliedHeader() throws Exception;

        String cachedToken() throws Exception;

        String generated() throws Exception;

        String otherThread() throws Exception;
    }

    interface Gateway {
        String get();

        String post();
    }

    static class Plumbing {
        final RestClient rest = Library.Rest.REST;
        final UnaryOperator<String> mapper = String::strip;
        final Supplier<String> tokens = () -> "token";
        final URI uri;
        final VendorClient vendor;
        String token = "cached";

        final Gateway gateway = new Gateway() {
            @Override
            public String get() {
                return getHelper();
            }

            @Override
            public String post() {
                return postHelper();
            }
        };

        Plumbing(URI uri) {
            this.uri = uri;
            this.vendor = new VendorClient(rest, uri);
        }

        private String getHelper() {
            return rest.get().uri(uri).retrieve().body(String.class);
        }

        private String postHelper() {
            return rest.post().uri(uri).retrieve().body(String.class);
        }

        private String token() {
            token = token.isEmpty() ? postHelper() : token;
            return token;
        }

        static String timed(Supplier<String> call) {
            return call.get();
        }

        static String send(HttpRequest request) throws Exception {
            HttpResponse<String> response = Backend.CLIENT.send(request, BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new HttpServerErrorException(HttpStatusCode.valueOf(response.statusCode()));
            }
            return response.body();
        }
    }

    @Classify(value = HttpFailures.class, connectsOnce = true)
    @Retry(maxRetries = 2, jitter = 0)
    @Idempotent
    static final class Gets extends Plumbing implements Ways {
        Gets(URI uri) {
            super(uri);
        }

        @Override
        public String direct() throws Exception {
            return rest.get().uri(uri).retrieve().body(String.class);
        }

        @Override
        public String helper() throws Exception {
            return super.getHelper();
        }

        @Override
        public String byInterface() throws Exception {
            return gateway.get();
        }

        @Override
        public String lambda() throws Exception {
            return timed(() -> rest.get().uri(uri).retrieve().body(String.class));
        }

        @Override
        public String otherPackage() throws Exception {
            return vendor.send("GET");
        }

        @Override
        public String mapper() throws Exception {
            return mapper.apply(rest.get().uri(uri).retrieve().body(String.class));
        }

        @Override
        public String suppliedHeader() throws Exception {
            return rest.get()
                    .uri(uri)
                    .header("X-Token", tokens.get())
                    .retrieve()
                    .body(String.class);
        }

        @Override
        public String cachedToken() throws Exception {
            return rest.get()
                    .uri(uri)
                    .header("X-Token", super.token())
                    .retrieve()
                    .body(String.class);
        }

        @Override
        public String generated() throws Exception {
            return send(HttpRequest.newBuilder(uri)
                    .method("GET", BodyPublishers.noBody())
                    .build());
        }

        @Override
        public String otherThread() throws Exception {
            return CompletableFuture.supplyAsync(super::getHelper).join();
        }
    }

    @Classify(value = HttpFailures.class, connectsOnce = true)
    @Retry(maxRetries = 2, jitter = 0)
    @Idempotent(false)
    static final class Posts extends Plumbing implements Ways {
        Posts(URI uri) {
            super(uri);
        }

        @Override
        public String direct() throws Exception {
            return rest.post().uri(uri).retrieve().body(String.class);
        }

        @Override
        public String helper() throws Exception {
            return super.postHelper();
        }

        @Override
        public String byInterface() throws Exception {
            return gateway.post();
        }

        @Override
        public String lambda() throws Exception {
            return timed(() -> rest.post().uri(uri).retrieve().body(String.class));
        }

        @Override
        public String otherPackage() throws Exception {
            return vendor.send("POST");
        }

        @Override
        public String mapper() throws Exception {
            return mapper.apply(rest.post().uri(uri).retrieve().body(String.class));
        }

        @Override
        public String suppliedHeader() throws Exception {
            return rest.post()
                    .uri(uri)
                    .header("X-Token", tokens.get())
                    .retrieve()
                    .body(String.class);
        }

        @Override
        public String cachedToken() throws Exception {
            return rest.post()
                    .uri(uri)
                    .header("X-Token", super.token())
                    .retrieve()
                    .body(String.class);
        }

        @Override
        public String generated() throws Exception {
            return send(HttpRequest.newBuilder(uri)
                    .method("POST", BodyPublishers.noBody())
                    .build());
        }

        @Override
        public String otherThread() throws Exception {
            return CompletableFuture.supplyAsync(super::postHelper).join();
        }
    }

    @AfterEach
    void stop() {
        backend.close();
    }

    @ParameterizedTest
    @CsvSource({"200,1,1", "404,1,1", "429,3,3", "503,3,1", "504,3,1", Backend.DROP + ",3,1", REFUSED + ",3,3"})
    void tenWays_makeTheSameAttempts(int status, int ofGet, int ofPost, RecordedEvents events) throws IOException {
        assertThat(Ways.class.getMethods()).hasSize(10);
        try (Socket refusing = Backend.refusing()) {
            URI uri = status == REFUSED ? URI.create("http://127.0.0.1:" + refusing.getLocalPort()) : backend.uri;
            for (Method way : Ways.class.getMethods()) {
                assertThat(attempts(way, new Gets(uri), status, events))
                        .as("GET %s", way)
                        .isEqualTo(ofGet);
                assertThat(attempts(way, new Posts(uri), status, events))
                        .as("POST %s", way)
                        .isEqualTo(ofPost);
                assertThat(backend.requests).hasValue(status == REFUSED ? 0 : ofPost);
            }
        }
    }

    private int attempts(Method way, Ways calls, int status, RecordedEvents events) {
        backend.answer(status);
        int before = events.of(AttemptFailed.class).size();
        assertThat(catchThrowable(() -> way.invoke(calls)) == null).isEqualTo(status == 200);
        return 1 + events.of(AttemptFailed.class).size() - before;
    }

    @Classify(HttpFailures.class)
    @Retry(maxRetries = 1, jitter = 0)
    static class Tutorial {
        HttpResponse<Void> send(HttpRequest request) throws Exception {
            return Backend.CLIENT.send(request, BodyHandlers.discarding());
        }
    }

    @Test
    void events_nameTheStatus_ofAResultAndOfAWrappedException(RecordedEvents events) throws Exception {
        backend.answer(503);
        new Tutorial().send(backend.request("GET"));
        assertThat(events.only(AttemptFailed.class).status()).isEqualTo("HTTP 503");
        List<String> fields = new ArrayList<>();
        events.only(GaveUp.class).fields((key, value) -> fields.add(key + "=" + value));
        assertThat(fields).contains("status=HTTP 503");

        backend.answer(502);
        assertThatThrownBy(new Gets(backend.uri)::otherThread).hasCauseInstanceOf(HttpServerErrorException.class);
        assertThat(events.of(GaveUp.class).get(1).status()).isEqualTo("HTTP 502");
    }

    /** Requests that change nothing, although two of them are POSTs. */
    @Classify(HttpFailures.class)
    @Retry(maxRetries = 0)
    static class Inner extends Plumbing {
        Inner(URI uri) {
            super(uri);
        }

        String undeclared(boolean posts) {
            return mapper.apply(posts ? gateway.post() : gateway.get());
        }

        @Idempotent
        String declared(boolean posts) {
            return mapper.apply(posts ? gateway.post() : gateway.get());
        }
    }

    /** Each method makes an inner call, and needs three attempts. */
    static class Outer {
        int attempts;

        @Retry(jitter = 0)
        public void update(Supplier<String> read) {
            attempt(read, new ConcurrentModificationException());
        }

        @Retry(jitter = 0)
        public void withToken(Supplier<String> token) {
            attempt(token, new HttpServerErrorException(HttpStatusCode.valueOf(503)));
        }

        @Retry(jitter = 0, on = "pending")
        public int poll(Supplier<String> status) {
            return status.get().isEmpty() ? 0 : ++attempts;
        }

        boolean pending(int result) {
            return result < 3;
        }

        @Retry(jitter = 0, maxRetries = -1, retryOn = EOFException.class)
        public void consume(Supplier<String> forward) throws EOFException {
            attempt(forward, new EOFException());
        }

        <X extends Exception> void attempt(Supplier<String> inner, X failure) throws X {
            assertThat(inner.get()).isEqualTo("ok");
            if (++attempts < 3) {
                throw failure;
            }
        }
    }

    @Idempotent
    static class DeclaredOuter extends Outer {
        @Override
        @Retry(jitter = 0)
        public void update(Supplier<String> read) {
            super.update(read);
        }

        @Override
        @Retry(jitter = 0)
        public void withToken(Supplier<String> token) {
            super.withToken(token);
        }

        @Override
        @Retry(jitter = 0, on = "pending")
        public int poll(Supplier<String> status) {
            return super.poll(status);
        }

        @Override
        @Retry(jitter = 0, maxRetries = -1, retryOn = EOFException.class)
        public void consume(Supplier<String> forward) throws EOFException {
            super.consume(forward);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"inner", "outer", "neither"})
    void enclosingRetry_retries_ifEitherMethodIsDeclared(String declared) throws Exception {
        Inner inner = new Inner(backend.uri);
        List<Integer> attempts = new ArrayList<>();
        for (String name : List.of("update", "withToken", "poll", "consume")) {
            boolean posts = !name.equals("update");
            Supplier<String> call = () -> declared.equals("inner") ? inner.declared(posts) : inner.undeclared(posts);
            Outer outer = declared.equals("outer") ? new DeclaredOuter() : new Outer();
            Method method = Outer.class.getMethod(name, Supplier.class);
            catchThrowable(() -> method.invoke(outer, call));
            attempts.add(outer.attempts);
        }
        assertThat(attempts).hasSize(4).containsOnly(declared.equals("neither") ? 1 : 3);
    }
}
