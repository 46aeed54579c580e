package dev.reknit.runtime.repeat;

/** Keeps the {@link AttemptMark}s for the first attempts of one method or pool, without allocating. Thread-safe. */
public final class FirstAttempts {
    /** A call that began before marks were used looks like no call at all, so the first calls assume that there is one. */
    private static final int EARLY_CALLS = 64;

    private final String name;
    private final Effect effect;

    /** Not volatile: a lost update only adds an early call. */
    private int calls;

    /** How the calls of a method affect the calls around them. */
    public enum Effect {
        /** They are idempotent. */
        NONE,
        /** Their arguments or their code decide. */
        DEPENDS,
        /** They are not idempotent. */
        MARKS
    }

    /** @param name the name of the method or pool, which no other has */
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
     * @return false if the attempt must not be made before its {@link CallMarks} have decided
     */
    public boolean enter() {
        MarkStack stack = MarkStack.ofThread();
        boolean starts = effect != Effect.NONE && marksUnseen();
        if (starts && stack.top().add(1, name)) {
            boolean unused = stack.top().add(-1, name);
            starts = false;
        }
        stack.push(name, starts);
        return starts || effect == Effect.NONE;
    }

    /** Returns whether a call marks the calls around it without being examined, as it may if there are none. */
    public boolean marksUnseen() {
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
