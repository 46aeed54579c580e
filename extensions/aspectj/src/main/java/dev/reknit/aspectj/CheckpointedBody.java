package dev.reknit.aspectj;

import dev.reknit.runtime.MethodGuard;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.Scope;
import org.jspecify.annotations.Nullable;

/** Runs a method body in a {@link CheckpointGate} scope, so that a failure rolls back the object's state. */
record CheckpointedBody(CheckpointGate gate) {
    /** A call that opens a new checkpoint scope for each attempt. */
    record Call(CheckpointedBody body, JoinPointCall call) implements MethodGuard.Call {
        @Override
        public @Nullable Object self() {
            return call.self();
        }

        @Override
        public @Nullable Object[] arguments() {
            return call.arguments();
        }

        @Override
        public @Nullable Object make() throws Throwable {
            return body.run(call);
        }
    }

    private @Nullable Object run(JoinPointCall call) throws Throwable {
        Scope scope = gate.open(call.self(), call.arguments());
        Object result;
        try {
            result = call.make();
        } catch (Throwable failure) {
            scope.failed(failure);
            throw failure;
        }
        scope.succeeded(result);
        return result;
    }
}
