package com.acme.released;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;

/**
 * A workflow whose key selects its path. While the file {@code outage} exists, each run stops in the state that its key
 * names. Every execution of a step appends a line to {@code effects.txt}.
 */
final class Orders {
    record Receipt(String order, List<Integer> cents) {}

    private Orders() {}

    static void start(String order) {
        Workflows.start(() -> place(order, 450));
    }

    static WorkflowRun find(String order) {
        return Workflows.find("place", order).orElseThrow();
    }

    @Workflow(name = "place", keep = "36500d", failOn = IllegalStateException.class)
    static String place(@Key String order, int cents) {
        // Replay blocks the run unless these values are the recorded ones.
        Receipt receipt = reserve(order, cents, UUID.randomUUID() + " " + Instant.now());
        pack(order);
        String discount;
        try {
            discount = discount(order);
        } catch (IllegalArgumentException e) {
            discount = String.valueOf(e.getMessage());
        }
        if (order.equals("sleeping")) {
            Workflows.sleep(Duration.ofSeconds(20));
        }
        if (List.of("failed", "undoing", "blocked").contains(order)) {
            throw new IllegalStateException("declined");
        }
        return receipt.cents() + " " + discount + " " + ship(order);
    }

    @Step(undo = "release")
    static Receipt reserve(String order, int cents, String inputs) {
        record(order, "reserve");
        return new Receipt(order, List.of(cents, 50));
    }

    static void release(String order, int cents, String inputs, boolean returned)
            throws IOException, InterruptedException {
        record(order, "release");
        interfere(order, "undoing", "blocked");
    }

    @Step
    @Atomic
    static void pack(String order) {
        Checkpoints.get(Cart.class, order).add("parcel");
    }

    @Step
    static String discount(String order) {
        record(order, "discount");
        throw new IllegalArgumentException("no coupon");
    }

    @Step
    @Retry(delay = 20_000, jitter = 0)
    static String ship(String order) {
        record(order, "ship");
        try {
            interfere(order, "running", "retrying");
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return "shipped";
    }

    private static void interfere(String order, String hanging, String failing)
            throws IOException, InterruptedException {
        if (Files.exists(Path.of("outage"))) {
            if (order.equals(hanging)) {
                new CountDownLatch(1).await();
            } else if (order.equals(failing)) {
                throw new IOException("outage");
            }
        }
    }

    static void record(String order, String step) {
        try {
            Files.writeString(
                    Path.of("effects.txt"),
                    order + " " + step + " " + Workflows.stepKey() + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
