package com.acme.remote;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.concurrent.atomic.AtomicInteger;

/** An HTTP server on loopback that answers with the statuses it is given, and then repeats the last. */
final class Backend implements AutoCloseable {
    /** In place of a status: closes the connection after reading the request. */
    static final int DROP = 0;

    /** In place of a status: answers 200, and closes the connection within the body. */
    static final int TRUNCATE = 1;

    static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final AtomicInteger requests = new AtomicInteger();
    final URI uri;
    volatile String retryAfter = "";
    volatile String location = "/";

    private final HttpServer server;
    private volatile int[] statuses = {200};

    Backend() {
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 50);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                int status = statuses[Math.min(requests.getAndIncrement(), statuses.length - 1)];
                if (!retryAfter.isEmpty()) {
                    exchange.getResponseHeaders().set("Retry-After", retryAfter);
                }
                exchange.getResponseHeaders().set("Location", location);
                exchange.getResponseHeaders().set("Connection", "close");
                if (status == TRUNCATE) {
                    exchange.sendResponseHeaders(200, 2);
                    exchange.getResponseBody().write('o');
                    exchange.getResponseBody().flush();
                    throw new IOException("truncated");
                }
                if (status != DROP) {
                    exchange.sendResponseHeaders(status, 2);
                    exchange.getResponseBody().write(new byte[] {'o', 'k'});
                }
            }
        });
        server.start();
        uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    }

    /** Reserves a port that refuses connections. */
    static Socket refusing() throws IOException {
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress("127.0.0.1", 0));
        return socket;
    }

    void answer(int... next) {
        requests.set(0);
        statuses = next;
    }

    HttpRequest request(String method) {
        return HttpRequest.newBuilder(uri)
                .method(method, BodyPublishers.noBody())
                .build();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
