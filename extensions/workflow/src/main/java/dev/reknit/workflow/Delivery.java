package dev.reknit.workflow;

/** The result of sending a message. */
public enum Delivery {
    /** The message is stored, and the run receives it when it asks for a message of that name. If it never
     * does, {@code WORKFLOW_MESSAGE_UNREAD} or {@code WORKFLOW_MESSAGE_EXPIRED} reports the message.
     */
    ACCEPTED,
    /** A message with the same name and id has been received or still waits for that, so this one was dropped. */
    DUPLICATE,
    /**
     * The run has ended without this message, and receives it only if it has failed and is retried. To reach the next
     * run with its key, use {@link Workflows#sendOrStart}.
     */
    RUN_ENDED
}
