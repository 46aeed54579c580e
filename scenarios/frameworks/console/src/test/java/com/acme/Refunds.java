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
import java.util.List;

/** Leaves two blocked runs, one after a refund. Each line of its input is the key of a run, whose result it prints. */
public class Refunds {
    private volatile boolean broken = true;

    @Workflow(name = "order", failOn = IOException.class)
    String order(@Key String key) {
        try {
            return ship();
        } catch (IllegalStateException failure) {
            if (key.equals("refunded")) {
                refund();
            }
            throw failure;
        }
    }

    @Step
    String ship() {
        if (broken) {
            throw new IllegalStateException("unavailable");
        }
        return "shipped";
    }

    @Step
    void refund() {}

    public static void main(String[] arguments) {
        Refunds refunds = new Refunds();
        Workflows.serve(refunds);
        for (String key : List.of("refunded", "untouched")) {
            try {
                throw new AssertionError(refunds.order(key));
            } catch (WorkflowException blocked) {
                // The test retries the run.
            }
        }
        refunds.broken = false;
        System.out.println("blocked");
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .map(key -> Workflows.find("order", key).orElseThrow())
                .forEach(run -> System.out.println(run.await(Duration.ofMinutes(2))));
    }
}
