package com.acme;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.Workflows;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Leaves runs in several states. Each line of its input is the key of a run, whose outcome it prints. */
public class Checkout {
    private volatile boolean broken = true;

    @Workflow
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

    void release() {
        failIfBroken();
    }

    @Step
    String charge() {
        failIfBroken();
        return "paid";
    }

    private void failIfBroken() {
        if (broken) {
            throw new IllegalStateException("unavailable, password=" + Shop.SECRET);
        }
    }

    /** Serves a blocked run with the given key, a failed one and two that sleep. Later steps succeed. */
    static void fill(String blocked) {
        Checkout checkout = new Checkout();
        Workflows.serve(checkout);
        Workflows.start(() -> checkout.place(blocked, true, false));
        Workflows.start(() -> checkout.place("declined", false, false));
        Workflows.start(() -> checkout.place("preorder-1", true, true));
        Workflows.start(() -> checkout.place("preorder-2", true, true));
        outcome(blocked);
        outcome("declined");
        checkout.broken = false;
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
        fill("stuck");
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(key -> System.out.println(outcome(key)));
    }
}
