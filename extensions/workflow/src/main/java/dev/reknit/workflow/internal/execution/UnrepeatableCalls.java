package dev.reknit.workflow.internal.execution;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.workflow.internal.store.CallingThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.function.Consumer;

/**
 * Learns of each call within an execution that is declared {@code @Idempotent(false)}, before it starts and on its
 * thread. The step that makes the call records that it has begun, so that a crash blocks the run instead of repeating
 * the call. If that record cannot be written, the call is rejected. Thread-safe.
 */
final class UnrepeatableCalls implements Consumer<Method> {
    private final Execution execution;

    UnrepeatableCalls(Execution execution) {
        this.execution = execution;
    }

    @Override
    public void accept(Method call) {
        String name = call.getDeclaringClass().getSimpleName() + "." + call.getName();
        try {
            if (Execution.current() == execution) {
                if (!call.equals(execution.workflow.method)) {
                    execution.rethrowHalt();
                    throw execution.blockAsMisfit(
                            "each replay of its body would repeat " + name
                                    + ", which is not idempotent; call that in a @Step",
                            null);
                }
                return;
            }
            // The policies of a call within the step may have moved to another thread.
            StepCall current = StepCall.current(execution);
            StepCall step = current != null ? current : execution.bugClassifier.unfinished();
            if (step != null && step.needsBeginRecord()) {
                outsideOfTransaction(() -> step.recordBegin(name));
            }
        } catch (Halt stop) {
            // The policies of the call expect a rejection. The execution throws its halt again.
            throw new RefusedCallException(name + " is not started, because its run has stopped");
        }
    }

    /** The record must outlast a rollback of this thread's transaction. */
    private void outsideOfTransaction(Runnable write) {
        if (UndoLog.current() == null && !CallingThread.inTransaction()) {
            write.run();
            return;
        }
        try {
            IoThread.await(IoThread.begin(() -> {
                var binding = CallingThread.bind(execution.engine.environment());
                try (binding) {
                    write.run();
                    return true;
                }
            }));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
