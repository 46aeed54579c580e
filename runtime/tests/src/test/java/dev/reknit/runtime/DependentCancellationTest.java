package dev.reknit.runtime;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cancellation reaches the futures that it would reach without a guard, and spares those that others share. */
@ReknitTest(manual = true)
class DependentCancellationTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final List<CompletableFuture<?>> requests = new ArrayList<>();

    @Retry(delay = 100, jitter = 0)
    CompletableFuture<?> retried(Supplier<CompletableFuture<?>> body) {
        return body.get();
    }

    @Bulkhead(value = 1, waitingTaskQueue = 1)
    CompletableFuture<?> queued(Supplier<CompletableFuture<?>> body) {
        return body.get();
    }

    @Timeout(value = 100, mode = TimeoutMode.DETACH)
    CompletableFuture<?> detached(CompletableFuture<?> shared) {
        return shared;
    }

    @Timeout(100)
    CompletableFuture<?> copied(CompletableFuture<?> shared) {
        return shared.copy();
    }

    private static ServerSocket silentServer() throws IOException {
        ServerSocket server = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"));
        server.setSoTimeout(TIMEOUT_MILLIS);
        return server;
    }

    private CompletableFuture<?> send(ServerSocket server) {
        URI address = URI.create("http://127.0.0.1:" + server.getLocalPort());
        CompletableFuture<?> request = HttpClient.newHttpClient()
                .sendAsync(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString())
                .thenApply(response -> response.body());
        requests.add(request);
        return request;
    }

    private static void assertDependentClosesConnection(ServerSocket server, CompletableFuture<?> call)
            throws IOException {
        try (Socket connection = server.accept()) {
            connection.setSoTimeout(TIMEOUT_MILLIS);
            assertThat(connection.getInputStream().read()).isEqualTo('G');
            call.thenApply(String::valueOf).cancel(false);
            assertThat(call).isNotDone();

            assertThat(call.thenApply(String::valueOf).thenRun(() -> {}).cancel(true))
                    .isTrue();

            assertThat(call).isCancelled();
            assertThat(connection.getInputStream().readAllBytes()).isNotEmpty();
        }
    }

    @Test
    @Tag("integration")
    void dependentOfAnHttpRequestIsCancelled_requestEndsAndIsNotRetried(VirtualTime time) throws IOException {
        try (ServerSocket server = silentServer()) {
            assertDependentClosesConnection(server, retried(() -> send(server)));
            assertDependentClosesConnection(server, retried(() -> queued(() -> send(server))));
        }
        assertThat(time.pending()).isEmpty();
        assertThat(requests).hasSize(2);
    }

    @Test
    @Tag("integration")
    void dependentIsCancelledDuringTheDelay_requestIsNotRetried(VirtualTime time) throws IOException {
        try (ServerSocket server = silentServer()) {
            CompletableFuture<?> call = retried(() -> send(server));
            requests.get(0).completeExceptionally(new IOException("reset"));
            assertThat(time.pending()).containsExactly(ofMillis(100));

            call.thenRun(() -> {}).cancel(true);

            assertThat(call).isCancelled();
            assertThat(time.pending()).isEmpty();
        }
    }

    @Test
    @Tag("integration")
    void dependentIsCancelledInTheQueue_requestIsCancelledOnceItBegins(VirtualTime time) throws IOException {
        try (ServerSocket server = silentServer()) {
            CompletableFuture<String> first = new CompletableFuture<>();
            var unused = queued(() -> first);
            CompletableFuture<?> call = queued(() -> send(server));
            call.thenRun(() -> {}).cancel(true);

            first.complete("tea");
            time.advance(ofMillis(1));

            assertThat(call).isCancelled();
        }
    }

    @Test
    void dependentOfAnyOtherFutureIsCancelled_callContinues() {
        CompletableFuture<String> attempt = new CompletableFuture<>();
        CompletableFuture<?> call = retried(() -> attempt);

        call.thenRun(() -> {}).cancel(true);
        attempt.complete("tea");

        assertThat(call.getNow(null)).isEqualTo("tea");
    }

    @Test
    void sharedFutureIsDetachedOrCopied_timeoutDoesNotCancelIt(VirtualTime time) {
        CompletableFuture<String> shared = new CompletableFuture<>();
        List<CompletableFuture<?>> calls = List.of(detached(shared), copied(shared));

        time.advance(ofMillis(100));

        assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(shared).isNotDone();
    }
}
