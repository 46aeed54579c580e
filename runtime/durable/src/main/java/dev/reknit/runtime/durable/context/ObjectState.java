package dev.reknit.runtime.durable.context;

/**
 * The life cycle of a durable object.
 *
 * <pre>
 *                        IN_DOUBT -----------------------+
 *                         ^    |                         |
 *          decider silent |    | outcome known           |
 *                         |    v                         v
 * WAITING --recovered--&gt;  READY  --release, delete--&gt; CLOSED
 *   |  |                                               ^  ^
 *   |  +--recovery throws--&gt; FAILED -------------------+  |
 *   +-----------------------------------------------------+
 * </pre>
 *
 * <p>Closing the store closes an object in any state. Only {@code IN_DOUBT} returns to an earlier state.
 */
public enum ObjectState {
    /** Constructed, but not recovered yet. */
    WAITING,
    /** Recovered; its changes are saved. */
    READY,
    /** Rejects changes until the outcome of a two-phase commit is known. */
    IN_DOUBT,
    /** Recovery has failed. Nothing is saved, which protects the stored state. */
    FAILED,
    /** Released or deleted, or its store was closed. */
    CLOSED
}
