package dev.reknit.cluster;

/** An object with many kinds of state, each of which one operation changes. */
public interface Entries {
    int OPERATIONS = 26;

    /** Fills the collections, so that the state is too large for the log. */
    void fill();

    /** Runs an operation. Its effect depends on the setting of the member. */
    void change(int operation, int argument);

    /** Returns the whole state as text. */
    String dump();
}
