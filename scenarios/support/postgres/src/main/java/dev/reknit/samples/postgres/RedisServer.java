package dev.reknit.samples.postgres;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A Redis server from conda-forge, with its own loopback port. It saves nothing. */
public final class RedisServer implements AutoCloseable {
    private final Process process;
    private final int port;

    private RedisServer(Path program) throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        process = new ProcessBuilder("" + program, "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
                .redirectErrorStream(true)
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Returns whether tests that need Redis should run. Under {@code -Pslow} they do, and fail without it. */
    public static boolean isAvailable() throws InterruptedException {
        try {
            return Boolean.getBoolean("reknit.slow") || Files.isExecutable(program());
        } catch (IOException none) {
            SkippedTests.report("Redis", String.valueOf(none.getMessage()));
            return false;
        }
    }

    private static Path program() throws IOException, InterruptedException {
        return Installation.fromCondaForge("redis-server", "redis-server").resolve("redis-server");
    }

    /** Starts a server, and returns when it accepts connections. */
    public static RedisServer start() throws IOException, InterruptedException {
        RedisServer server = new RedisServer(program());
        BufferedReader output = server.process.inputReader(StandardCharsets.UTF_8);
        StringBuilder log = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.contains("Ready to accept connections")) {
                return server;
            }
            log.append('\n').append(line);
        }
        throw new IOException("redis-server failed:" + log);
    }

    /** Returns its loopback port. */
    public int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
