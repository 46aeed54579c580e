package com.acme.released;

import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.store.Hooks;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Workflows whose steps change their arguments, that answer messages, that are blocked, and that end. The steps append
 * to {@code effects.txt}.
 */
@SuppressWarnings("JavaUtilDate") // A date stands for the mutable values of the JDK.
final class Invoices {
    private static final Duration FOR_EVER = Duration.ofDays(36_500);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private Invoices() {}

    static final class Line {
        private int cents = 100;

        @Override
        public String toString() {
            return String.valueOf(cents);
        }
    }

    /** A replay finds each kind of part by another form of path. */
    static final class Invoice {
        private final List<Line> lines = new ArrayList<>(List.of(new Line()));
        private final Map<String, Line> fees = new HashMap<>(Map.of("postage", new Line()));
        private final Set<String> tags = new HashSet<>(Set.of("new"));
        private final int[] counts = new int[2];
        private final Date due = new Date(0);
        private final StringBuilder notes = new StringBuilder();
        private int attempts;

        @Override
        public String toString() {
            return lines + " " + new TreeMap<>(fees) + " " + new TreeSet<>(tags) + " " + Arrays.toString(counts) + " "
                    + due.getTime() + " " + notes + " " + attempts;
        }
    }

    /** Runs a command on the run with a URL-encoded key, and returns its result. */
    static Object run(String command, String workflow, String encodedKey, String... with) {
        String key = URLDecoder.decode(encodedKey, StandardCharsets.UTF_8);
        switch (command) {
            case "start" -> start(workflow, key);
            case "send" -> Workflows.send(workflow, key, with[0], 1);
            case "complete" -> find(workflow, key).complete(with[0], List.of(1));
            case "retry" -> find(workflow, key).retry();
            case "force" -> find(workflow, key).forceRetry();
            case "cancel" -> find(workflow, key).cancel();
            case "state" -> {
                return find(workflow, key).state();
            }
            case "activity" -> {
                return find(workflow, key).progress().activity();
            }
            case "ask" -> {
                return find(workflow, key)
                        .ask("amount", Integer.parseInt(with[0]), with[1], int.class, TIMEOUT)
                        .orElseThrow();
            }
            case "result" -> {
                return String.valueOf(find(workflow, key).await(TIMEOUT));
            }
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        }
        return "done";
    }

    private static void start(String workflow, String key) {
        switch (workflow) {
            case "invoice" -> Workflows.start(() -> invoice(key));
            case "quote" -> Workflows.start(() -> quote(key));
            case "tally" -> Workflows.start(() -> tally(key, 0));
            case "stuck" -> {
                crashAfterTheCharge(key);
                Workflows.start(() -> stuck(key));
            }
            case "receipt" -> Workflows.start(() -> receipt(key));
            case "statement" -> Workflows.start(() -> statement(key));
            default -> throw new IllegalArgumentException("Unknown workflow: " + workflow);
        }
    }

    private static WorkflowRun find(String workflow, String key) {
        return Workflows.find(workflow, key).orElseThrow();
    }

