package com.acme;

import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.store.Stores;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;

/** An application whose runs get stuck for the cause that their key names. Answers each line of its input. */
public final class Stuck {
    private static final Set<String> BROKEN = ConcurrentHashMap.newKeySet();
    private static final Map<Object, CompletableFuture<Object>> FIXES = new ConcurrentHashMap<>();

    private Stuck() {}

    record Login(String user, String password, char mark) {}

    /** Serves the default store. With an argument, first prepares the runs that would take long to block. */
    public static void main(String[] arguments) {
        Environment.current().add(event -> {
            if (event instanceof Notice notice && notice.condition() == WorkflowCode.WORKFLOW_BLOCKED) {
                fix(notice.values().get("key")).complete(notice.values().get("fix"));
            }
        });
        if (arguments.length > 0) {
            loseFiveOwners();
            recordManySleeps();
        }
        Workflows.serve(Stuck.class);
        System.out.println("ready");
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(words -> System.out.println(answer(words[0], words[1])));
    }

    private static CompletableFuture<Object> fix(Object key) {
        return FIXES.computeIfAbsent(key, any -> new CompletableFuture<>());
    }

    private static Object answer(String request, String key) {
        switch (request) {
            case "break" -> {
                BROKEN.add(key);
                if (key.startsWith("message")) {
                    List.of("text", 7L)
                            .forEach(each -> Workflows.sendOrStart(() -> order(key, login()), "amount", each));
                } else {
                    Workflows.start(() -> order(key, login()));
                }
                return "started";
            }
            case "start" -> {
                Workflows.start(() -> order(key, login()));
                return "started";
            }
            case "change" -> {
                BROKEN.add(key);
                Workflows.find("order", key).orElseThrow().retry();
                return "changed";
            }
            case "mistake" -> {
                return Workflows.send("order", key, "amount", "text");
            }
            case "send" -> {
                return Workflows.send("order", key, "amount", 1L);
            }
            case "state" -> {
                return Workflows.find("order", key).orElseThrow().state();
            }
            case "advice" -> {
                Object advice = fix(key).join();
                FIXES.remove(key);
                return advice;
            }
            case "fix" -> {
                return BROKEN.remove(key);
            }
            default -> {
                try {
                    return Workflows.find("order", key).orElseThrow().await(Duration.ofMinutes(2));
                } catch (RuntimeException failure) {
                    return failure.getMessage();
                }
            }
        }
    }

    private static Login login() {
        return new Login("ann\u001b[2J", "hunter2", '\u009b');
    }

    private static void loseFiveOwners() {
        for (int i = 0; i < 5; i++) {
            Engines.register(Stuck.class);
            Workflows.start(() -> order("crashes", login()));
            Awaitility.await()
                    .forever()
                    .until(() -> Engines.stores().get("default").claim("order", "crashes") != null);
            Stores.of(Environment.current()).close();
        }
    }

    private static void recordManySleeps() {
        Engines.register(Stuck.class);
        RunStore store = Engines.stores().get("default");
        WorkflowRun template = Workflows.start(() -> order("loop", login()));
        StoredRecord start = store.start(store.find("order", "loop"));
        template.abandon();
        template.delete();
        StoredRun run = store.begin(
                new StoredRun(
                        "order", "loop", UUID.randomUUID(), 1, RunState.RUNNING, 0, 0, 3_600_000, 10_000, 0, false, ""),
                start);
        store.together(() -> {
            for (int i = 1; i <= 10_000; i++) {
                store.append(
                        run, new StoredRecord(i, i, StoredRecord.Kind.SLEEP, "Workflows.sleep", 0, 0, "", new byte[8]));
            }
        });
        store.release(run, RunState.WAITING, 0, "", null);
    }

