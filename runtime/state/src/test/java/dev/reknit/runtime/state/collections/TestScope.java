package dev.reknit.runtime.state.collections;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.state.CapturedState;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.Scope;
import java.lang.invoke.MethodHandles;
import java.util.Arrays;

/** Imitates calls of a checkpointed method without weaving, by running a body in a scope. Scopes can be nested. */
final class TestScope {
    private static final CheckpointGate GATE = CheckpointGate.create(MethodHandles.lookup(), "call", "()V");

    private TestScope() {}

    @Checkpointed
    void call() {}

    /**
     * Runs a body and always rolls it back. Rethrows its exception, and throws an error if the rollback is incomplete.
     */
    static void rolledBack(Runnable body) {
        Scope scope = GATE.open(new TestScope(), null);
        CapturedState.add(body, scope);
        Rejection rejection = new Rejection();
        try {
            body.run();
        } catch (Throwable failure) {
            scope.failed(failure);
            check(failure);
            throw failure;
        }
        scope.failed(rejection);
        check(rejection);
    }

    /** Runs a body and commits it. If the body throws, rolls it back and rethrows. */
    static void committed(Runnable body) {
        Scope scope = GATE.open(new TestScope(), null);
        CapturedState.add(body, scope);
        try {
            body.run();
        } catch (Throwable failure) {
            scope.failed(failure);
            check(failure);
            throw failure;
        }
        scope.succeeded();
    }

    private static void check(Throwable failure) {
        Throwable[] suppressed = failure.getSuppressed();
        if (suppressed.length > 0) {
            throw new AssertionError("not taken back: " + Arrays.toString(suppressed), failure);
        }
    }

    private static final class Rejection extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Rejection() {
            super("the body is taken back");
        }
    }
}
