package dev.reknit.runtime.redundancy;

/**
 * Copies the state of one pool instance to another. The durable module registers an implementation as a
 * {@linkplain dev.reknit.runtime.Environment#part part} of each environment that has durable objects. Applications
 * implement {@link dev.reknit.Stateful} instead.
 *
 * @hidden Internal; not part of the API.
 */
public interface StateTransfer {
    /** Returns whether state can be copied between any two of the instances. */
    boolean isFor(Object[] instances);

    /** Replaces the state of an instance. */
    void copy(Object from, Object to) throws Exception;
}
