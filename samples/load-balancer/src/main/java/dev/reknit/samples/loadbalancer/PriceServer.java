package dev.reknit.samples.loadbalancer;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;

/** A price server that can be made slow, or made to return wrong prices. It exits when its parent process does. */
public final class PriceServer {
    private static volatile int delayMillis;
    private static volatile int lie;

    private PriceServer() {}

    /** Returns the correct price of an item. */
    static int price(String item) {
        return Math.floorMod(item.hashCode(), 900) + 100;
    }

    /**
     * Starts the server, and prints its port.
     *
     * @param args the port; 0 for any
     */
    public static void main(String[] args) throws IOException {
        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0])), 50);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/price/", exchange -> {
            pause();
            String item = exchange.getRequestURI().getPath().substring("/price/".length());
            answer(exchange, Integer.toString(price(item) + lie));
        });
        server.createContext("/health", exchange -> answer(exchange, "up"));
        server.createContext("/slow/", exchange -> {
            delayMillis = number(exchange);
            answer(exchange, "slow");
        });
        server.createContext("/lie/", exchange -> {
            lie = number(exchange);
            answer(exchange, "lying");
        });
        server.start();
        System.out.println(server.getAddress().getPort());
        while (System.in.read() >= 0) {
            // The parent sends nothing; end of stream means that it has exited.
        }
        System.exit(0);
    }

    private static void pause() {
        try {
            Thread.sleep(delayMillis);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private static int number(HttpExchange exchange) {
        String path = exchange.getRequestURI().getPath();
        return Integer.parseInt(path.substring(path.lastIndexOf('/') + 1));
    }

    private static void answer(HttpExchange exchange, String text) throws IOException {
        byte[] bytes = text.getBytes(java.nio.charset.StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }
}
