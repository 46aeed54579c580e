package dev.reknit.workflow.internal;

import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

public final class Engines {
    public static Registration register(Object receiver) { throw new UnsupportedOperationException(); }
    public static boolean hasWorkflows(Class<?> type) { throw new UnsupportedOperationException(); }
    public static WorkflowRun start(Workflows.Call call) { throw new UnsupportedOperationException(); }
    public static void sleep(Duration duration) {}
    public static String stepKey() { throw new UnsupportedOperationException(); }
    public static Optional<WorkflowRun> find(String name, Object key) { throw new UnsupportedOperationException(); }
    public static boolean inBody() { return false; }
    public static Map<String, RunStore> stores() { return Map.of(); }
}
