package dev.reknit.samples.twophase;

/** The points of a commit with three XA branches, in their order. */
enum Step {
    OBJECT_PREPARED("the object is prepared"),
    ONE_PREPARED("one branch is prepared"),
    TWO_PREPARED("two branches are prepared"),
    ALL_PREPARED("all branches are prepared"),
    DECIDED("Narayana has logged its decision"),
    ONE_COMMITTED("one branch has committed"),
    TWO_COMMITTED("two branches have committed"),
    ALL_COMMITTED("all branches have committed");

    private final String description;

    Step(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }

    /** Returns whether the transaction has to commit, whatever fails from here on. */
    boolean isDecided() {
        return compareTo(DECIDED) >= 0;
    }
}
