package dev.reknit.runtime.durable.registry;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.ClassFields;

/**
 * The kinds of subclass that a durable class can have. When the durable class's constructor runs for an instance of a
 * subclass, the kind decides whether that instance is saved.
 */
public enum SubclassKind {
    /** The subclass, or a class between the two, is itself woven as durable, and has its own gate. */
    DURABLE_BY_ITSELF,
    /**
     * A container generated the subclass, and its instance may hold the state itself, as an intercepted bean or a
     * configuration class does.
     */
    MADE,
    /** A container generated the subclass as a proxy that delegates to another object. */
    PASSES_ON,
    /** A hand-written subclass that was not woven. Its own fields cannot be saved. */
    UNWOVEN;

    /** The name of the gate field in a woven durable class. */
    private static final String GATE = "reknit$durable";

    /**
     * Classifies a subclass.
     *
     * @param type the class of the object
     * @param durable a durable superclass of it
     */
    public static SubclassKind of(Class<?> type, Class<?> durable) {
        for (Class<?> each = type; each != durable; each = each.getSuperclass()) {
            if (hasGate(each)) {
                return DURABLE_BY_ITSELF;
            }
        }
        if (GeneratedClasses.bean(type) != durable) { // The nearest class that is not generated.
            return UNWOVEN;
        }
        return GeneratedClasses.isKnownToPassOn(type.getName()) ? PASSES_ON : MADE;
    }

    private static boolean hasGate(Class<?> type) {
        try {
            return ClassFields.declaredBy(type).has(GATE);
        } catch (LinkageError missing) {
            return false; // The class refers to a missing class, as generated ones may.
        }
    }
}
