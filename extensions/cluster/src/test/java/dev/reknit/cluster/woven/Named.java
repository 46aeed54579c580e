package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;

/** A class that is not durable itself, so that its getter asks nobody. */
public class Named {
    private final String name;

    Named(String name) {
        this.name = name;
    }

    /** A getter. */
    public String name() {
        return name;
    }

    /** Is durable, with what it inherits. */
    @Checkpointed
    public static class Heir extends Named {
        /** The one with a name. */
        public Heir(String name) {
            super(name);
        }
    }
}
