package com.acme.released;

import dev.reknit.BackedUp;
import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.LeaderOnly;
import dev.reknit.Probe;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.lock.Lease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Calls under the annotations that need no store. Each outcome differs from that of an unguarded call. */
final class Policies {
    interface Mirror {
        String fetch();

        @Probe(interval = 20)
        void ping();
    }

    private record Server(String name, CountDownLatch probed) implements Mirror {
        @Override
        public String fetch() {
            return name.equals("down") ? fail() : name;
        }

        @Override
        public void ping() {
            probed.countDown();
        }
    }

    private static final class Draft {
        private final List<String> lines = new ArrayList<>();

        @Checkpointed
        String edit() {
            lines.add("half");
            return fail();
        }
    }

    private final CountDownLatch probed = new CountDownLatch(1);
    private final List<Mirror> mirrors = List.of(new Server("down", probed), new Server("up", probed));

    @Redundant(from = "mirrors")
    @SuppressWarnings("NullAway.Init") // set by Reknit
    private Mirror mirror;

    String run() throws IOException, InterruptedException {
        Draft draft = new Draft();
        Path report = Files.writeString(Path.of("report.txt"), "before");
        AtomicLong token = new AtomicLong();
        lead(token);
        return String.join(
                "\n",
                "retry " + retried(new AtomicInteger()),
                "stage " + staged(new AtomicInteger()).toCompletableFuture().join(),
                "fallback " + withFallback(),
                "breaker " + outcome(this::broken) + " " + outcome(this::broken),
                "rate limit " + outcome(this::limited) + " " + outcome(this::limited),
                "timeout " + outcome(this::slow),
                "bulkhead " + outcome(() -> alone(() -> alone(() -> "inner"))),
                "hedge " + hedged(new AtomicInteger()),
                "redundant " + mirror.fetch() + " " + withAlternate(),
                "probe " + probed.await(1, TimeUnit.MINUTES),
                "rollback " + outcome(draft::edit) + " " + draft.lines,
                "backed up " + outcome(() -> rewrite(report)) + " " + Files.readString(report),
                "leader " + (token.get() > 0),
                "locked " + (Teller.locked(() -> {}) > 0));
    }

    static String outcome(Callable<String> call) {
        try {
            return call.call();
        } catch (Exception e) {
            return e.getClass().getSimpleName();
        }
    }

    private static String fail() {
        throw new IllegalStateException("down");
    }

    private String substitute() {
        return "substitute";
    }

    @Retry(jitter = 0)
    private String retried(AtomicInteger attempts) {
        return attempts.incrementAndGet() < 3 ? fail() : attempts.toString();
    }

    @Retry(jitter = 0)
    private CompletionStage<Integer> staged(AtomicInteger attempts) {
        return attempts.incrementAndGet() < 2
                ? CompletableFuture.failedFuture(new IOException("down"))
                : CompletableFuture.completedFuture(attempts.get());
    }

    @Fallback(fallbackMethod = "substitute")
    private String withFallback() {
        return fail();
    }

    @Redundant(alternates = "substitute")
    private String withAlternate() {
        return fail();
    }

    @CircuitBreaker(requestVolumeThreshold = 1, delay = 1, delayUnit = ChronoUnit.HOURS)
    private String broken() {
        return fail();
    }

    @RateLimit(value = 1, window = 1, windowUnit = ChronoUnit.HOURS)
    private String limited() {
        return "admitted";
    }

    @Timeout(20)
    private String slow() throws InterruptedException {
        return String.valueOf(new CountDownLatch(1).await(1, TimeUnit.MINUTES));
    }

    @Bulkhead(1)
    private String alone(Callable<String> body) throws Exception {
        return body.call();
    }

    @Hedge(delay = 20)
    private boolean hedged(AtomicInteger attempts) throws InterruptedException {
        return attempts.incrementAndGet() > 1 || new CountDownLatch(1).await(1, TimeUnit.MINUTES);
    }

    @BackedUp("report.txt")
    private String rewrite(Path report) throws IOException {
        Files.writeString(report, "after");
        return fail();
    }

    @LeaderOnly("reports")
    private void lead(AtomicLong token) {
        token.set(Lease.token());
    }
}
