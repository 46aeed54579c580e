package dev.reknit.workflow;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A process that sends the events of its input on four threads, to runs that end after at most three events. */
public final class CollectorNode {
    private static final int KEYS = 16;

    private CollectorNode() {}

    /** Serves the default store until the input ends. */
    public static void main(String[] arguments) {
        Workflows.serve(CollectorNode.class);
        System.out.println("> ready");
        ExecutorService senders = Executors.newFixedThreadPool(4);
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> senders.execute(() -> obey(line.split(" ", -1))));
        System.exit(0);
    }

    private static void obey(String[] command) {
        int event = Integer.parseInt(command[1]);
        int key = event / 4 % KEYS; // All threads send to the same key at once.
        switch (command[0]) {
            case "send" -> Workflows.sendOrStart(() -> collect(key), "event", event, command[1]);
            case "interfere" -> {
                Workflows.runs().inState(RunState.DONE).delete();
                Workflows.start(() -> collect(key));
            }
            default -> IdleRuns.await("collect", KEYS);
        }
        System.out.println("> " + command[0] + " " + event);
    }

    @Workflow(name = "collect", keep = "365d")
    static void collect(@Key int key) {
        for (int i = 0; i <= key % 3; i++) {
            Workflows.receive("event", int.class, Duration.ofMillis(key % 2 * 5L))
                    .ifPresent(CollectorNode::handle);
        }
    }

    /** A kill may repeat this step, but only a second receipt gives it another key. */
    @Step
    static void handle(int event) {
        System.out.println("> received " + event + " " + Workflows.stepKey());
    }
}
