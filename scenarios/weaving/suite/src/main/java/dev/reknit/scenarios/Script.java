package dev.reknit.scenarios;

/** Fails a given number of attempts and then succeeds, and counts the attempts. Not thread-safe. */
public final class Script {
    private final int failures;
    private int attempts;

    private Script(int failures) {
        this.failures = failures;
    }

    /** Returns a script whose first attempts fail, and whose later ones succeed. */
    public static Script failing(int times) {
        return new Script(times);
    }

    /** A script in which every attempt fails. */
    public static Script failingAlways() {
        return new Script(Integer.MAX_VALUE);
    }

    /**
     * Makes an attempt.
     *
     * @return its number, from 1
     * @throws Fault if the attempt is one of those that fail
     */
    public int attempt() {
        attempts++;
        if (attempts <= failures) {
            throw new Fault(attempts);
        }
        return attempts;
    }

    /** Counts an attempt whose outcome the caller decides. */
    public void tryOnce() {
        attempts++;
    }

    /** Returns the number of attempts so far. */
    public int attempts() {
        return attempts;
    }
}
