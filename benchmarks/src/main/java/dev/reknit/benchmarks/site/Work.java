package dev.reknit.benchmarks.site;

/** The body of every measured method. It is trivial, so that the overhead of the guard dominates. */
public abstract class Work {
    private final String found = "found";
    private final String missing = "missing";

    private Work() {}

    /** Runs one attempt. */
    public abstract String get(String key);

    final String look(String key) {
        return key.isEmpty() ? missing : found;
    }

    /** Work that always succeeds. */
    public static Work steady() {
        return new Steady();
    }

    /**
     * Work whose attempts alternately fail and succeed. Not thread-safe.
     *
     * @param trace whether each exception is new and has a stack trace, or is preallocated without one
     */
    public static Work flaky(boolean trace) {
        return trace ? new Traced() : new Untraced();
    }

    /**
     * Work that fails once in 8,192 calls, so that every window of 10,000 calls has a failure. It throws a preallocated
     * exception. Not thread-safe.
     */
    public static Work rarelyFailing() {
        return new RarelyFailing();
    }

    private static final class Steady extends Work {
        @Override
        public String get(String key) {
            return look(key);
        }
    }

    private static final class Untraced extends Work {
        private static final Failed FAILED = new Failed(false);

        private boolean failed;

        @Override
        public String get(String key) {
            failed = !failed;
            if (failed) {
                throw FAILED;
            }
            return look(key);
        }
    }

    private static final class RarelyFailing extends Work {
        private static final Failed FAILED = new Failed(false);

        private int calls;

        @Override
        public String get(String key) {
            if ((++calls & 8_191) == 0) {
                throw FAILED;
            }
            return look(key);
        }
    }

    private static final class Traced extends Work {
        private boolean failed;

        @Override
        public String get(String key) {
            failed = !failed;
            if (failed) {
                throw new Failed(true);
            }
            return look(key);
        }
    }

    /** The exception of failing work. */
    public static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1;

        Failed(boolean trace) {
            super("planned", null, trace, trace);
        }
    }
}
