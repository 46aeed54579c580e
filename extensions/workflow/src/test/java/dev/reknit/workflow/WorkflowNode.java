package dev.reknit.workflow;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.engine.Registration;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.Hooks;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A process that executes the commands on its input. It prints each effect and outcome, and its runs can stop at
 * chosen points until the process is killed.
 */
public final class WorkflowNode {
    /** Marks the lines that are meant for the test. */
    static final String MARK = "> ";

    private static BiConsumer<String, Long> rows = (key, cents) -> {};

    private final Set<String> stops = ConcurrentHashMap.newKeySet();

    private final Semaphore released = new Semaphore(0);

    private WorkflowNode() {}

    /** Serves as {@link #main} does, and passes the key and amount of each atomic step to a writer of rows. */
    public static void serve(BiConsumer<String, Long> writer) {
        rows = writer;
        main(new String[0]);
    }

    /** Serves the default store until the input ends. */
    public static void main(String[] args) {
        WorkflowNode node = new WorkflowNode();
        Registration registration = Engines.register(node);
        Hooks.LISTENERS.add((name, key, index, durable) -> node.reach(key, (durable ? "after" : "before") + index));
        print("ready");
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> {
                    List<String> words = List.of(line.split(" "));
                    switch (words.get(0)) {
                        case "resume" -> registration.resume();
                        case "continue" -> node.released.release();
                        case "stop" -> node.stops.add(words.get(1) + " " + words.get(2));
                        default -> new Thread(() -> print("outcome", words.get(1), node.outcome(words))).start();
                    }
                });
        System.exit(0);
    }

    private Object outcome(List<String> words) {
        String key = words.get(1);
        try {
            return switch (words.get(0)) {
                case "call" -> order(key, Long.parseLong(words.get(2)));
                case "start" ->
                    Script.atomically(() -> {
                        Checkpoints.get(Account.class, "started " + key).deposit(1);
                        Workflows.start(() -> order(key, 1));
                        reach(key, "uncommitted");
                        return "started";
                    });
                case "collect" -> collect(key);
                case "invite" -> invite(key, Set.of("ann", "bob", "cy", "dee", "eve"), rota());
                case "reply" -> Workflows.send("invite", key, "reply", Map.copyOf(rota()));
                case "send" ->
                    Script.atomically(() -> {
                        Delivery delivery =
                                Workflows.send("collect", key, "cents", Long.valueOf(words.get(2)), words.get(2));
                        reach(key, "uncommitted");
                        return delivery;
                    });
                case "starts" ->
                    Checkpoints.get(Account.class, "started " + key).cents();
                case "await" ->
                    Workflows.find("order", key)
                            .map(run -> run.await(StoreFixture.MAX_WAIT))
                            .orElse("none");
                case "abandon" -> {
                    new Operations(Engines.stores().get("default")).abandon("order", key);
                    yield "abandoned";
                }
                case "balance" -> Checkpoints.get(Account.class, key).cents();
                default -> throw new IllegalArgumentException(words.toString());
            };
        } catch (RuntimeException failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    /** An order above 100 cents fails at its last step, and is compensated. */
    @Workflow(name = "order", failOn = IllegalStateException.class)
    String order(@Key String key, long cents) {
        try {
            reach(key, "body");
            reserve(key, cents);
            reach(key, "reserved");
            String receipt = charge(key);
            ship(cents);
            return receipt;
        } finally {
            print("left", key);
        }
    }

    /** Books two messages, and returns them with a third if there is one. */
    @Workflow(
            name = "collect",
            failOn = {})
    String collect(@Key String key) {
        long first = Workflows.receive("cents", long.class, Duration.ofDays(1)).orElseThrow();
        reserve(key, first);
        long second = Workflows.receive("cents", long.class, Duration.ofDays(1)).orElseThrow();
        reserve(key, second);
        return first + " " + second + " "
                + Workflows.receive("cents", long.class, Duration.ZERO).orElse(0L);
    }

    /** Calls a step for each element of the sets and maps among its arguments, a result and a message. */
    @Workflow(name = "invite")
    int invite(@Key String key, Set<String> guests, Map<DayOfWeek, Set<String>> days) {
        Map<?, ?> reply =
                Workflows.receive("reply", Map.class, Duration.ofDays(1)).orElseThrow();
        List<Object> all = new ArrayList<>(guests);
        Stream.of(days, rota(), reply).forEach(each -> all.addAll(each.entrySet()));
        all.forEach(each -> mail(key, each.toString()));
        return all.size();
    }

    @Step
    static Map<DayOfWeek, Set<String>> rota() {
        Map<DayOfWeek, Set<String>> rota = new HashMap<>();
        for (DayOfWeek each : DayOfWeek.values()) {
            rota.put(each, Set.of("early", "late", "night"));
        }
        return rota;
    }

    @Step
    void mail(String key, String text) {
        print("mail", key, text);
    }

    @Step(undo = "release")
    @Atomic
    static void reserve(String key, long cents) {
        Checkpoints.get(Account.class, key).deposit(cents);
        rows.accept(key, cents);
    }

    /** Keeps a fee of one cent, so that the balance shows how often each of the two has acted. */
    @Atomic
    static void release(String key, long cents) {
        Checkpoints.get(Account.class, key).withdraw(cents - 1);
        rows.accept(key, 1 - cents);
    }

    @Step(undo = "refund")
    String charge(String key) {
        print("charge", key, Workflows.stepKey());
        return Workflows.stepKey();
    }

    void refund(String key, boolean returned) {
        print("refund", key, Workflows.stepKey());
    }

    @Step
    void ship(long cents) {
        if (cents > 100) {
            throw new IllegalStateException("sold out");
        }
    }

    private void reach(String key, String point) {
        if (stops.contains(key + " " + point)) {
            print("stopped", key, point);
            released.acquireUninterruptibly();
        }
    }

    private static void print(Object... words) {
        System.out.println(Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ", MARK, "")));
    }
}
