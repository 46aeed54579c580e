package dev.reknit.spring;

/** Thrown when annotated beans are not woven. The message names them, and the fix. */
public final class NotWovenException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final String problem;
    private final String remedy;

    NotWovenException(String problem, String remedy) {
        super(problem + "\n" + remedy);
        this.problem = problem;
        this.remedy = remedy;
    }

    String problem() {
        return problem;
    }

    String remedy() {
        return remedy;
    }
}
