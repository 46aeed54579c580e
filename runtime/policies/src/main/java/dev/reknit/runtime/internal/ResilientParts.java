package dev.reknit.runtime.internal;

import java.util.List;
import java.util.Map;

/** How {@link dev.reknit.preset.Resilient} maps to the policies that it stands for. The weaver and the runtime share it. */
public final class ResilientParts {
    /**
     * Marks a set of attribute names as that of a part. The explicit attributes of a part are only those listed, although
     * others differ from their defaults too. It also marks the options with which a part is created.
     */
    public static final String MARKER = "@Resilient";

    /** The attributes that would be lost if a {@code Retry} without them replaced the part. */
    public static final List<String> OF_WHOLE_CALL = List.of("answers", "callTimeout", "awaitRecovery");

    private ResilientParts() {}

    /**
     * Maps the attributes of {@code Resilient} to those that they set in a part.
     *
     * @param policy the simple name of one of Reknit's annotations
     * @return empty if that annotation is not a part
     */
    public static Map<String, String> attributes(String policy) {
        return switch (policy) {
            case "Retry" ->
                Map.of(
                        "name", "name",
                        "answers", "answers",
                        "callTimeout", "callTimeout",
                        "timeoutUnit", "callTimeoutUnit",
                        "awaitRecovery", "awaitRecovery");
            case "Timeout" -> Map.of("name", "name", "timeout", "value", "timeoutUnit", "unit");
            case "CircuitBreaker", "Bulkhead" -> Map.of("name", "name", "scope", "scope");
            default -> Map.of();
        };
    }
}
