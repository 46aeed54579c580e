package dev.reknit.weaver.track.twin;

/** The interface of a world outside its class loader. */
public interface Player {
    /** Makes another world part of this one's state. */
    void meet(Player other);

    /** Executes the tape, and records what it observes. */
    void play(Tape tape, StringBuilder trace);

    /** Describes the whole state, so that equal descriptions mean equal states. */
    String describe();
}
