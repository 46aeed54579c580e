package dev.reknit.workflow;

import dev.reknit.Atomic;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.Family.SoldOut;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Steps for the items of maps, which log their calls. */
final class Importer {
    final Queue<String> calls = new ConcurrentLinkedQueue<>();
    final Map<String, Set<String>> keys = new ConcurrentHashMap<>();
    private final Queue<Integer> collected = new ConcurrentLinkedQueue<>();
    final Queue<Object> stampsOfReplays = new ConcurrentLinkedQueue<>();

    /** Runs in each attempt of a step, with its item. */
    volatile IntConsumer inStep = _ -> {};

    volatile Account account;

    static List<Integer> range(int size) {
        return IntStream.range(0, size).boxed().toList();
    }

    @Workflow(name = "squares")
    int sumOfSquares(@Key String key, int size) {
        List<Integer> squares = Workflows.map(range(size), 4, this::square);
        Workflows.sleep(Family.HOUR);
        return squares.stream().mapToInt(each -> each).sum();
    }

    @Workflow(name = "collect")
    String collect(@Key String key) {
        collected.clear();
        Workflows.forEach(range(3), 1, each -> collected.add(square(each)));
        Workflows.sleep(Family.HOUR);
        return collected.toString();
    }

    List<Workflows.ItemFunction<Integer, Integer, RuntimeException>> functions() {
        return List.of(this::square, each -> square(each) + 1);
    }

    @Workflow(name = "stamps")
    List<String> stamps(@Key String key) {
        List<String> stamps = Workflows.map(range(5), 2, each -> stamp() + square(each) + stamp());
        stampsOfReplays.add(stamps);
        Workflows.sleep(Family.HOUR);
        return stamps;
    }

    private static String stamp() {
        return Instant.now() + " " + UUID.randomUUID();
    }

    @Step
    int square(int item) {
        attempt("square", item);
        return item * item;
    }

    @Step(undo = "release")
    String reserve(int item, boolean fails) {
        attempt("reserve", item);
        if (fails) {
            throw new SoldOut("item " + item);
        }
        return "seat " + item;
    }

    void release(int item, boolean fails, Optional<String> seat) {
        log("release " + item);
    }

    @Step(undo = "debit")
    @Atomic
    String credit(int item, boolean fails) {
        account.deposit(1L << item);
        if (fails) {
            throw new SoldOut("item " + item);
        }
        return "seat " + item;
    }

    @Atomic
    void debit(int item, boolean fails) {
        account.withdraw(1L << item);
    }

    @Step
    @Idempotent(false)
    String charge(int item) {
        attempt("charge", item);
        return "receipt " + item;
    }

    @Step
    @Retry(maxRetries = 2, delay = 3_600_000, jitter = 0)
    int fetch(int item) throws IOException {
        attempt("fetch", item);
        if (count("fetch " + item) <= item) {
            throw new IOException("busy " + item);
        }
        return item;
    }

    @Step
    void label(Parcel parcel) {
        log("label");
        parcel.articles.add("label");
    }

    long count(String call) {
        return calls.stream().filter(call::equals).count();
    }

    private void attempt(String step, int item) {
        log(step + " " + item);
        inStep.accept(item);
    }

    private void log(String call) {
        calls.add(call);
        keys.computeIfAbsent(call, _ -> ConcurrentHashMap.newKeySet()).add(Workflows.stepKey());
    }
}
