package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;

/** A class that is not durable itself, so its getter does not consult the cluster. */
public class Named {
    private final String name;

    Named(String name) {
        this.name = name;
    }

    /** A getter. */
    public String name() {
        return name;
    }

    /** A durable class with inherited state. */
    @Checkpointed(recoverFinals = true)
    public static class Heir extends Named {
        /** Creates the object with the given key. */
        public Heir(String name) {
            super(name);
        }
    }
}
