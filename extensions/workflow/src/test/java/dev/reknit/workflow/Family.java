package dev.reknit.workflow;

import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Workflows that have children, publish values or continue. */
final class Family {
    static final Duration HOUR = Duration.ofHours(1);
    static final Duration YEAR = Duration.ofDays(365);

    final List<String> calls = new CopyOnWriteArrayList<>();

    /** The step keys with which each call was made. */
    final Map<String, Set<String>> keys = new ConcurrentHashMap<>();

    final AtomicInteger rounds = new AtomicInteger();
    volatile boolean hasBug;

    record Quote(String seller, int hours) {}

    record Total(int count, long sum) {}

    static final class SoldOut extends RuntimeException {
        private static final long serialVersionUID = 1;

        final String seller;

        SoldOut(String seller) {
            super("sold out");
            this.seller = seller;
        }
    }

    /** Its runs expire at once, so that a parent cannot rely on them. Negative hours end in a failure. */
    @Workflow(name = "quote", keep = "1s", keepFailed = "1s", failOn = SoldOut.class)
    Quote quote(String seller, int hours) {
        hold(seller);
        Workflows.sleep(Duration.ofHours(Math.abs(hours)));
        if (hours < 0) {
            throw new SoldOut(seller);
        }
        return new Quote(seller, hours);
    }

    @Workflow(name = "keyed", failOn = SoldOut.class)
    int keyed(@Key String key) {
        note("keyed " + key);
        int number = Workflows.receive("number", int.class, YEAR).orElseThrow();
        if (number < 0) {
            throw new SoldOut(key);
        }
        return number;
    }

    @Workflow(name = "mail")
    @Step
    @Retry(maxRetries = 3, delay = 60_000)
    void mail(String address) {
        log("mail " + address);
    }

    @Workflow(name = "tree", concurrency = 1)
    int tree(int depth) {
        if (depth == 0) {
            return 1;
        }
        ChildRun<Integer> left = Workflows.startChild(() -> tree(depth - 1));
        ChildRun<Integer> right = Workflows.startChild(() -> tree(depth - 1));
        try {
            return left.await() + right.await();
        } finally {
            rounds.incrementAndGet();
        }
    }

    /** Adds numbers until it receives a negative one, and continues after each batch. */
    @Workflow(name = "sum", keep = "1h")
    Total sum(@Key String key, int batch, Total before) {
        Total total = before;
        for (int i = 0; i < batch; i++) {
            int number = nextNumber();
            if (number < 0) {
                return total;
            }
            total = new Total(total.count + 1, 31 * total.sum + number);
        }
        Total reached = total;
        Workflows.publish(reached);
        return Workflows.continueWith(() -> sum(key, batch, reached));
    }

    private int nextNumber() {
        rounds.incrementAndGet();
        return Workflows.receive("number", int.class, YEAR).orElseThrow();
    }

    /** Uses all three features in each of its histories. */
    @Workflow(name = "season", failOn = SoldOut.class)
    List<String> season(@Key String key, int round, List<String> before) {
        List<String> seen = new ArrayList<>(before);
        note("round " + round);
        var slow = Workflows.startChild(() -> quote("slow" + round, 2));
        var fast = Workflows.startChild(() -> quote("fast" + round, 1));
        var failing = Workflows.startChild(() -> quote("failing" + round, -3));
        seen.add(Workflows.awaitFirst(List.of(slow, fast), YEAR)
                .orElseThrow()
                .await()
                .seller());
        seen.add(slow.await().seller());
        try {
            failing.await();
        } catch (SoldOut failure) {
            seen.add(failure.seller);
        }
        seen.add(Workflows.receive("word", String.class, YEAR).orElseThrow());
        Workflows.publish(round);
        if (round == 2) {
            Workflows.startChild(() -> quote("cancelled", 1000));
            Workflows.sleep(HOUR);
            throw new SoldOut(String.join(" ", seen));
        }
        return Workflows.continueWith(() -> season(key, round + 1, seen));
    }

    @Workflow(name = "plan", failOn = SoldOut.class)
    String plan(@Key String key, int rounds) {
        hold("plan " + rounds);
        Workflows.sleep(HOUR);
        return Workflows.continueWith(() -> {
            if (rounds > 1) {
                plan(key, rounds - 1);
            } else {
                newPlan(key);
            }
        });
    }

    @Workflow(name = "plan", version = 2)
    Quote newPlan(@Key String key) {
        return new Quote(key, 2);
    }

    @Step(undo = "release")
    void hold(String what) {
        log("hold " + what);
        if (hasBug) {
            throw new NullPointerException("a bug");
        }
    }

    void release(String what, boolean returned) {
        log("release " + what);
    }

    @Step
    void note(String text) {
        log(text);
    }

    private void log(String call) {
        calls.add(call);
        keys.computeIfAbsent(call, any -> ConcurrentHashMap.newKeySet()).add(Workflows.stepKey());
    }
}
