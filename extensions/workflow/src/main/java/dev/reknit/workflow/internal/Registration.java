package dev.reknit.workflow.internal;

import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.engine.Engine;
import dev.reknit.workflow.internal.engine.Served;
import java.util.List;

/**
 * The workflows of one receiver. They can be called as soon as they are registered, but their runs execute in the
 * background only after {@code resume()}.
 *
 * @hidden Internal; not part of the API.
 */
public final class Registration implements Workflows.Serving {
    private final List<Served> workflows;

    Registration(List<Served> workflows) {
        this.workflows = workflows;
    }

    /** Lets the engine claim the runs of these workflows. */
    public void resume() {
        for (Served each : workflows) {
            each.resume();
            each.engine.wake(each.operation.name());
        }
    }

    @Override
    public void close() {
        Engine.drain(workflows);
    }
}
