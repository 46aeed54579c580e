package dev.reknit.runtime.durable;

import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.replica.ReplicaSet;

/** What a program may ask about the replicas of a {@link dev.reknit.Redundant} class. They are numbered from 0. Safe for use by several threads. */
public final class Replicas {
    private Replicas() {}

    /**
     * The number of the replica that is being constructed, so that each can take a device or a connection of its own.
     *
     * @throws IllegalStateException outside of its constructor and the initializers of its fields
     */
    public static int number() {
        Integer number = ReplicaGate.constructed();
        if (number == null) {
            throw new IllegalStateException(
                    "No replica is being constructed. Call Replicas.number() in the constructor of a woven class that is @Redundant, and keep it in an @Ephemeral field");
        }
        return number;
    }

    /**
     * The number of the replica that answers now.
     *
     * @param object what {@code new} has returned
     * @throws IllegalArgumentException if it has no replicas
     */
    public static int primary(Object object) {
        DurableObject durable = DurableObject.of(object);
        ReplicaSet replicas = durable == null ? null : durable.replicas();
        if (replicas == null) {
            throw new IllegalArgumentException(object.getClass().getName()
                    + " has no replicas; allowed: objects of woven classes that are annotated with @Redundant");
        }
        return replicas.primary().number();
    }
}
