package dev.reknit.workflow;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.BiConsumer;

/** A process with the old or the changed code of one workflow. Each line of its input starts or pays an order. */
public final class DeployedNode {
    private static BiConsumer<String, String> effects = (key, step) -> {};

    private final Code code;

    /** The releases of the workflow. All but the first insert a step, and keep the version. */
    public enum Code {
        OLD,
        UNGUARDED,
        PATCHED,
        PATCH_DISABLED
    }

    private DeployedNode(Code code) {
        this.code = code;
    }

    /** Serves the default store until the input ends, and passes the key and name of each step to a writer of rows. */
    public static void serve(Code code, BiConsumer<String, String> writer) {
        effects = writer;
        DeployedNode node = new DeployedNode(code);
        Workflows.Serving serving = Workflows.serve(node);
        try (serving) {
            System.out.println(WorkflowNode.MARK + "ready");
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .takeWhile(line -> !line.equals("exit"))
                    .forEach(node::obey);
        }
        System.out.println(WorkflowNode.MARK + "drained");
        System.exit(0);
    }

    private void obey(String line) {
        String key = line.substring(line.indexOf(' ') + 1);
        if (line.startsWith("start ")) {
            Workflows.start(() -> order(key));
        } else {
            Workflows.send("order", key, "paid", true, "once");
        }
        System.out.println(WorkflowNode.MARK + "outcome " + key + " done");
    }

    @Workflow(
            name = "order",
            keep = "365d",
            failOn = {})
    void order(@Key String key) {
        act(key, "reserve");
        if (code == Code.UNGUARDED || (code != Code.OLD && Workflows.patched("screening", code == Code.PATCHED))) {
            screen(key);
        }
        Workflows.receive("paid", Boolean.class, Duration.ofDays(300)).orElseThrow();
        act(key, "ship");
    }

    @Step(undo = "undo")
    @Atomic
    static void act(String key, String step) {
        effects.accept(key, step);
    }

    @Atomic
    static void undo(String key, String step) {
        effects.accept(key, "undo");
    }

    @Step
    @Atomic
    static void screen(String key) {
        effects.accept(key, "screen");
    }
}
