package dev.reknit.runtime.repeat;

/** Keeps the {@link AttemptMark}s for the first attempts of one method or pool, without allocating. Thread-safe. */
public final class FirstAttempts {
    /**
     * The number of initial calls that are assumed to have an enclosing call. The assumption is needed because an
     * enclosing call that began before marks were in use cannot be detected.
     */
    private static final int EARLY_CALLS = 64;

    private final String name;
    private final Effect effect;

    /**
     * The number of early calls so far. The field need not be volatile, because a lost update only makes one more call
     * count as early.
     */
    private int calls;

    /** How the calls of a method affect the calls that enclose them. */
    public enum Effect {
        /** The calls are idempotent, and set no mark. */
        NONE,
        /** Whether a call is idempotent depends on its arguments or its outcome. */
        DEPENDS,
        /** The calls are not idempotent, and always mark the enclosing calls. */
        MARKS
    }

    /**
     * Creates the marks of a method or pool.
     *
     * @param name the unique name of the method or pool
     */
    public FirstAttempts(String name, Effect effect) {
        this.name = name;
        this.effect = effect;
    }

    /** Returns the marks for callers that do not know which of two methods of one pool they call. */
    public FirstAttempts or(FirstAttempts other) {
        return new FirstAttempts(name, effect == other.effect ? effect : Effect.DEPENDS);
    }

    /**
     * Begins a first attempt. Either {@link #leave} or {@link CallMarks#resume} must follow on this thread.
     *
     * @return true if the attempt may run now; false if the caller must leave the fast path and check with
     *     {@link CallMarks} first
     */
    public boolean enter() {
        MarkStack stack = MarkStack.ofThread();
        boolean starts =
                effect != Effect.NONE && marksWithoutExamining() && stack.top().observer() == null;
        if (starts && stack.top().add(1, name)) {
            boolean _ = stack.top().add(-1, name);
            starts = false;
        }
        stack.push(name, starts);
        return starts || effect == Effect.NONE;
    }

    /**
     * Returns whether a call is marked as non-idempotent without examining it. That is the case if the method is never
     * idempotent, or if there is no enclosing call that the mark could affect.
     */
    public boolean marksWithoutExamining() {
        return effect == Effect.MARKS || (MarkStack.ofThread().isEmpty() && !isEarly());
    }

    /** Returns the name of the method or pool. */
    public String name() {
        return name;
    }

    private boolean isEarly() {
        return calls < EARLY_CALLS && calls++ < EARLY_CALLS;
    }

    /** Ends a first attempt that has succeeded. */
    public void leave() {
        MarkStack.ofThread().pop(name);
    }
}
