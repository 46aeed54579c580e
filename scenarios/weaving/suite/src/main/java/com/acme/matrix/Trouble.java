package com.acme.matrix;

/** The base class of failures that each trigger one policy. */
public class Trouble extends Exception {
    private static final long serialVersionUID = 1;

    /** A transient failure, which a retry overcomes. */
    public static final class Passing extends Trouble {
        private static final long serialVersionUID = 1;
    }

    /** Opens a circuit breaker. */
    public static final class Lasting extends Trouble {
        private static final long serialVersionUID = 1;
    }

    /** A failure that triggers the fallback. */
    public static final class Hopeless extends Trouble {
        private static final long serialVersionUID = 1;
    }
}
