package dev.reknit.workflow;

import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.engine.Registration;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunReader.Summary;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** Also serves a {@link Desk}, from a store whose clock a test can advance. */
public abstract class DeskFixture extends StoreFixture {
    final Desk desk = new Desk();
    Registration deskRegistration;

    /** Advances the store's clock. */
    protected abstract void advance(Duration time);

    @BeforeEach
    protected final void serveDesk() {
        deskRegistration = Engines.register(desk);
    }

    /** Stops the application, lets some time pass, and starts it without resuming its runs. */
    final void outage(Duration time) {
        restart();
        serveDesk();
        advance(time);
    }

    final void resume() {
        registration.resume();
        deskRegistration.resume();
    }

    final Instant in(Duration time) {
        return Instant.ofEpochMilli(store.now()).plus(time);
    }

    static WorkflowRun find(String name, String key) {
        return Workflows.find(name, key).orElseThrow();
    }

    final Summary summary(String name, String key) {
        return new Operations(store).report(name, key).summary();
    }

    final List<String> kinds(String name, String key) {
        return store.history(store.find(name, key)).stream()
                .map(each -> each.kind().name())
                .toList();
    }
}
