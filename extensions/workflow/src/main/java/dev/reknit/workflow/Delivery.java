package dev.reknit.workflow;

/** The result of sending a message. */
public enum Delivery {
    /** The message is stored, and the run receives it when it asks for a message of that name. If it never
     * does, {@code WORKFLOW_MESSAGE_UNREAD} or {@code WORKFLOW_MESSAGE_EXPIRED} reports the message.
     */
    ACCEPTED,
    /** A message with the same name and id was already sent to the run, so this one was dropped. */
    DUPLICATE,
    /**
     * The run has ended. It receives the message only if it has failed and is retried. The next run with its key does
     * not, so send the message again once that run has started.
     */
    RUN_ENDED
}
