package dev.reknit.workflow.internal.engine;

import dev.reknit.workflow.Workflows;
import java.util.List;

/**
 * The workflows of one receiver. They can be called as soon as they are registered, but their runs execute in the
 * background only after {@code resume()}.
 */
public final class Registration implements Workflows.Serving {
    private final List<ServedWorkflow> workflows;

    public Registration(List<ServedWorkflow> workflows) {
        this.workflows = workflows;
    }

    /**
     * Lets the engine claim the runs of these workflows.
     *
     * @throws dev.reknit.StateRecoveryException if one of them may have been renamed; none is served then
     */
    public void resume() {
        try {
            workflows.forEach(each -> each.unclaimed.check());
        } catch (RuntimeException refused) {
            close();
            throw refused;
        }
        for (ServedWorkflow each : workflows) {
            each.resume();
            each.engine.wake(each.operation.name());
        }
    }

    @Override
    public void close() {
        Engine.drain(workflows);
    }
}
