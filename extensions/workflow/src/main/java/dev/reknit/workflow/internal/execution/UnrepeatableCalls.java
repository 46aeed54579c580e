package dev.reknit.workflow.internal.execution;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.journal.commands.WorkflowBody;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.StepUnit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Learns of each call within an execution that is declared {@code @Idempotent(false)}, before it starts and on its
 * thread. The step that makes the call records that it has begun, so that a crash blocks the run instead of repeating
 * the call. If that record cannot be written, the call is rejected. A journaled or atomic call counts
 * too, unless its step commits with it. Thread-safe.
 */
final class UnrepeatableCalls implements Consumer<Method>, WorkflowBody.DurableCalls {
    private static final Set<String> ENGINE_PACKAGES =
            Set.of(StoredRun.class.getPackageName(), StepUnit.class.getPackageName());

    private final Execution execution;

    UnrepeatableCalls(Execution execution) {
        this.execution = execution;
    }

    @Override
    public void accept(Method call) {
        String name = call.getDeclaringClass().getSimpleName() + "." + call.getName();
        if (Execution.current() != execution) {
            recordBegin(currentStep(), name);
        } else if (!call.equals(execution.workflow.method)) {
            if (!execution.hasHalted()) {
                Halt _ = execution.blockAsMisfit(
                        "each replay of its body would repeat " + name
                                + ", which is not idempotent; call that in a @Step",
                        null);
            }
            throw stopped(name);
        }
    }

    /** The engine's own durable objects are left out: their calls recognize a repetition by keys and ids. */
    @Override
    public void beforeDurableCall(Site method) {
        StepCall step = currentStep();
        if (step != null
                && !step.isAtomic()
                && !ENGINE_PACKAGES.contains(method.owner().getPackageName())) {
            recordBegin(step, method.toString());
        }
    }

    /** The policies of a call within the step may have moved to another thread. */
    private @Nullable StepCall currentStep() {
        StepCall current = StepCall.current(execution);
        return current != null ? current : execution.bugClassifier.unfinished();
    }

    private void recordBegin(@Nullable StepCall step, String name) {
        try {
            if (step != null && step.needsBeginRecord()) {
                outsideOfTransaction(() -> step.recordBegin(name));
            }
        } catch (Halt stop) {
            throw stopped(name);
        }
    }

    /** The policies of the call expect a rejection. The execution throws its halt again. */
    private static RefusedCallException stopped(String name) {
        return new RefusedCallException(name + " is not started, because its run has stopped");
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
