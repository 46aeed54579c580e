package com.acme.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A server on the loopback interface. The first segment of a path selects its behaviour. */
final class StubServer implements AutoCloseable {
    /** The number of chunks of a slow transfer, which together take three seconds. */
    static final int CHUNKS = 60;

    static final Duration GAP = Duration.ofMillis(50);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Map<String, Queue<Headers>> requests = new ConcurrentHashMap<>();
    private final Random random = new Random(1);
    private final HttpServer server;

    StubServer() {
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 200);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    /** Returns the host and port. */
    String name() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    String url(String path) {
        return "http://" + name() + path;
    }

    /** Returns the URL under the host for which the {@link Application} has short time limits. */
    String impatient(String path) {
        return url(path).replace("127.0.0.1", "localhost");
    }

    List<Headers> requests(String path) {
        return List.copyOf(requests.getOrDefault(path, new ConcurrentLinkedQueue<>()));
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        Queue<Headers> seen = requests.computeIfAbsent(path, any -> new ConcurrentLinkedQueue<>());
        seen.add(exchange.getRequestHeaders());
        String behaviour = path.split("/", -1)[1];
        if (behaviour.equals("deaf")) {
            pause(Duration.ofDays(1));
        } else if (behaviour.equals("count")) {
            answer(exchange, 200, "" + exchange.getRequestBody().transferTo(OutputStream.nullOutputStream()));
        } else {
            serve(
                    exchange,
                    behaviour,
                    seen.size(),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        }
    }

    private void serve(HttpExchange exchange, String behaviour, int number, String body) throws IOException {
        switch (behaviour) {
            case "third" -> answer(exchange, number < 3 ? 503 : 200, "ok" + body);
            case "third-size" -> answer(exchange, number < 3 ? 503 : 200, "" + body.length());
            case "lossy" -> answer(exchange, random.nextInt(3) == 0 ? 503 : 200, "ok");
            case "drop" -> exchange.close();
            case "hang" -> pause(Duration.ofDays(1));
            case "hang-once" -> {
                pause(Duration.ofDays(number == 1 ? 1 : 0));
                answer(exchange, 200, "ok");
            }
            case "half", "half-503" -> {
                if (number > 1 && behaviour.equals("half-503")) {
                    answer(exchange, 200, "ok");
                    return;
                }
                exchange.sendResponseHeaders(behaviour.equals("half") ? 200 : 503, 4);
                exchange.getResponseBody().write("ab".getBytes(UTF_8));
                exchange.getResponseBody().flush();
                pause(Duration.ofDays(1));
            }
            case "stream", "events" -> stream(exchange, behaviour.equals("events"));
            case "redirect", "loop" -> {
                String target = behaviour.equals("loop") ? "" + exchange.getRequestURI() : "/429/target";
                exchange.getResponseHeaders().set("Location", target);
                answer(exchange, 303, "");
            }
            default -> answer(exchange, Integer.parseInt(behaviour), "status " + behaviour);
        }
    }

    private void stream(HttpExchange exchange, boolean events) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", events ? "text/event-stream" : "text/plain");
        exchange.sendResponseHeaders(200, 0);
        try (OutputStream out = exchange.getResponseBody()) {
            for (int i = 0; i < (events ? 1 : CHUNKS); i++) {
                out.write('x');
                out.flush();
                pause(events ? Duration.ofSeconds(2) : GAP);
            }
        }
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/plain");
            exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    /** Simulates a slow peer, until this server is closed. */
    void pause(Duration time) {
        try {
            boolean unused = closed.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        server.stop(0);
        closed.countDown();
        threads.shutdown();
    }
}
