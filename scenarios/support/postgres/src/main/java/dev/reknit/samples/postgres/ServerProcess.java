package dev.reknit.samples.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The process, temporary folder and loopback port of a database server. Ends with the JVM at the latest. */
final class ServerProcess implements AutoCloseable {
    private static final int NOBODY = 65534;
    private static final long POLL_MILLIS = 20;
    private static final int MAX_START_MINUTES = 3;

    private final Path folder;
    private final int port;
    private volatile @Nullable Process server;

    ServerProcess(String name) throws IOException {
        folder = Files.createTempDirectory("reknit-" + name);
        if (isRoot()) {
            Files.setAttribute(folder, "unix:uid", NOBODY);
        }
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    Path file(String name) {
        return folder.resolve(name);
    }

    int port() {
        return port;
    }

    /** Runs a command, and waits until it exits. */
    void run(List<String> command) throws IOException, InterruptedException {
        Process tool = launch(command);
        tool.getOutputStream().close();
        if (tool.waitFor() != 0) {
            throw failed(command);
        }
    }

    /** Starts the server, and returns when it accepts connections at a URL. */
    void start(List<String> command, String url) throws IOException, InterruptedException {
        Process started = launch(command);
        server = started;
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(MAX_START_MINUTES);
        while (!answers(url)) {
            if (started.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
                started.destroy();
                throw failed(command);
            }
        }
    }

    /**
     * Launches a command, as an unprivileged user if this JVM runs as root, because the servers refuse to run as root.
     */
    private Process launch(List<String> command) throws IOException {
        List<String> whole = new ArrayList<>();
        if (isRoot()) {
            whole.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
        }
        whole.addAll(command);
        return new ProcessBuilder(whole)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file("log.txt").toFile()))
                .start();
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    private IOException failed(List<String> command) throws IOException {
        return new IOException(command.get(0) + " failed:\n" + Files.readString(file("log.txt")));
    }

    private static boolean answers(String url) {
        try (Connection connection = DriverManager.getConnection(url)) {
            return connection.isValid(0);
        } catch (SQLException notYet) {
            return false;
        }
    }

    /** Kills all server processes at once, as if the machine had failed. */
    synchronized void kill() {
        Process running = server;
        server = null;
        if (running != null) {
            List<ProcessHandle> all = Stream.concat(Stream.of(running.toHandle()), running.descendants())
                    .toList();
            all.forEach(ProcessHandle::destroyForcibly);
            all.forEach(each -> each.onExit().join());
        }
    }

    /** Stops the server, and deletes its data. */
    @Override
    public synchronized void close() {
        kill();
        try (Stream<Path> files = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
