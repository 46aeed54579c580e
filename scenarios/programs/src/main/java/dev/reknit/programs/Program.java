package dev.reknit.programs;

import java.util.List;

/**
 * The durable objects of one run of a program, and the steps that can be made with them. It is loaded twice: woven, and plain. Objects and uses go by
 * their numbers, which are the same in both.
 */
public interface Program {
    /** How many objects there may be. */
    int objects();

    /** The other objects without which there is none of this one. */
    List<Integer> needs(int object);

    /** How the object is made, as Java. */
    String made(int object);

    /** The uses of the object. */
    List<Use> uses(int object);

    /** The object itself, which is constructed when it is first asked for. */
    Object object(int object);

    /** Makes a step; what it throws is thrown. */
    void play(Step step) throws Throwable;

    /** A run is over, and the next one begins: what its variables held is gone, the objects stay. For the twin that is never restarted. */
    void forget();

    /** Whether the object can be given up, and another made in its place. */
    default boolean isRenewable(int object) {
        return false;
    }

    /** The object is constructed anew when it is next asked for; what variables held of it is gone. */
    default void renew(int object) {}

    /** Only what variables held of it is gone. For the twin. */
    default void forget(int object) {}

    /** From now on, services that the objects use throw. */
    default void servicesAreDown() {}

    /** Whether what a step threw is the program's own refusal. */
    boolean isRefusal(Throwable thrown);

    /**
     * What can be done with an object.
     *
     * @param text as Java, with {@code %a} and {@code %b} for the numbers of the step, {@code %s} and {@code %t} for the words that they choose
     * @param isJournaled whether it is safe when it returns
     */
    record Use(String text, boolean isJournaled) {
        /** Ends the text of a use that only effect logging can recover. */
        public static final String UNREPLAYABLE = " // cannot be replayed";

        /** Ends the text of a use that a crash can leave half done. */
        public static final String SEVERAL_COMMITS = " // commits several times";

        /** Whether it changes one thing after the other, outside of any call: a checkpoint may be taken between them. */
        public boolean isInParts() {
            return text.startsWith("for (");
        }
    }
}
