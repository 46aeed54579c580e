package com.acme.heirs;

import dev.reknit.Retry;
import java.util.function.IntSupplier;

/** Declares the annotation that the subclasses inherit. */
@Retry(maxRetries = 1, jitter = 0)
public abstract class Base {
    /** Runs an attempt, and returns its number. */
    protected final IntSupplier script;

    protected Base(IntSupplier script) {
        this.script = script;
    }

    /** An abstract method. */
    public abstract String work();

    /** A concrete method. */
    public String call() {
        return "base " + script.getAsInt();
    }

    /** A protected method. */
    protected String inner() {
        return "inner base " + script.getAsInt();
    }
}
