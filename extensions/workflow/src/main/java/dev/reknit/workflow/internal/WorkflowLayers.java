package dev.reknit.workflow.internal;

import dev.reknit.Step;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.WorkflowPolicies;
import dev.reknit.workflow.internal.execution.Execution;
import dev.reknit.workflow.internal.execution.Operation;
import dev.reknit.workflow.internal.execution.RunTrace;
import dev.reknit.workflow.internal.execution.StepCall;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects woven methods to the engine, by one layer outside of their policies and one inside.
 *
 * @hidden Internal; not part of the API.
 */
public final class WorkflowLayers implements WorkflowPolicies {
    /** Called by the service loader. */
    public WorkflowLayers() {}

    @Override
    public void addTo(List<Policy> policies, Guarded method) {
        boolean step = method.annotation(Step.class) != null;
        if (step) {
            policies.add(new Named("StepAttempt", null, Inner::new));
        } else {
            policies.clear(); // Policies of the class do not apply to a replayed body.
        }
        // DETOUR disables the fast path, so that every call passes through the layers.
        policies.add(0, new Named(step ? "Step" : "Workflow", Admission.DETOUR, Outer::new));
    }

    private record Named(String name, @Nullable Admission admission, Function<Run, Layer> layers) implements Policy {
        @Override
        public Layer around(Run run, long ticket) {
            return layers.apply(run);
        }
    }

    /** Passes each attempt of a step through its {@link StepCall}. A {@link Run} is a call here, not a workflow run. */
    private record Inner(Run run) implements Layer {
        @Override
        public Invoker within(Invoker attempt) {
            return run.durableAttempts() instanceof StepCall step
                    ? (self, arguments) -> step.attempt(attempt, arguments)
                    : attempt;
        }

        @Override
        public long after() {
            return PASS;
        }
    }

    /**
     * Decides what a call of a step or workflow method means on this thread:
     *
     * <ul>
     *   <li>A step that a body calls becomes a {@link StepCall}, which replays or records its outcome.
     *   <li>A step that is called elsewhere, or within another step, runs as a plain method.
     *   <li>The application's call of a workflow is answered by the engine, and does not enter the body.
     *   <li>The engine then calls the same woven method, and that call enters the body. If the workflow is also a step,
     *       this call becomes a {@code StepCall} too.
     * </ul>
     */
    private static final class Outer implements Layer {
        private final Run run;

        /** Whether this is the engine's own call of a workflow, which is counted when its run ends. */
        private boolean isEntry;

        Outer(Run run) {
            this.run = run;
        }

        @Override
        public @Nullable CompletionStage<?> before() throws Throwable {
            Operation operation = Operation.of(run.method().method());
            Execution execution = Execution.current();
            // A call in the lambda of startChild or continueWith is deferred: Engines.call only captures it.
            boolean isDeferred = execution != null && execution.defersCalls() && operation.isWorkflow();
            // takeEntry is true once, for the engine's own call of the workflow method.
            isEntry = execution != null && !isDeferred && execution.takeEntry(run);
            if (execution != null && !isDeferred && (isEntry || operation.isStep())) {
                run.omitCount();
                if (operation.isStep()) {
                    beginStep(execution, operation);
                } else {
                    run.omitSpans();
                }
            } else if (operation.isWorkflow()) {
                if (isDeferred || RunTrace.isOn(operation, run.environment())) {
                    run.omitSpans();
                }
                run.omitCount();
                run.answer(Engines.call(operation, run.self(), run.arguments()));
            }
            return null;
        }

        private void beginStep(Execution execution, Operation operation) throws Throwable {
            // The spans of an ordinary call suit only a step that executes, and has none in the trace of its run.
            boolean needsSpans = false;
            try {
                StepCall step = new StepCall(execution, operation, run);
                if (step.begin()) { // The history has no outcome, so the step executes.
                    run.durableAttempts(step);
                    needsSpans = !step.isTraced();
                } else {
                    run.answer(step.deliver());
                }
            } finally {
                if (!needsSpans) {
                    run.omitSpans();
                }
            }
        }

        @Override
        public long after() {
            if (run.durableAttempts() instanceof StepCall step) {
                try {
                    step.finish(run.value(), run.failure());
                    if (!isEntry) {
                        run.countAs(/* returned= */ run.failure() == null);
                    }
                    run.succeed(step.deliver());
                } catch (Throwable failure) {
                    run.fail(failure);
                }
            }
            return PASS;
        }
    }
}
