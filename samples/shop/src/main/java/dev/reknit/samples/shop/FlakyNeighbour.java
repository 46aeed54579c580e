package dev.reknit.samples.shop;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The supplier's server. It fails one request in five, never answers one in thirty, and is down for ten seconds of each
 * minute.
 */
final class FlakyNeighbour implements AutoCloseable {
    private final HttpServer server;
    private final boolean flaky;
    private final long beganNanos = System.nanoTime();

    /** Starts the server. Tests pass {@code false} and inject their own faults. */
    FlakyNeighbour(boolean flaky) throws IOException {
        this.flaky = flaky;
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/prices/", exchange -> answer(exchange, "450"));
        server.createContext("/days/", exchange -> answer(exchange, "2"));
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange, String number) throws IOException {
        int luck = ThreadLocalRandom.current().nextInt(30);
        if (flaky && luck == 0) {
            CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS).execute(exchange::close);
            return;
        }
        boolean down = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos) % 60 >= 50;
        try (exchange) {
            if (flaky && (down || luck <= 6)) {
                exchange.sendResponseHeaders(503, -1);
            } else {
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, number.length());
                exchange.getResponseBody().write(number.getBytes(StandardCharsets.US_ASCII));
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
