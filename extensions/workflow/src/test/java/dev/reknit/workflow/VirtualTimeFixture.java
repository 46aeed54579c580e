package dev.reknit.workflow;

import dev.reknit.runtime.Environment;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;

/** Serves a script and an {@link Office} in the background, in the virtual time of a {@code @ReknitTest}. */
public abstract class VirtualTimeFixture extends StoreFixture {
    final VirtualTime time = VirtualTime.autoAdvancing();
    final Office office = new Office();

    /** Gives an environment an empty default store. */
    protected abstract void configure(Environment empty) throws Exception;

    @Override
    protected final Environment environment() throws Exception {
        Environment created = new Environment(time, time, new Random(1));
        configure(created);
        return created;
    }

    @BeforeEach
    protected final void serve() {
        registration.resume();
        Workflows.serve(office);
    }

    /** Restarts the application, and lets its runs continue. */
    final void redeploy() {
        restart();
        serve();
        settle();
    }

    final void settle() {
        time.advance(Duration.ZERO);
    }

    final WorkflowRun start(Workflows.Call call) {
        WorkflowRun run = Workflows.start(call);
        settle();
        return run;
    }

    static WorkflowRun find(String name, String key) {
        return Workflows.find(name, key).orElseThrow();
    }
}
