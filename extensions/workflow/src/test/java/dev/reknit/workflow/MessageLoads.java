package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs with many messages or children, whose cost a test counts. */
public final class MessageLoads {
    /** How the messages of a run arrive. */
    public enum Load {
        /** Each message is sent after the previous one was received. */
        ONE_BY_ONE,
        /** All messages are sent while the run executes a step. */
        BURST,
        /** All children are started before the first is awaited. */
        CHILDREN
    }

    private final Runnable atStart;

    private MessageLoads(Runnable atStart) {
        this.atStart = atStart;
    }

    /** Executes a run on this thread, in the default store. Its body begins with {@code atStart}. */
    public static void execute(Load load, int size, Runnable atStart) {
        MessageLoads loads = new MessageLoads(atStart);
        try (Workflows.Serving serving = Workflows.serve(loads)) {
            assertThat(loads.sum("k", load, size)).isEqualTo((long) size * (size - 1) / 2);
        }
    }

    @Workflow(name = "load")
    long sum(@Key String key, Load load, int size) {
        atStart.run();
        return load == Load.CHILDREN ? sumOfChildren(size) : sumOfMessages(load == Load.BURST ? size : 1, size);
    }

    private long sumOfChildren(int size) {
        List<ChildRun<Integer>> children = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            int number = i;
            children.add(Workflows.startChild(() -> echo(number)));
        }
        long sum = 0;
        for (ChildRun<Integer> each : children) {
            sum += each.await();
        }
        return sum;
    }

    private long sumOfMessages(int batch, int size) {
        long sum = 0;
        for (int i = 0; i < size; i++) {
            if (i % batch == 0) {
                send(i, batch);
            }
            sum += Workflows.receive("number", int.class, Duration.ofHours(1)).orElseThrow();
        }
        return sum;
    }

    @Step
    void send(int first, int count) {
        for (int i = first; i < first + count; i++) {
            Workflows.send("load", "k", "number", i);
        }
    }

    @Workflow(name = "echo")
    int echo(int number) {
        return number;
    }
}
