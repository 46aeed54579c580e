package dev.reknit.runtime.durable;

import dev.reknit.runtime.durable.replica.ReplicaSet;

/** Identifies the replicas of a {@link dev.reknit.Redundant} class, which are numbered from 0. Thread-safe. */
public final class Replicas {
    private Replicas() {}

    /**
     * Returns the number of the replica under construction, so that each can open its own device or connection.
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
     * Returns the number of the current primary.
     *
     * @param object the object that {@code new} returned
     * @throws IllegalArgumentException if it has no replicas
     */
    public static int primary(Object object) {
        ReplicaSet replicas = ReplicaSet.of(object);
        if (replicas == null) {
            throw new IllegalArgumentException(object.getClass().getName()
                    + " has no replicas; allowed: objects of woven classes that are annotated with @Redundant");
        }
        return replicas.primary().number();
    }
}
