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
     * Returns whether an attribute gives precedence to an attribute of the same name in another policy annotation on
     * the same composed annotation. Existing composed annotations rely on {@code name} and {@code scope} referring to
     * the circuit breaker, and {@code maxWait} to the bulkhead.
     *
     * @param annotation the binary or internal name of the annotation that declares the attribute
     */
    public static boolean yields(String annotation, String attribute) {
        int simple = Math.max(annotation.lastIndexOf('.'), annotation.lastIndexOf('/')) + 1;
        return YIELDING.contains(annotation.substring(simple) + "." + attribute);
    }
}
