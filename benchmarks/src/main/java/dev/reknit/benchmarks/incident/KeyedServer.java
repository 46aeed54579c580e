package dev.reknit.benchmarks.incident;

import static dev.reknit.benchmarks.incident.EventLoop.MILLISECOND;
import static dev.reknit.benchmarks.incident.EventLoop.SECOND;

import dev.reknit.RetryAfter;
import dev.reknit.benchmarks.incident.Situation.Health;
import dev.reknit.benchmarks.incident.Situation.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** A model of a server whose response depends on the key. Like {@link Server}, it finishes abandoned requests. */
final class KeyedServer {
    private static final long MINUTE = 60 * SECOND;

    private final Health health;
    private final EventLoop loop;
    private final SplittableRandom random;
    private final Queue<Request> queue = new ArrayDeque<>();
    private int idle;
    private int requests;
    private long minute;
    private int inMinute;

    /** The application's own exception for a 404. */
    static final class NoSuchKey extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** A 429 with {@code Retry-After}. */
    static final class TooManyRequests extends IOException implements RetryAfter {
        private static final long serialVersionUID = 1;

        private final long nanos;

        TooManyRequests(long nanos) {
            this.nanos = nanos;
        }

        @Override
        public Duration retryAfter() {
            return Duration.ofNanos(nanos);
        }
    }

    private record Request(Key key, CompletableFuture<String> response) {}

    KeyedServer(Health health, EventLoop loop, SplittableRandom random) {
        this.health = health;
        this.loop = loop;
        this.random = random;
        idle = health.workers();
    }

    int requests() {
        return requests;
    }

    /** Sends a request of a call that began at the given time. */
    CompletableFuture<String> send(Key key, long startNanos) {
        long now = loop.nanoTime();
        requests++;
        inMinute = now / MINUTE == minute ? inMinute + 1 : 1;
        minute = now / MINUTE;
        if (now >= SECOND && now < SECOND + health.outageNanos()) {
            return rejected(new IOException("503"));
        }
        if (key == Key.THROTTLED || inMinute > health.quota()) {
            return rejected(new TooManyRequests(key == Key.THROTTLED ? 30 * SECOND : MINUTE - now % MINUTE));
        }
        CompletableFuture<String> response = new CompletableFuture<>();
        if (key != Key.HUNG) {
            queue.add(new Request(key == Key.LATE && now - startNanos < SECOND / 2 ? Key.BROKEN : key, response));
            serve();
        }
        return response;
    }

    private CompletableFuture<String> rejected(IOException failure) {
        CompletableFuture<String> response = new CompletableFuture<>();
        loop.schedule(MILLISECOND, () -> response.completeExceptionally(failure));
        return response;
    }

    private void serve() {
        if (idle > 0 && !queue.isEmpty()) {
            idle--;
            Request request = queue.remove();
            loop.schedule(
                    request.key == Key.LONG ? 4 * SECOND : random.nextLong(25 * MILLISECOND, 75 * MILLISECOND), () -> {
                        idle++;
                        serve();
                        respond(request);
                    });
        }
    }

    private void respond(Request request) {
        if (request.key == Key.BROKEN || random.nextDouble() < health.failing()) {
            request.response.completeExceptionally(new IOException("500"));
        } else if (request.key == Key.MISSING) {
            request.response.completeExceptionally(new NoSuchKey());
        } else {
            request.response.complete("200");
        }
    }
}
