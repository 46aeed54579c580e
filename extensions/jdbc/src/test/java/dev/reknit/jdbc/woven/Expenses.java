package dev.reknit.jdbc.woven;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** A workflow that makes a step, and then waits for two messages. */
public class Expenses implements BiConsumer<String, Long>, Supplier<List<String>> {
    private final List<String> steps = new CopyOnWriteArrayList<>();

    @Override
    public void accept(String key, Long cents) {
        Workflows.start(() -> claim(key, cents));
    }

    /** Returns the steps that this object has executed. */
    @Override
    public List<String> get() {
        return steps;
    }

    @Workflow(name = "expense")
    void claim(@Key String key, long cents) {
        note(key + " filed");
        String first =
                Workflows.receive("approval", String.class, Duration.ofDays(1)).orElseThrow();
        String second =
                Workflows.receive("approval", String.class, Duration.ofDays(1)).orElseThrow();
        note(key + " paid " + cents + " by " + first + " and " + second);
    }

    @Step
    void note(String step) {
        steps.add(step);
    }
}
