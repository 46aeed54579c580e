package dev.reknit.workflow;

import dev.reknit.Backoff;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Workflows that wait in various ways. The first four are the manual's approval, subscription, fan-out and saga. */
final class Office {
    static final Duration MONTH = Duration.ofDays(30);

    final List<String> calls = new CopyOnWriteArrayList<>();
    final AtomicInteger bodies = new AtomicInteger();
    volatile int outages;

    @Workflow(name = "expense", keep = "24h")
    String claim(@Key String id) {
        return Workflows.receive("approval", String.class, Duration.ofDays(3)).orElse("expired");
    }

    @Workflow(name = "news")
    void news(@Key String address) {
        do {
            note("mail " + Instant.now());
        } while (Workflows.receive("stop", Boolean.class, MONTH).isEmpty());
    }

    @Workflow(name = "fan-out")
    int fanOut(@Key String id, List<Integer> hours) {
        hours.forEach(each -> startChild(id, each));
        int sum = 0;
        for (int i = 0; i < hours.size(); i++) {
            sum += Workflows.receive("hours", int.class, Duration.ofDays(1)).orElseThrow();
        }
        return sum;
    }

    @Step
    void startChild(String parent, int hours) {
        Workflows.start(() -> child(Workflows.stepKey(), parent, hours));
    }

    @Workflow(name = "sleeper", concurrency = 2)
    void child(@Key String key, String parent, int hours) {
        Workflows.sleep(Duration.ofHours(hours));
        answer(parent, hours);
    }

    @Step
    void answer(String parent, int hours) {
        Workflows.send("fan-out", parent, "hours", hours, Workflows.stepKey());
    }

    @Workflow(name = "trip", failOn = IOException.class)
    void trip(@Key String id) throws IOException {
        book("hotel");
        book("car");
        fly();
    }

    @Step(undo = "unbook")
    void book(String item) {
        calls.add("book " + item);
    }

    void unbook(String item, boolean returned) {
        calls.add("unbook " + item);
    }

    /** The first delay keeps the thread, and the others free it. */
    @Step
    @Retry(maxRetries = 3, delay = 8000, maxDelay = 3_600_000, backoff = Backoff.EXPONENTIAL, jitter = 0)
    void fly() throws IOException {
        calls.add("fly");
        if (outages-- > 0) {
            throw new IOException("no flight");
        }
    }

    @Workflow(name = "poll")
    @Step
    @dev.reknit.Timeout(60_000)
    @Retry(maxRetries = 1, delay = 1000, jitter = 0)
    void poll(@Key String id) throws InterruptedException {
        calls.add("poll");
        Environment.current().clock().sleep(MONTH.toNanos());
    }

    @Workflow(name = "review")
    boolean review(@Key int id) {
        bodies.incrementAndGet();
        if (!Workflows.isReplaying()) {
            calls.add("log " + id);
        }
        return Stream.of("manager", "finance").allMatch(role -> approvedBy(role, id));
    }

    private boolean approvedBy(String role, int id) {
        try (Stream<String> unrelated = Stream.of(role)) {
            note("ask " + unrelated.findAny().orElseThrow() + " " + id);
        }
        return Desks.answer(role);
    }

    /** A class that is not woven. */
    private static final class Desks {
        static boolean answer(String role) {
            return Workflows.receive(role, Boolean.class, Duration.ofDays(3)).orElse(false);
        }

        static synchronized void napLocked() {
            Workflows.sleep(Duration.ofHours(1));
        }
    }

    @Workflow(name = "guarded")
    void guarded(@Key String id) {
        bodies.incrementAndGet();
        tidily();
        Desks.napLocked();
    }

    private void tidily() {
        try {
            Desks.answer("word");
        } finally {
            calls.add("finally");
        }
    }

    @Workflow(name = "invite")
    Object invite(@Key String id, Object guests) {
        return guests;
    }

    @Step
    void note(String text) {
        calls.add(text);
    }
}
