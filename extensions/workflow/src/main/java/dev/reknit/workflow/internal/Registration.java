package dev.reknit.workflow.internal;

import dev.reknit.workflow.Workflows;

public final class Registration implements Workflows.Serving {
    public void resume() {}
    @Override public void close() {}
}
