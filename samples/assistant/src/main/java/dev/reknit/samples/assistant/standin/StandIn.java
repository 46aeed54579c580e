package dev.reknit.samples.assistant.standin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A provider on the loopback interface, whose replies a function chooses. Thread-safe. */
public final class StandIn implements AutoCloseable {

    private static final int SUMMARY_WORDS = 5;
    private static final int BYTES_PER_TOKEN = 4;

    private final Protocol protocol;
    private final Function<Request, Reply> script;
    private final HttpServer server;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    public StandIn(Protocol protocol, Function<Request, Reply> script) throws IOException {
        this.protocol = protocol;
        this.script = script;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1_000);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::handle);
        server.start();
    }

    /** Plays the model of the sample: it shortens a text, or looks up and refunds the order A-17. */
    public static Reply asAssistant(Request request) {
        int tokens = request.json().toString().length() / BYTES_PER_TOKEN;
        if (!request.hasTools()) {
            return new Reply.Text(
                    Stream.of(request.text().split(" ")).limit(SUMMARY_WORDS).collect(Collectors.joining(" ")), tokens);
        }
        return switch (request.toolResults().size()) {
            case 0 -> new Reply.Call("lookUp", "{\"order\": \"A-17\"}", tokens);
            case 1 -> new Reply.Call("refund", "{\"order\": \"A-17\", \"cents\": 2500}", tokens);
            default -> new Reply.Text(request.toolResults().getLast().replace("\"", ""), tokens);
        };
    }

    public String url() {
        return "http://localhost:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        Request request = protocol.parse(exchange.getRequestBody().readAllBytes());
        // Like a real provider, an error quotes the request.
        String quote = "Cannot handle " + request.text() + " "
                + exchange.getRequestHeaders().values();
        switch (script.apply(request)) {
            case Reply.Text(String text, int tokens) -> answer(exchange, request, text, null, tokens);
            case Reply.Call call -> answer(exchange, request, "", call, call.tokens());
            case Reply.Failure(int status, String type, String retryAfter) -> {
                if (!retryAfter.isEmpty()) {
                    exchange.getResponseHeaders().set("Retry-After", retryAfter);
                }
                send(exchange, status, protocol.error(type, quote));
            }
            case Reply.Broken(String text, Reply.Break how) -> {
                if (request.isStreamed()) {
                    beginStream(exchange, text);
                }
                switch (how) {
                    case END -> {}
                    case DISCONNECT -> throw new IOException("The server closes the connection of a failed handler");
                    case ERROR -> event(exchange, protocol.errorEvent(quote));
                    case STALL -> closed.join();
                }
            }
        }
        exchange.close();
    }

    private void answer(HttpExchange exchange, Request request, String text, Reply.@Nullable Call call, int tokens)
            throws IOException {
        if (!request.isStreamed()) {
            send(exchange, 200, protocol.answer(text, call, tokens));
            return;
        }
        beginStream(exchange, text);
        for (String each : protocol.closing(call, tokens)) {
            event(exchange, each);
        }
    }

    private void beginStream(HttpExchange exchange, String text) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
        exchange.sendResponseHeaders(200, 0);
        for (String each : protocol.opening()) {
            event(exchange, each);
        }
        for (String each : text.isEmpty() ? new String[0] : text.split("(?<= )", -1)) {
            event(exchange, protocol.word(each));
        }
    }

    private static void event(HttpExchange exchange, String event) throws IOException {
        exchange.getResponseBody().write((event + "\n\n").getBytes(UTF_8));
        exchange.getResponseBody().flush();
    }

    private static void send(HttpExchange exchange, int status, String json) throws IOException {
        byte[] body = json.getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        closed.complete(true);
        server.stop(0);
    }
}
