package dev.reknit.runtime.internal;

/** A durable object that is implemented by Reknit itself, and whose store is chosen at run time. */
public interface StoreChoice {
    /** Returns the name of the store. */
    String store();
}
