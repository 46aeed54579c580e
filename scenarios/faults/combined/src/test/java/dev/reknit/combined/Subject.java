package dev.reknit.combined;

/** An object of a generated class. */
public interface Subject {
    /** Calls the method under test. */
    Object call() throws Exception;

    /** Holds the object's lock, without a change, as long as the {@link Script} says. */
    void hold();

    /** Returns the names of the methods whose changes the object has. */
    String state();

    /** A subject whose method under test is {@code void}, as {@code @LeaderOnly} requires. */
    interface WithoutResult extends Subject {
        void call(int unused) throws Exception;

        @Override
        default Object call() throws Exception {
            Script.answer("skipped");
            call(0);
            return Script.answer();
        }
    }

    /** A member of a pool. */
    interface Call {
        Object call() throws Exception;
    }
}
