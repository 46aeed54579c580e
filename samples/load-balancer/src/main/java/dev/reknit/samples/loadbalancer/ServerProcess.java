package dev.reknit.samples.loadbalancer;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A server in a child process, and the HTTP client for it. The server keeps its port across restarts. */
final class ServerProcess implements Prices, AutoCloseable {
    private final String name;
    private final HttpClient client = HttpClient.newHttpClient();
    private final AtomicInteger answers = new AtomicInteger();
    private @Nullable Process process;
    private volatile int port;

    ServerProcess(String name) throws IOException, InterruptedException {
        this.name = name;
        start();
    }

    void start() throws IOException, InterruptedException {
        Process started = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx64m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        PriceServer.class.getName(),
                        Integer.toString(port))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        process = started;
        BufferedReader output = started.inputReader();
        String line = output.readLine();
        if (line == null) {
            throw new IOException(name + " did not start");
        }
        port = Integer.parseInt(line);
        get("health"); // Warm up the server, whose first request is slow because it loads classes.
    }

    void kill() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly();
        }
    }

    /** Suspends the process (SIGSTOP) or resumes it (SIGCONT). */
    void freeze(boolean frozen) throws IOException, InterruptedException {
        Process running = process;
        if (running != null && running.isAlive()) {
            new ProcessBuilder("kill", frozen ? "-STOP" : "-CONT", Long.toString(running.pid()))
                    .start()
                    .waitFor();
        }
    }

    /** Sends a control command, such as {@code slow/300} or {@code lie/1}. */
    void tell(String command) throws IOException, InterruptedException {
        get(command);
    }

    @Override
    public int price(String item) throws IOException, InterruptedException {
        int price = Integer.parseInt(get("price/" + item));
        answers.incrementAndGet();
        return price;
    }

    @Override
    public URI health() {
        return uri("health");
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + port + "/" + path);
    }

    private String get(String path) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(uri(path)).build(), BodyHandlers.ofString())
                .body();
    }

    /** Returns the number of prices received from this server since the last call of this method. */
    int takeAnswers() {
        return answers.getAndSet(0);
    }

    @Override
    public void close() {
        kill();
    }

    @Override
    public String toString() {
        return name;
    }
}
