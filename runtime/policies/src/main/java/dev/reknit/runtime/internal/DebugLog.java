package dev.reknit.runtime.internal;

/** A listener with which the agent writes a log. It also receives the DEBUG notices that only logs receive. */
public interface DebugLog {
    /** Returns whether the log of a class has DEBUG enabled for a topic. */
    boolean isDebugEnabled(Class<?> owner, String topic);
}
