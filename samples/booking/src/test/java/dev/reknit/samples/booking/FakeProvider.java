package dev.reknit.samples.booking;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * A payment provider that approves the cards that begin with 4, and executes one charge and one refund for each key. It
 * does not check that a refund has a charge, so that its ledger shows the mistakes of its client.
 *
 * <p>It needs only the JDK: {@code java FakeProvider.java PORT}.
 */
final class FakeProvider implements AutoCloseable {
    private final HttpServer server;
    private final Map<String, String> cards = new ConcurrentHashMap<>();
    private final Map<String, String> refunds = new ConcurrentHashMap<>();
    private final List<String> ledger = new CopyOnWriteArrayList<>();

    private volatile boolean isDown;
    private volatile Predicate<String> losesAnswer = path -> false;

    /** Starts the provider on a loopback port; 0 selects a free one. */
    FakeProvider(int port) throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 100);
        server.createContext("/", this::handle);
        server.start();
    }

    public static void main(String[] arguments) throws IOException {
        System.out.println("provider at " + new FakeProvider(Integer.parseInt(arguments[0])).url());
    }

    private void handle(HttpExchange exchange) throws IOException {
        if (isDown) {
            answer(exchange, 503, "");
            return;
        }
        String path = exchange.getRequestURI().getPath();
        String body = execute(path, exchange.getRequestURI().getQuery());
        if (!losesAnswer.test(path)) {
            answer(exchange, 200, body);
        }
    }

    private String execute(String path, String query) {
        String key = path.substring(path.lastIndexOf('/') + 1);
        if (path.startsWith("/charges/")) {
            String card = query.replaceFirst("card=([^&]*).*", "$1");
            if (cards.putIfAbsent(key, card) == null) {
                ledger.add((isApproved(key) ? "charged " : "declined ") + card);
            }
            return String.valueOf(isApproved(key));
        } else if (path.startsWith("/refunds/") && refunds.putIfAbsent(key, key) == null) {
            ledger.add(isApproved(key) ? "refunded " + cards.get(key) : "refunded without a charge: " + key);
        }
        return path.equals("/ledger") ? String.join("\n", ledger) + "\n" : "";
    }

    private boolean isApproved(String key) {
        return cards.getOrDefault(key, "").startsWith("4");
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns a line for each executed charge and refund, such as {@code charged 4100}. */
    List<String> ledger() {
        return List.copyOf(ledger);
    }

    /** While the provider is down, it executes nothing, and answers 503. */
    void setDown(boolean value) {
        isDown = value;
    }

    /** Executes the requests with the selected paths, but never answers them. */
    void loseAnswers(Predicate<String> paths) {
        losesAnswer = paths;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
