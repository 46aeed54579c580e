package dev.reknit.runtime.redundancy;

/**
 * Gives an instance of a pool the state of another. The module for durable objects makes one a {@linkplain
 * dev.reknit.runtime.Environment#part part} of each environment that has such objects. Not for applications, which have {@link dev.reknit.Stateful}.
 *
 * @hidden Internal; not part of the API.
 */
public interface StateTransfer {
    /** Whether each of some instances can be given the state of each other. */
    boolean isFor(Object[] instances);

    /** Replaces the state of an instance. */
    void copy(Object from, Object to) throws Exception;
}
