package dev.reknit.jdbc.woven;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.function.Consumer;

/** A parent that starts a leg, and laps that continue. */
public class Relay implements Consumer<String> {
    @Override
    public void accept(String key) {
        Workflows.start(() -> relay(key));
        Workflows.start(() -> laps(key, 1));
    }

    @Workflow(name = "relay")
    String relay(@Key String key) {
        return "relay of " + Workflows.startChild(() -> leg(key)).await();
    }

    @Workflow(name = "leg")
    String leg(@Key String key) {
        return note(Workflows.receive("baton", String.class, Duration.ofDays(1)).orElseThrow());
    }

    @Workflow(name = "laps")
    String laps(@Key String key, int lap) {
        String word = note(
                Workflows.receive("baton", String.class, Duration.ofDays(1)).orElseThrow());
        if (lap == 2) {
            return word;
        }
        Workflows.publish("after " + word);
        return Workflows.continueWith(() -> laps(key, lap + 1));
    }

    @Step
    String note(String word) {
        return word + " (new)";
    }
}
