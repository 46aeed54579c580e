package dev.reknit.weaver.track;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.StateRoots;
import java.lang.invoke.MethodHandles;

/** Opens scopes around code, as a woven method does. */
final class Scopes {
    private static final CheckpointGate GATE = CheckpointGate.create(MethodHandles.lookup(), "call", "()V");

    private Scopes() {}

    /** Code that may throw. */
    interface Body {
        void run() throws Throwable;
    }

    @Checkpointed
    void call() {}

    static void rolledBack(Object self, Body body) {
        rolledBackWith(self, self, body);
    }

    static void rolledBackWith(Object self, Object argument, Body body) {
        Scope scope = GATE.open(self, null);
        StateRoots.argument(argument, scope.log());
        Throwable failure = new Exception("to be rolled back");
        try {
            body.run();
        } catch (Throwable thrown) {
            failure = thrown;
        }
        scope.failed(failure);
        if (failure.getSuppressed().length > 0 || !"to be rolled back".equals(failure.getMessage())) {
            throw new AssertionError(failure);
        }
    }

    /** Returns how much a call writes to the undo log. */
    static int logged(Object self, Body body) throws Throwable {
        Scope scope = GATE.open(self, null);
        try {
            int before = scope.log().endPosition();
            body.run();
            return scope.log().endPosition() - before;
        } finally {
            scope.succeeded();
        }
    }

    static void committed(Object self, Body body) {
        Scope scope = GATE.open(self, null);
        try {
            body.run();
        } catch (Throwable thrown) {
            scope.failed(thrown);
            throw new AssertionError(thrown);
        }
        scope.succeeded();
    }
}
