package dev.reknit.runtime.event;

/** How much an event matters to an operator; the level of its log line. */
public enum Severity {
    /** Detail for diagnosis. */
    DEBUG,
    /** The problem was handled without the caller noticing it. */
    INFO,
    /** The caller saw a failure, or redundancy is reduced. */
    WARN,
    /** A guarantee is not being met. */
    ERROR
}
