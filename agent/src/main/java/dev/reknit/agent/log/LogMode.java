package dev.reknit.agent.log;

/** Where events go. */
public enum LogMode {
    /** Events go to the application's log. */
    ON,
    /** Events go to the application's log, and every event is also written to the error stream. */
    DEBUG,
    /** The agent adds no log. */
    OFF
}