    @Workflow(name = "order", failOn = IllegalStateException.class)
    static Object order(@Key String key, Login login) {
        if (key.startsWith("sleep") && BROKEN.contains(key)) {
            quote(key); // A step that the history lacks.
        }
        switch (key.replaceAll("\\d", "")) {
            case "body" -> failIfBroken(key);
            case "heap" -> {
                if (BROKEN.contains(key)) {
                    throw new OutOfMemoryError();
                }
            }
            case "message" -> {
                return amount();
            }
            case "message-handler", "sleep-handler" -> waitInHandler(key);
            case "sleep" -> Workflows.sleep(Duration.ofDays(3));
            case "parent" -> awaitChild(key);
            case "message-and-charge" -> {
                long sum = amount() + amount();
                charge(key);
                throw new IllegalStateException("declined " + sum);
            }
            case "handler" -> {
                try {
                    return charge(key);
                } finally {
                    charge("fee");
                }
            }
            case "child" -> {
                return Workflows.startChild(() -> deliver(key)).await();
            }
            case "child-handler" -> {
                try {
                    return Workflows.startChild(() -> deliver(key)).await();
                } finally {
                    charge("postage");
                }
            }
            case "changed" -> {
                charge(version().equals("2") ? "other" : key);
                return amount();
            }
            case "renamed" -> {
                quote(key);
                return amount();
            }
            case "arguments" -> {
                count(key, new Tally());
                return amount();
            }
            case "took-effect", "no-effect" -> {
                return transfer(key);
            }
            case "unsaveable" -> {
                return open(key);
            }
            case "undo" -> {
                charge(key);
                throw new IllegalStateException("declined");
            }
            case "loop" -> {
                for (int i = 0; i < 10_000; i++) {
                    Workflows.sleep(Duration.ZERO);
                }
            }
            default -> {}
        }
        return charge(key);
    }

    /** Is a method of its own, since one call within {@code try} makes all calls of that name keep their thread. */
    private static void waitInHandler(String key) {
        try {
            if (key.startsWith("sleep")) {
                Workflows.sleep(Duration.ofDays(3));
            } else {
                amount();
            }
        } finally {
            charge("notice");
        }
    }

    private static void awaitChild(String key) {
        Workflows.startChild(() -> linger(key)).await();
    }

    private static long amount() {
        return Workflows.receive("amount", long.class, Duration.ofDays(1)).orElseThrow();
    }

    private static String version() {
        return System.getProperty("version", "1");
    }

    @Step
    static Quote quote(String key) {
        System.err.println("> charge " + key);
        return new Quote();
    }

    @Step
    static void count(String key, Tally tally) {
        System.err.println("> charge " + key);
        tally.add("one");
    }

    @Step
    static Object open(String key) {
        System.err.println("> charge " + key);
        return Thread.currentThread();
    }

    /** Hangs in the first version, before or after its effect, until the process is killed. */
    @Step
    @Idempotent(false)
    static String transfer(String key) {
        boolean hangs = version().equals("1");
        if (!hangs || key.equals("took-effect")) {
            System.err.println("> charge " + key);
        }
        if (hangs) {
            fix(key).complete("hangs");
            new CompletableFuture<>().join();
        }
        return "paid";
    }

    @Workflow
    static long linger(String key) {
        return amount();
    }

    @Workflow
    @Step
    static String deliver(String key) {
        failIfBroken(key);
        return "paid";
    }

    @Step(undo = "refund")
    static String charge(String key) {
        System.err.println("> charge " + key);
        if (key.equals("error") && BROKEN.contains(key)) {
            throw new StackOverflowError();
        }
        if (key.equals("large")) {
            return "x".repeat(2 << 20);
        }
        if (!key.equals("undo")) {
            failIfBroken(key.equals("changed") ? "" : key);
        }
        System.err.println("> paid " + key);
        return "paid";
    }

    static void refund(String key, Optional<String> receipt) {
        if (key.equals("undo")) {
            failIfBroken(key);
        }
        System.err.println("> refund " + receipt.orElse("unknown"));
    }

    private static void failIfBroken(String key) {
        if (BROKEN.contains(key) || key.startsWith("message")) {
            throw new IllegalArgumentException("broken");
        }
    }
}
