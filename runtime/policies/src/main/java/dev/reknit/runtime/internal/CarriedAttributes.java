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

    private static final Set<String> PREFIXED = Set.of(
            "Retry.answers",
            "Retry.awaitRecovery",
            "Retry.callTimeout",
            "Retry.callTimeoutUnit",
            "Retry.pauseWhenFutile",
            "Resilient.answers",
            "Resilient.awaitRecovery",
            "Resilient.callTimeout");

    private CarriedAttributes() {}

    /**
     * Returns whether a composed annotation cannot set an attribute by its plain name. Existing composed annotations may
     * use that name for their own purpose, such as {@code callTimeout} for an HTTP client.
     *
     * @param annotation the binary or internal name of the annotation that declares the attribute
     */
    public static boolean needsPrefix(String annotation, String attribute) {
        return annotation.replace('/', '.').startsWith("dev.reknit.") && PREFIXED.contains(key(annotation, attribute));
    }

    /**
     * Returns whether an attribute gives precedence to an attribute of the same name in another policy annotation on
     * the same composed annotation. Existing composed annotations rely on {@code name} and {@code scope} referring to
     * the circuit breaker, and {@code maxWait} to the bulkhead.
     *
     * @param annotation the binary or internal name of the annotation that declares the attribute
     */
    public static boolean yields(String annotation, String attribute) {
        return YIELDING.contains(key(annotation, attribute));
    }

    private static String key(String annotation, String attribute) {
        int simple = Math.max(annotation.lastIndexOf('.'), annotation.lastIndexOf('/')) + 1;
        return annotation.substring(simple) + "." + attribute;
    }
}
