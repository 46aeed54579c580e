package dev.reknit.runtime.internal;

import java.util.Set;

/** The part of the rules for composed annotations that the weaver and the runtime share. */
public final class CarriedAttributes {
    private static final Set<String> YIELDING = Set.of(
            "RateLimit.name",
            "RateLimit.scope",
            "RateLimit.maxWait",
            "RateLimit.maxWaitUnit",
            "Bulkhead.name",
            "Bulkhead.scope");

    private CarriedAttributes() {}

    /**
     * Returns whether an attribute yields to another carried annotation's attribute of the same name. Existing composed
     * annotations rely on {@code name} and {@code scope} meaning the breaker's, and {@code maxWait} the bulkhead's.
     *
     * @param annotation its binary or internal name
     */
    public static boolean yields(String annotation, String attribute) {
        int simple = Math.max(annotation.lastIndexOf('.'), annotation.lastIndexOf('/')) + 1;
        return YIELDING.contains(annotation.substring(simple) + "." + attribute);
    }
}
