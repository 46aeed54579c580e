package com.acme.remote;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An HTTP server on loopback that counts the requests it reads, and the connections that clients have not closed. It
 * never closes a connection after a response, so an unread body shows as an open connection.
 */
final class CountingServer implements AutoCloseable {
    static final int RETRY_AFTER_SECONDS = 7;

    /** Larger than the bodies that Feign buffers, and valid XML for the AWS SDK. */
    private static final String BODY = "<Result>" + " ".repeat(10_000) + "</Result>";

    final AtomicInteger executions = new AtomicInteger();
    final AtomicInteger openConnections = new AtomicInteger();
    final URI uri;

    private final Behavior behavior;
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final Thread acceptor = new Thread(this::accept);
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Keeps the port from other servers once this one refuses connections. */
    private final Socket reservation = new Socket();

    enum Behavior {
        HEALTHY(200),
        NOT_FOUND(404),
        THROTTLED(429),
        UNAVAILABLE(503),
        GATEWAY_TIMEOUT(504),
        REFUSES(0),
        /** Answers when the server is closed. */
        HANGS(200),
        HANGS_ONCE(200),
        /** Reads the request, and then refuses connections. */
        DIES(0),
        /** Keeps a connection open after the response, and closes it when it has been idle for a second. */
        CLOSES_IDLE(200);

        final int status;

        Behavior(int status) {
            this.status = status;
        }
    }

    CountingServer(Behavior behavior) throws IOException, InterruptedException {
        this.behavior = behavior;
        uri = URI.create("http://127.0.0.1:" + listener.getLocalPort() + "/");
        acceptor.start();
        if (behavior == Behavior.REFUSES) {
            refuse();
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = listener.accept();
                openConnections.incrementAndGet();
                Thread server = new Thread(() -> serve(connection));
                server.setDaemon(true);
                server.start();
            }
        } catch (IOException closed) {
            // The server has stopped.
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.ISO_8859_1));
            if (!readRequest(in)) {
                return;
            }
            int execution = executions.incrementAndGet();
            if (behavior == Behavior.DIES) {
                refuse();
                return;
            }
            if (behavior == Behavior.HANGS || (behavior == Behavior.HANGS_ONCE && execution == 1)) {
                released.join();
            }
            connection.getOutputStream().write(response().getBytes(StandardCharsets.ISO_8859_1));
            connection.setSoTimeout(behavior == Behavior.CLOSES_IDLE ? 1_000 : 0);
            in.skip(Long.MAX_VALUE);
        } catch (IOException | InterruptedException reset) {
            // The client has closed the connection.
        } finally {
            openConnections.decrementAndGet();
        }
    }

    private static boolean readRequest(BufferedReader in) throws IOException {
        long length = 0;
        boolean chunked = false;
        String line = in.readLine();
        for (; line != null && !line.isEmpty(); line = in.readLine()) {
            String header = line.toLowerCase(Locale.ROOT);
            length = header.startsWith("content-length:") ? Long.parseLong(line.split(":")[1].strip()) : length;
            chunked |= header.equals("transfer-encoding: chunked");
        }
        in.skip(length);
        while (chunked && line != null && !line.equals("0")) {
            line = in.readLine();
        }
        return line != null;
    }

    private String response() {
        return "HTTP/1.1 " + behavior.status + " Status\r\nContent-Type: text/xml\r\n"
                + (behavior == Behavior.CLOSES_IDLE ? "" : "Connection: close\r\n")
                + (behavior == Behavior.THROTTLED ? "Retry-After: " + RETRY_AFTER_SECONDS + "\r\n" : "")
                + "Content-Length: " + BODY.length() + "\r\n\r\n" + BODY;
    }

    private void refuse() throws IOException, InterruptedException {
        listener.close();
        acceptor.join();
        reservation.setReuseAddress(true);
        reservation.bind(listener.getLocalSocketAddress());
    }

    /** Answers the hanging requests, and waits until the clients have closed every connection. */
    @Override
    public void close() throws IOException {
        try (listener;
                reservation) {
            released.complete(null);
            Eventually.holds(() -> openConnections.get() == 0);
        }
    }
}
