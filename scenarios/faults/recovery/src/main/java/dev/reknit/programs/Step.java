package dev.reknit.programs;

/**
 * One step of a test program.
 *
 * @param thread 0 for the main thread; consecutive steps of one {@link #group} run concurrently
 * @param object the number of the object
 * @param use the number of one of the object's operations, or one of the constants
 * @param a the first argument
 * @param b the second argument
 */
public record Step(int thread, int object, int use, int a, int b) {
    /** Writes a checkpoint, and waits for it. */
    public static final int CHECKPOINT = -1;

    /** Requests a checkpoint, without waiting for it. */
    public static final int REQUEST = -2;

    /** Releases the object, and constructs it again. */
    public static final int RELEASE = -3;

    private static final int THREADS = 100;

    /** Returns the number of the group of concurrent steps; 0 if the step runs alone. */
    public int group() {
        return thread / THREADS;
    }

    /** Returns this step for one thread of a group. */
    public Step on(int group, int other) {
        return new Step(group * THREADS + other, object, use, a, b);
    }

    @Override
    public String toString() {
        return thread + "," + object + "," + use + "," + a + "," + b;
    }

    /** Parses the result of {@link #toString}. */
    public static Step parse(String text) {
        String[] parts = text.split(",", -1);
        return new Step(
                Integer.parseInt(parts[0]),
                Integer.parseInt(parts[1]),
                Integer.parseInt(parts[2]),
                Integer.parseInt(parts[3]),
                Integer.parseInt(parts[4]));
    }
}
