package dev.reknit.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Serves the pages and their data on the loopback interface, to GET requests that {@link Access} admits.
 *
 * @hidden Internal; not part of the API.
 */
public final class ConsoleServer implements AutoCloseable {
    private static final String API = "api/";
    private static final int THREADS = 16;

    /**
     * The stack size of the request threads. It is large because stored states may be long linked lists, which are read
     * recursively.
     */
    private static final long STACK_BYTES = 256L << 20;

    /**
     * The headers of every response. They allow no Trusted Types policy, so the browser prevents all scripts from
     * turning a string into markup.
     */
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
                    "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                            + " object-src 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
            "Cross-Origin-Resource-Policy", "same-origin",
            "X-Content-Type-Options", "nosniff",
            "Referrer-Policy", "no-referrer",
            "Cache-Control", "no-store",
            "Allow", "GET");

    private final HttpServer server;
    private final Access access;
    private final Map<String, Endpoint> endpoints;
    private final ExecutorService threads =
            Executors.newFixedThreadPool(THREADS, task -> new Thread(null, task, "reknit-console", STACK_BYTES));

    /**
     * Starts a server.
     *
     * @param port 0 for a free one
     * @param endpoints by their paths below {@code api/}
     */
    public ConsoleServer(int port, Map<String, Endpoint> endpoints) throws IOException {
        this.endpoints = Map.copyOf(endpoints);
        // Headers and body are separate writes, and Nagle's algorithm would delay each response by 40 ms.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        access = new Access(server.getAddress().getPort());
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    /** Returns the address to open, which contains the token. */
    public String address() {
        return access.address();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response = respond(exchange);
            HEADERS.forEach(exchange.getResponseHeaders()::set);
            exchange.getResponseHeaders().set("Content-Type", response.type() + "; charset=utf-8");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(response.status(), -1);
            } else {
                exchange.sendResponseHeaders(response.status(), response.body().length);
                exchange.getResponseBody().write(response.body());
            }
        }
    }

    private Response respond(HttpExchange exchange) throws IOException {
        try {
            return route(exchange);
        } catch (RequestException rejected) {
            return Response.text(rejected.status(), Secrets.mask(String.valueOf(rejected.getMessage())));
        } catch (OutOfMemoryError tooLarge) {
            return Response.text(500, "The console's heap is too small for this. Raise -Xmx in JAVA_OPTS.");
        } catch (RuntimeException | StackOverflowError failure) {
            return Response.text(500, Secrets.mask("Internal error: " + failure));
        }
    }

    private Response route(HttpExchange exchange) throws IOException {
        access.checkHost(exchange.getRequestHeaders());
        if (!exchange.getRequestMethod().equals("GET")) {
            return Response.text(405, "The console is read-only.");
        }
        Query query = Query.of(exchange.getRequestURI());
        if (access.isToken(query.text("token"))) {
            exchange.getResponseHeaders().set("Set-Cookie", access.cookie());
            exchange.getResponseHeaders().set("Location", access.root());
            return Response.text(303, "See " + access.root());
        }
        String path = access.admit(
                exchange.getRequestHeaders(), exchange.getRequestURI().getRawPath());
        Endpoint endpoint = path.startsWith(API) ? endpoints.get(path.substring(API.length())) : null;
        return endpoint == null
                ? Response.file(path.isEmpty() ? "index.html" : path)
                : Response.json(endpoint.get(query));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
