package com.acme.released;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.ChildRun;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Workflows with the records that release 6694f5d6 added for retried children. A tour has two stops, which fail while a
 * file named {@code closed} exists. Its second stop then waits for a signature. The steps append to {@code effects.txt}.
 */
final class Deliveries {
    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    @SuppressWarnings("serial")
    static final class RoadClosed extends RuntimeException {}

    private Deliveries() {}

    static void start(String name) {
        Workflows.start(() -> tour(name));
    }

    static WorkflowRun find(String workflow, String key) {
        return Workflows.find(workflow, key).orElseThrow();
    }

    static String state(String workflow, String key) {
        return Workflows.find(workflow, key).map(run -> run.state().toString()).orElse("absent");
    }

    @Workflow(name = "tour", keep = "36500d", keepFailed = "36500d")
    static String tour(@Key String name) {
        ChildRun<String> first = Workflows.startChild(() -> stop(name + "1"));
        ChildRun<String> second = Workflows.startChild(() -> stop(name + "2"));
        // The message is sent after both stops have failed, so that the tour's failure cancels neither.
        return Workflows.receive("depart", String.class, FOR_EVER).orElseThrow() + " " + first.await() + " "
                + second.await();
    }

    @Workflow(name = "stop", keep = "36500d", keepFailed = "36500d")
    static String stop(@Key String name) {
        drive(name);
        return name.endsWith("1")
                ? name
                : Workflows.receive("signature", String.class, FOR_EVER).orElseThrow();
    }

    @Step
    static void drive(String stop) {
        Orders.record(stop, "drive");
        if (Files.exists(Path.of("closed"))) {
            throw new RoadClosed();
        }
    }
}
