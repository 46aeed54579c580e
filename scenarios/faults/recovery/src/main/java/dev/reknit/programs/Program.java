package dev.reknit.programs;

import java.util.List;

/**
 * The durable objects of one run of a test program, and the operations on them. It is loaded twice: woven, and as a
 * plain twin that serves as the oracle. Objects and operations are identified by numbers, which are the same in both.
 */
public interface Program {
    /** Returns the maximum number of objects. */
    int objects();

    /** Returns the other objects that an object depends on. */
    List<Integer> needs(int object);

    /** Returns the Java source that constructs an object. */
    String made(int object);

    /** Returns the operations on an object. */
    List<Use> uses(int object);

    /** Returns an object, and constructs it on first use. */
    Object object(int object);

    /** Executes a step, and propagates its exception. */
    void play(Step step) throws Throwable;

    /**
     * Clears the program's variables between two runs, but keeps its objects. Used for the unwoven twin, which is never
     * restarted.
     */
    void forget();

    /** Returns whether an object can be released and constructed again. */
    default boolean isRenewable(int object) {
        return false;
    }

    /** Drops an object and the variables that refer into it. It is constructed again on its next use. */
    default void renew(int object) {}

    /** Clears only the variables that refer into an object. Used for the twin. */
    default void forget(int object) {}

    /** Makes the services that the objects use throw from now on. */
    default void servicesAreDown() {}

    /** Returns whether an exception is the program's own rejection of a step. */
    boolean isRefusal(Throwable thrown);

    /**
     * An operation on an object.
     *
     * @param text its Java source, with {@code %a} and {@code %b} for the numbers of the step, and {@code %s} and
     *     {@code %t} for the words that they select
     * @param isJournaled whether it is durable when it returns
     */
    record Use(String text, boolean isJournaled) {
        /** The suffix that marks the text of an operation that only effect logging can recover. */
        public static final String UNREPLAYABLE = " // cannot be replayed";

        /** The suffix that marks the text of an operation that a crash can leave partly applied. */
        public static final String SEVERAL_COMMITS = " // commits several times";

        /**
         * Returns whether the operation makes several changes outside any call, so that a checkpoint may fall between
         * them.
         */
        public boolean isInParts() {
            return text.startsWith("for (");
        }
    }
}
