package dev.reknit.benchmarks.incident;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;

/** Puts the JDK's HTTP client and server, on the loopback interface, in front of the model of a server. */
final class HttpTransport implements Endpoint, AutoCloseable {
    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .executor(Runnable::run)
            .build();

    private final EventLoop loop;
    private final HttpServer listener;
    private final HttpRequest request;

    HttpTransport(Endpoint server, EventLoop loop) throws IOException {
        this.loop = loop;
        listener = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 4_096);
        listener.createContext(
                "/",
                exchange -> loop.execute(() -> {
                    var unused = server.send()
                            .whenComplete((value, failure) -> respond(exchange, failure == null ? 200 : 503));
                }));
        listener.start();
        request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + listener.getAddress().getPort()))
                .build();
    }

    private static void respond(HttpExchange exchange, int status) {
        try (exchange) {
            exchange.sendResponseHeaders(status, -1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<String> send() {
        CompletableFuture<String> result = new CompletableFuture<>();
        var exchange = HTTP.sendAsync(request, BodyHandlers.discarding());
        var unused = exchange.handleAsync(
                (response, failure) -> failure == null && response.statusCode() == 200
                        ? result.complete("200")
                        : result.completeExceptionally(new IOException("No answer", failure)),
                loop);
        var unusedCleanUp = result.whenComplete((value, failure) -> {
            if (!exchange.isDone()) {
                exchange.cancel(true);
            }
        });
        return result;
    }

    @Override
    public void close() {
        listener.stop(0);
    }
}
