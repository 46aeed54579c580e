package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/** The attempt loop of a woven blocking method, without slots, for tests that need several such methods. */
final class GateLoop {
    /** The body. */
    interface Body {
        @Nullable
        Object run() throws Throwable;
    }

    private GateLoop() {}

    static @Nullable Object call(Gate gate, @Nullable Object self, Body body, @Nullable Object... arguments)
            throws Throwable {
        Run run = null;
        do {
            Object result;
            try {
                if (run == null) {
                    var unused = gate.begin(self);
                }
                result = body.run();
            } catch (Throwable failure) {
                run = gate.failed(run, null, null, failure, self, arguments);
                continue;
            }
            if (run == null) {
                return result;
            }
            run = gate.returned(run, null, null, result, self, arguments);
        } while (!run.isOver());
        return run.value();
    }
}
