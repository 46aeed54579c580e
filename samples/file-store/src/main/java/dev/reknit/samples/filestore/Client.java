package dev.reknit.samples.filestore;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Writes to its own files and records what the server has acknowledged. An unanswered operation may or may not have
 * taken effect; the next read shows which, and that result must persist. Not thread-safe.
 */
final class Client {
    private static final int FILES = 20;
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private final HttpClient http;
    private final int number;
    private final Random random;

    /** The acknowledged content by file name; null for a deleted file. */
    private final Map<String, @Nullable String> acknowledged = new HashMap<>();

    private @Nullable String openName;
    private @Nullable String openContent;
    private long writes;
    private long unanswered;

    Client(HttpClient http, int number, long seed) {
        this.http = http;
        this.number = number;
        this.random = new Random(seed + number);
    }

    /**
     * Writes until the server does not answer any more. Counts the latch down after the first change, or on failure.
     */
    void writeUntilKilled(int port, CountDownLatch started) {
        try {
            while (true) {
                change(port);
                started.countDown();
            }
        } catch (IOException | InterruptedException killed) {
            unanswered++;
        } finally {
            started.countDown();
        }
    }

    private void change(int port) throws IOException, InterruptedException {
        String name = number + "-" + random.nextInt(FILES);
        boolean put = random.nextInt(4) != 0 || acknowledged.get(name) == null;
        openName = name;
        openContent = put ? content() : null;
        HttpRequest.Builder request = request(port, name);
        HttpResponse<String> answer =
                send(openContent == null ? request.DELETE() : request.PUT(BodyPublishers.ofString(openContent)));
        if (answer.statusCode() / 100 != 2) {
            throw new IllegalStateException(
                    "the server answered " + answer.statusCode() + " to a change of " + name + ": " + answer.body());
        }
        acknowledged.put(name, openContent);
        openName = null;
        writes++;
    }

    private String content() {
        byte[] text = new byte[random.nextInt(400)];
        for (int i = 0; i < text.length; i++) {
            text[i] = (byte) ('a' + random.nextInt(26));
        }
        return writes + ":" + new String(text, StandardCharsets.US_ASCII);
    }

    /**
     * Reads and verifies every file.
     *
     * @return the number of files that differ from their acknowledged content
     */
    int missing(int port) throws IOException, InterruptedException {
        int missing = 0;
        for (int i = 0; i < FILES; i++) {
            String name = number + "-" + i;
            HttpResponse<String> answer = send(request(port, name).GET());
            String found = answer.statusCode() == 200 ? answer.body() : null;
            boolean open = name.equals(openName) && Objects.equals(found, openContent);
            if (!open && !Objects.equals(found, acknowledged.get(name))) {
                missing++;
            }
            acknowledged.put(name, found);
        }
        openName = null;
        return missing;
    }

    long writes() {
        return writes;
    }

    long unanswered() {
        return unanswered;
    }

    private static HttpRequest.Builder request(int port, String name) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/files/" + name))
                .timeout(MAX_WAIT);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), BodyHandlers.ofString());
    }
}
