package dev.reknit.jdbc.woven;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.function.Consumer;

/** Workflows that use only the API of release 965233e2. */
public class EarlierRelay implements Consumer<String> {
    @Override
    public void accept(String key) {
        Workflows.start(() -> leg(key));
    }

    @Workflow(name = "leg")
    String leg(@Key String key) {
        return note(Workflows.receive("baton", String.class, Duration.ofDays(1)).orElseThrow());
    }

    @Workflow(name = "laps")
    String laps(@Key String key, int lap) {
        return note(Workflows.receive("baton", String.class, Duration.ofDays(1)).orElseThrow());
    }

    @Step
    String note(String word) {
        return word + " (old)";
    }
}
