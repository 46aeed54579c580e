package dev.reknit.workflow;

import dev.reknit.Bulkhead;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** Workflows that read the clock, wait for messages, or have limits. */
final class Desk {
    static final Duration HOUR = Duration.ofHours(1);

    final List<String> calls = new CopyOnWriteArrayList<>();
    volatile Callable<Object> work = () -> null;

    record Approval(String by, int cents) {}

    @Workflow(name = "offer")
    String offer(@Key String key, Instant expiry) {
        Workflows.sleep(HOUR);
        return Instant.now().isAfter(expiry) ? "expired" : note("accepted");
    }

    @Workflow(name = "stamp")
    long stamp(@Key String key) {
        note("first");
        long now = System.currentTimeMillis();
        note("at " + now);
        return now;
    }

    @Workflow(name = "remind")
    Instant remind(@Key String key, Instant due) {
        Workflows.sleep(HOUR);
        Workflows.sleep(Duration.between(Instant.now(), due));
        note("reminder " + key);
        return Instant.now();
    }

    @Workflow(name = "approve", failOn = NoSuchElementException.class)
    String approve(@Key String key) {
        reserve(key);
        return Workflows.receive("approval", Approval.class, HOUR).orElseThrow().by();
    }

    @Workflow(name = "collect")
    List<Integer> collect(@Key String key, int count) {
        List<Integer> received = new ArrayList<>();
        while (received.size() < count) {
            Optional<Integer> next = Workflows.receive("number", int.class, HOUR);
            received.add(next.orElse(-1));
        }
        return received;
    }

    @Workflow(name = "bids")
    List<Integer> bids(@Key String key, Instant deadline) {
        List<Integer> received = new ArrayList<>();
        while (true) {
            Optional<Integer> next = Workflows.receive("bid", int.class, Duration.between(Instant.now(), deadline));
            if (next.isEmpty()) {
                return received;
            }
            received.add(next.get());
        }
    }

    @Workflow(name = "answer")
    int answer(@Key String key, Duration timeout) {
        return Workflows.receive("number", int.class, timeout).orElseThrow();
    }

    @Workflow(name = "narrow", concurrency = 2)
    @Step
    Object narrow(@Key int key) throws Exception {
        calls.add("narrow");
        return work.call();
    }

    @Workflow(name = "crowd")
    @Step
    @Bulkhead(value = 2, waitingTaskQueue = 100, maxWait = 86_400_000)
    Object crowd(@Key int key) throws Exception {
        return work.call();
    }

    @Workflow(name = "again", restartFailed = true)
    @Step
    Object again(@Key String key, int attempt) throws Exception {
        return work.call();
    }

    @Step(undo = "release")
    void reserve(String key) {
        calls.add("reserve " + key);
    }

    void release(String key, boolean returned) {
        calls.add("release " + key);
    }

    @Step
    String note(String text) {
        calls.add(text);
        return text;
    }
}
