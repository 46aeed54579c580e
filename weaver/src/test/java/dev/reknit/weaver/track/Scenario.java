package dev.reknit.weaver.track;

/** A class that changes its own state in some way. */
public interface Scenario {
    /** Changes the state in a way that {@link #state} reveals. */
    void change() throws Exception;

    /** Returns the whole state, without changing it. */
    String state();
}
