package com.acme.released;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.ChildRun;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.List;

/**
 * Workflows with the records that release cbcd321e added: child runs, published values and continuations. Each page of a
 * batch has a child that completes, one that fails and one that waits. The steps append to {@code effects.txt}.
 */
final class Batches {
    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    record Status(int page, String results) {}

    @SuppressWarnings("serial")
    static final class Unreadable extends RuntimeException {
        Unreadable(String file) {
            super(file + " is unreadable");
        }
    }

    private Batches() {}

    static void start() {
        Workflows.start(() -> batch("night", 1, ""));
    }

    static WorkflowRun find() {
        return Workflows.find("batch", "night").orElseThrow();
    }

    static String status() {
        return find().state() + " " + find().published(Status.class).orElse(null);
    }

    static String activityOf(String file) {
        return Workflows.find("file", file).orElseThrow().progress().activity().toString();
    }

    @Workflow(name = "batch", keep = "36500d")
    static String batch(@Key String name, int page, String earlier) {
        ChildRun<String> slow = Workflows.startChild(() -> file("slow" + page));
        ChildRun<String> fast = Workflows.startChild(() -> file("fast" + page));
        ChildRun<String> bad = Workflows.startChild(() -> file("bad" + page));
        String results = earlier
                + Workflows.awaitFirst(List.of(slow, fast), FOR_EVER)
                        .orElseThrow()
                        .await();
        try {
            bad.await();
        } catch (Unreadable e) {
            results += ", " + e.getMessage();
        }
        Workflows.publish(new Status(page, results));
        String all = results + ", " + slow.await();
        return page == 2 ? all : Workflows.continueWith(() -> batch(name, page + 1, all + "; "));
    }

    @Workflow(name = "file", keep = "36500d", failOn = Unreadable.class)
    static String file(@Key String name) {
        record(name, "read");
        if (name.startsWith("bad")) {
            throw new Unreadable(name);
        }
        if (name.startsWith("slow")) {
            record(name, Workflows.receive("action", String.class, FOR_EVER).orElseThrow());
        }
        return name;
    }

    @Step
    static void record(String file, String action) {
        Orders.record(file, action);
    }
}