    /** Ends an execution before the record that follows {@code START} and {@code BEGIN}, as a crash would. */
    private static void crashAfterTheCharge(String cause) {
        AtomicBoolean crashes = new AtomicBoolean(cause.equals("doubt"));
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            if (key.equals(cause) && index == 2 && crashes.getAndSet(false)) {
                throw new Error("simulated crash");
            }
        });
    }

    // ---- Changed arguments, and replies

    @Workflow(name = "invoice")
    static String invoice(@Key String customer) {
        Invoice invoice = new Invoice();
        fill(customer, invoice);
        schedule(customer, invoice);
        firstLine(customer, invoice).cents -= 20;
        try {
            check(customer, invoice);
        } catch (IOException unchecked) {
            invoice.notes.append("caught");
        }
        charge(customer);
        Workflows.reply("amount", receiveAmount() + invoice.lines.get(0).cents);
        mail(customer, invoice);
        return invoice.toString();
    }

    @Step
    static void fill(String customer, Invoice invoice) {
        Orders.record(customer, "fill");
        invoice.lines.add(invoice.lines.get(0));
        invoice.fees.values().forEach(each -> each.cents = 5);
        invoice.tags.add("filled");
    }

    @Step
    static void schedule(String customer, Invoice invoice) {
        Orders.record(customer, "schedule");
        invoice.counts[1] = 7;
        invoice.due.setTime(30);
    }

    @Step
    static Line firstLine(String customer, Invoice invoice) {
        Orders.record(customer, "firstLine");
        return invoice.lines.get(0);
    }

    @Step
    static void check(String customer, Invoice invoice) throws IOException {
        Orders.record(customer, "check");
        invoice.notes.append("checked,");
        throw new IOException("outage");
    }

    @Step
    @Idempotent(false)
    static String charge(String customer) {
        Orders.record(customer, "charge");
        return "charged";
    }

    /** Succeeds only if it sees the change of its first attempt. */
    @Step
    @Retry(delay = 36_500, delayUnit = ChronoUnit.DAYS, jitter = 0, maxDuration = 0)
    static void mail(String customer, Invoice invoice) {
        Orders.record(customer, "mail");
        if (++invoice.attempts == 1) {
            throw new IllegalStateException("outage");
        }
    }

    /** Refers to a line of the step's argument, and to one that the step has added to it. */
    static final class Offer {
        private final List<Line> lines = new ArrayList<>();
    }

    /** Its first replay blocks the run, until a forced retry waives the change of {@link #join}. */
    @Workflow(name = "quote")
    static String quote(@Key String customer) {
        Invoice invoice = new Invoice();
        Offer offer = offer(customer, invoice);
        join(new StringJoiner(","));
        offer.lines.get(0).cents = receiveAmount();
        offer.lines.get(1).cents = receiveAmount() + 1;
        return invoice.lines.toString();
    }

    @Step
    static Offer offer(String customer, Invoice invoice) {
        Orders.record(customer, "offer");
        invoice.lines.add(new Line());
        Offer offer = new Offer();
        offer.lines.addAll(invoice.lines);
        return offer;
    }

    @Workflow(name = "tally", keep = "36500d")
    static void tally(@Key String customer, int sum) {
        int next = sum + receiveAmount();
        Workflows.reply("amount", next);
        Workflows.continueWith(() -> tally(customer, next));
    }

    private static int receiveAmount() {
        return Workflows.receive("amount", int.class, FOR_EVER).orElseThrow();
    }

    // ---- Blocked runs

    @Workflow(name = "stuck")
    static String stuck(@Key String cause) {
        return switch (cause) {
            case "doubt" -> charge(cause);
            case "changes" -> {
                join(new StringJoiner(","));
                yield String.valueOf(receiveAmount());
            }
            case "message" ->
                Workflows.receive("amount", String.class, FOR_EVER).orElseThrow();
            case "result" -> String.valueOf(unsaveable());
            default -> names().get(0);
        };
    }

    /** A replay cannot repeat this change. */
    @Step
    static void join(StringJoiner names) {
        names.add("ann");
    }

    @Step
    static Object unsaveable() {
        return Thread.currentThread();
    }

    @Step
    static List<String> names() {
        throw new UnsupportedOperationException("bug");
    }

    // ---- Ended runs

    @Workflow(name = "receipt", keep = "36500d", keepFailed = "36500d")
    static String receipt(@Key String key) throws IOException {
        int amount = receiveAmount();
        if (key.equals("failed")) {
            throw new IOException("declined");
        }
        return "paid " + amount;
    }

    /** Its result is so large that a folder store archives the ended runs of its shard. */
    @Workflow(name = "statement")
    static String statement(@Key String key) {
        return "line".repeat(33_000);
    }
}
