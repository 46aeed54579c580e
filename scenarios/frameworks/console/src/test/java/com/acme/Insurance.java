package com.acme;

import dev.reknit.Key;
import dev.reknit.Workflow;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Starts a run for each line. Only the key {@code patched} takes a patch, and only {@code ended} ends. */
public final class Insurance {
    @Workflow
    void cover(@Key String key) {
        Workflows.patched("screening", key.equals("patched"));
        Workflows.sleep(Duration.ofDays(key.equals("ended") ? 0 : 1));
    }

    public static void main(String[] arguments) {
        Insurance insurance = new Insurance();
        Workflows.serve(insurance);
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(key -> {
                    WorkflowRun run = Workflows.start(() -> insurance.cover(key));
                    System.out.println(run.key());
                });
    }
}
