package dev.reknit.runtime.internal;

/** A durable object of Reknit's own, whose store is chosen at run time. */
public interface StoreChoice {
    /** Returns the name of the store. */
    String store();
}
