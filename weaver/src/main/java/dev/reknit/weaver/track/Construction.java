package dev.reknit.weaver.track;

/**
 * Distinguishes a constructor's call of {@code super(...)} or {@code this(...)} from the constructor calls for objects
 * that it creates. That call is the first constructor call without a pending {@code new}, because compilers emit its
 * arguments, including any objects that they create, directly before it.
 */
final class Construction {
    private boolean complete;
    private int created;

    /**
     * Starts the analysis of a method.
     *
     * @param isConstructor whether it is a constructor; in other methods, {@code this} is always initialized
     */
    Construction(boolean isConstructor) {
        complete = !isConstructor;
    }

    /** Records a {@code new} instruction, whose constructor call is still to come. */
    void recordNew() {
        created++;
    }

    /**
     * Records a constructor call, and returns whether it is the {@code super(...)} or {@code this(...)} call that
     * initializes {@code this}.
     */
    boolean recordConstructorCall() {
        if (complete) {
            return false;
        }
        if (created > 0) {
            created--;
            return false;
        }
        complete = true;
        return true;
    }

    /** Returns whether {@code this} has been initialized. */
    boolean isComplete() {
        return complete;
    }
}
