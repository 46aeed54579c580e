package com.acme;

import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.Workflows;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

/** Leaves runs in several states. Each line of its input is the key of a run, whose outcome it prints. */
public class Checkout {
    private volatile boolean broken = true;

    @Workflow(failOn = IllegalStateException.class)
    String place(@Key String order, boolean reserves, boolean sleeps) {
        if (reserves) {
            reserve();
        }
        if (sleeps) {
            Workflows.sleep(Duration.ofDays(1));
        }
        return charge();
    }

    @Step(undo = "release")
    void reserve() {}

    void release(boolean returned) {
        failIfBroken();
    }

    @Step
    String charge() {
        failIfBroken();
        return "paid";
    }

    @Workflow
    @Step
    @Retry(maxRetries = 20, delay = 600_000)
    void transfer(@Key String order) throws IOException {
        throw new IOException("the bank is down");
    }

    @Workflow
    @Step
    void label(@Key String order) throws InterruptedException {
        new CountDownLatch(1).await();
    }

    @Workflow
    @Step
    void mail(@Key String order) {
        throw new IllegalArgumentException("the customer has no address");
    }

    @Workflow
    void track(@Key String parcel) {
        Workflows.publish("at the depot, password=" + Shop.SECRET);
        Workflows.sleep(Duration.ofDays(1));
    }

    /** Adds many runs that fail, many that wait for their next attempt, one that hangs and one that publishes. */
    private String trouble() {
        Workflows.start(() -> track("parcel"));
        IntStream.range(0, 55).forEach(i -> Workflows.start(() -> mail("mail-" + i)));
        IntStream.range(0, 20).forEach(i -> Workflows.start(() -> transfer("transfer-" + i)));
        Workflows.start(() -> label("hanging"));
        return "started";
    }

    private void failIfBroken() {
        if (broken) {
            throw new IllegalStateException("unavailable, password=" + Shop.SECRET);
        }
    }

    /** Serves a blocked run with the given key, a failed one and two that sleep. Later steps succeed. */
    static Checkout fill(String blocked) {
        Checkout checkout = new Checkout();
        Workflows.serve(checkout);
        Workflows.start(() -> checkout.place(blocked, true, false));
        Workflows.start(() -> checkout.place("declined", false, false));
        Workflows.start(() -> checkout.place("preorder-1", true, true));
        Workflows.start(() -> checkout.place("preorder-2", true, true));
        Workflows.send("Checkout.place", "preorder-2", "gift wrap", true);
        Workflows.send("Checkout.place", "never-placed", "gift wrap", true);
        outcome(blocked);
        outcome("declined");
        checkout.broken = false;
        return checkout;
    }

    private static Object outcome(String key) {
        var run = Workflows.find("Checkout.place", key).orElseThrow();
        try {
            return run.await(Duration.ofMinutes(2));
        } catch (WorkflowException | IllegalStateException failure) {
            return run.state();
        }
    }

    public static void main(String[] arguments) throws IOException {
        Checkout checkout = fill("stuck");
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(key -> System.out.println(key.equals("trouble") ? checkout.trouble() : outcome(key)));
    }
}
