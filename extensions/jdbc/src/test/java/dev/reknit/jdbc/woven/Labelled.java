package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Key;

/** A superclass that is not durable itself. */
public class Labelled {
    private String label = "";

    public void label(String text) {
        label += text;
    }

    /** Inherits a method without a guard. */
    @Checkpointed
    public static class Parcel extends Labelled {
        @Key
        private final String key;

        public Parcel(String key) {
            this.key = key;
        }
    }
}
