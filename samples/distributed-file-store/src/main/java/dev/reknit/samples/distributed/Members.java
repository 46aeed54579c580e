package dev.reknit.samples.distributed;

import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** Starts and stops the three member processes, and sends HTTP requests to them. */
final class Members implements AutoCloseable {
    static final List<String> NAMES = List.of("a", "b", "c");

    /** The status code used for a request that got no response. */
    private static final int UNANSWERED = 599;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final Map<String, Process> processes = new ConcurrentHashMap<>();
    private final Path folder;

    /** Two ports per member: one for HTTP, then one for cluster traffic. */
    private final List<Integer> ports = new ArrayList<>();

    Members(Path folder) throws IOException {
        this.folder = folder;
        // Stay below the ephemeral port range, so that a port remains free while its member is down.
        for (int port = ThreadLocalRandom.current().nextInt(12_000, 30_000); ports.size() < 2 * NAMES.size(); port++) {
            try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                ports.add(free.getLocalPort());
            } catch (BindException taken) {
                // Try the next port.
            }
        }
    }

    /** Starts the named members, and waits until all three respond. */
    void start(List<String> names) throws IOException, InterruptedException {
        String all = NAMES.stream()
                .map(each -> each + "=" + ports.get(2 * NAMES.indexOf(each) + 1))
                .collect(Collectors.joining(","));
        for (String each : names) {
            ProcessBuilder java = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Dreknit.store.default.type=cluster",
                    "-Dreknit.store.default.members=" + all,
                    "-Dreknit.store.default.member=" + each,
                    "-Dreknit.store.default.folder=" + folder,
                    "-Djava.util.concurrent.ForkJoinPool.common.parallelism=4",
                    "-Dsun.net.httpserver.nodelay=true",
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Member.class.getName(),
                    Integer.toString(address(each).getPort()));
            processes.put(
                    each,
                    java.redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log(each)))
                            .start());
        }
        for (String each : NAMES) {
            insist(each, Member.FILES);
        }
    }

    private File log(String name) {
        return folder.resolve(name + ".txt").toFile();
    }

    URI address(String name) {
        return URI.create("http://127.0.0.1:" + ports.get(2 * NAMES.indexOf(name)));
    }

    Process process(String name) {
        return Objects.requireNonNull(processes.get(name));
    }

    void kill(String name) {
        process(name).destroyForcibly().onExit().join();
    }

    void signal(String name, String signal) throws IOException, InterruptedException {
        if (new ProcessBuilder(
                                "sh",
                                "-c",
                                "kill -" + signal + " " + process(name).pid())
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("member " + name + " has not got the signal " + signal);
        }
    }

    String leader() throws IOException, InterruptedException {
        return new String(insist(NAMES.get(0), Member.LEADER).body(), StandardCharsets.UTF_8);
    }

    /** Sends a request without retrying. */
    Member.Reply ask(String name, String method, String path, byte[] body) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address(name).resolve(path))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                .timeout(Duration.ofSeconds(2))
                .build();
        try {
            HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
            return new Member.Reply(response.statusCode(), response.body());
        } catch (IOException away) {
            return new Member.Reply(UNANSWERED, "");
        }
    }

    /** Repeats a GET request until its status is below 500, for at most two minutes. */
    Member.Reply insist(String name, String path) throws IOException, InterruptedException {
        Instant end = Instant.now().plusSeconds(120);
        while (process(name).isAlive() && Instant.now().isBefore(end)) {
            Member.Reply reply = ask(name, "GET", path, new byte[0]);
            if (reply.status() < 500) {
                return reply;
            }
            Thread.sleep(100);
        }
        throw new IOException("member " + name + " does not answer; its log is " + log(name));
    }

    void killAll() {
        processes.keySet().forEach(this::kill);
    }

    @Override
    public void close() {
        killAll();
    }
}
