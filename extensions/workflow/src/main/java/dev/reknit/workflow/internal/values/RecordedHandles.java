package dev.reknit.workflow.internal.values;

import java.lang.reflect.Field;
import java.util.Map;

/**
 * Records a {@code WorkflowRun} or {@code ChildRun} that a field of an exception refers to. Stored data names their
 * classes without the subpackage, so that every release can read it. Only the field that identifies the run is recorded
 * and restored, because the others lead into the engine.
 */
final class RecordedHandles {
    /** The identifying field of each class. */
    private static final Map<String, String> FIELDS = Map.of(
            "dev.reknit.workflow.internal.engine.RunHandle",
            "run",
            "dev.reknit.workflow.internal.execution.ChildRuns$Child",
            "key");

    private RecordedHandles() {}

    static String storedName(String type) {
        return FIELDS.containsKey(type) ? type.replaceFirst("internal[.]\\w+", "internal") : type;
    }

    static String className(String stored) {
        return FIELDS.keySet().stream()
                .filter(each -> storedName(each).equals(stored))
                .findAny()
                .orElse(stored);
    }

    static boolean omits(Field field) {
        String recorded = FIELDS.get(field.getDeclaringClass().getName());
        return recorded != null && !recorded.equals(field.getName());
    }
}
