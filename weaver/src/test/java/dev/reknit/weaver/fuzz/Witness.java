package dev.reknit.weaver.fuzz;

/** Called by generated programs, to make a first attempt fail at a planned step. Its state is per thread. */
public final class Witness {
    private static final ThreadLocal<Witness> OF_THREAD = ThreadLocal.withInitial(Witness::new);

    private int steps;
    private int failing;

    /** A deliberate failure. */
    public static final class Planned extends RuntimeException {
        private static final long serialVersionUID = 1;

        Planned() {
            super("planned");
        }
    }

    private Witness() {}

    /** Plans a failure at a step of the next call; 0 plans none. */
    static void plan(int failing) {
        OF_THREAD.get().steps = 0;
        OF_THREAD.get().failing = failing;
    }

    /** Returns the number of executed steps. */
    static int steps() {
        return OF_THREAD.get().steps;
    }

    /** Called by the program. */
    public static int step(int value) {
        Witness witness = OF_THREAD.get();
        if (++witness.steps == witness.failing) {
            throw new Planned();
        }
        return value * 31 + 7;
    }
}
