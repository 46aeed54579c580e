package dev.reknit.workflow.internal.testing;

import dev.reknit.Atomic;
import dev.reknit.Journaled;
import dev.reknit.Step;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.execution.Execution;
import dev.reknit.workflow.internal.execution.Halt;
import dev.reknit.workflow.internal.execution.Outcome;
import dev.reknit.workflow.internal.execution.Overrides;
import dev.reknit.workflow.internal.execution.TestSupport;
import dev.reknit.workflow.internal.execution.Undo;
import dev.reknit.workflow.internal.values.Fingerprint;
import dev.reknit.workflow.internal.values.Values;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets a test mock the steps of a workflow. A Mockito stub bypasses the woven code that records a step, so every replay
 * would call it again. The workflow therefore calls a proxy of the mock, the <em>stand-in</em>, which calls the stub
 * once for each run and repeats its outcome in a replay. The outcomes stay in memory, like the mock, so they need not
 * be saveable and the history does not change.
 */
public final class MockedSteps implements TestSupport.Mocks {
    /** The outcomes of each mock's stubs. They are static, because an instance lasts for only one execution. */
    private static final Map<Object, Map<Call, Stubbed>> OUTCOMES = Collections.synchronizedMap(new WeakHashMap<>());

    private final Execution execution;
    private final @Nullable MockitoAccess mockito;
    /** How often this execution has called each method. A replay counts alike, and so finds the same outcomes. */
    private final Map<Method, Integer> calls = new HashMap<>();

    /**
     * The first step that a mock has answered although the history has its record next. The replay then blocks the run,
     * and {@link #explain} names this step as the cause.
     */
    private @Nullable Method firstUnreplayedStep;

    /** Identifies the n-th call of a method in a run. {@code earlierRecords} differs after each continuation. */
    private record Call(UUID run, long earlierRecords, int item, Method method, int number) {}

    /** The outcome of a stub, with a copy of its result from before the body could change it. */
    private record Stubbed(
            Outcome outcome,
            Values values,
            Fingerprint original,
            @Nullable Object copy) {
        static Stubbed of(Outcome outcome, Method method) {
            Values values = new Values(method);
            return new Stubbed(outcome, values, fingerprint(outcome), values.copy(outcome.value()));
        }

        private static Fingerprint fingerprint(Outcome outcome) {
            return Fingerprint.of(new @Nullable Object[] {outcome.value()});
        }

        /** Returns the original result, which may be a mock too, unless the body has changed it; then a copy. */
        Outcome replayed() {
            return original.equals(fingerprint(outcome)) ? outcome : new Outcome(values.copy(copy), null);
        }
    }

    MockedSteps(Execution execution, @Nullable MockitoAccess mockito) {
        this.execution = execution;
        this.mockito = mockito;
    }

    public static MockedSteps of(Execution execution) {
        return (MockedSteps) execution.mocks;
    }

    /** Returns a stand-in if the receiver is a mock and this thread is in a body; otherwise the receiver. */
    static Object receiverOfStep(Object receiver) {
        Execution execution = Execution.current();
        MockitoAccess mockito = execution == null ? null : of(execution).mockito;
        if (execution == null || mockito == null || !mockito.isMock(receiver)) {
            return receiver;
        }
        try {
            return mockito.standIn(receiver, (method, arguments) -> {
                // A call is not a step if a method reference makes it outside of a body, or if it is in the lambda of
                // startChild or continueWith.
                Execution caller = Execution.current();
                return caller == null || caller.defersCalls()
                        ? MockitoAccess.call(receiver, method, arguments)
                        : of(caller).answer(receiver, method, arguments);
            });
        } catch (ReflectiveOperationException unusable) {
            throw execution.block(
                    receiver.getClass().getName() + " is a mock whose steps cannot be recorded; mock its collaborators",
                    unusable);
        }
    }

    /** Answers a call on a stand-in by an earlier outcome or the stub, and registers the step's compensation. */
    private @Nullable Object answer(Object mock, Method method, @Nullable Object[] arguments) throws Throwable {
        AnnotationLookup annotationLookup = AnnotationLookup.of(method);
        Step step = annotationLookup.annotation(Step.class);
        if (step == null) {
            return MockitoAccess.call(mock, method, arguments);
        }
        execution.rethrowHalt();
        int positionBefore = execution.position();
        Call call = countCall(method);
        Outcome outcome = earlierOutcome(mock, call);
        if (outcome == null) {
            outcome = callStub(mock, method, arguments);
            if (execution.position() != positionBefore) { // A spy has called the real step, which is recorded.
                return outcome.get();
            }
            outcomes(mock).put(call, Stubbed.of(outcome, method));
        }
        noteIfUnreplayed(step, method);
        // Like a real step, a failed one needs no compensation if its changes would have been rolled back.
        boolean isRolledBack = outcome.failure() != null
                && (annotationLookup.annotation(Atomic.class) != null
                        || annotationLookup.annotation(Journaled.class) != null);
        if (!step.undo().isEmpty() && !isRolledBack) {
            registerUndo(mock, Overrides.findUndo(method, step.undo()), arguments, outcome);
        }
        return outcome.get();
    }

    private void noteIfUnreplayed(Step step, Method method) {
        StoredRecord next = execution.history().peek();
        String stepName = step.name().isEmpty() ? method.getName() : step.name();
        if (firstUnreplayedStep == null && next != null && next.name().equals(stepName)) {
            firstUnreplayedStep = method;
        }
    }

    /** An undo method takes the arguments of its step, and may take its outcome as a further one. */
    private void registerUndo(Object mock, Method undo, @Nullable Object[] arguments, Outcome outcome) {
        List<@Nullable Object> values = new ArrayList<>(Arrays.asList(arguments));
        if (undo.getParameterCount() > arguments.length) {
            values.add(Undo.outcome(undo, outcome.failure() == null, outcome.value()));
        }
        execution.undos.push(new Undo(Undo.UNRECORDED, undo, mock, values));
    }

    /** Returns why a replay of saved records has blocked its run: the halt's reason, unless a mock is the cause. */
    public String explain(Halt stop) {
        return firstUnreplayedStep == null
                ? stop.reason
                : "its step " + firstUnreplayedStep.getName() + " is called on a mock of "
                        + firstUnreplayedStep.getDeclaringClass().getName()
                        + ", which does not replay its record; serve a real object, since a replay executes no step";
    }

    /** Compensates a stubbed step. Skips a private undo method, which needs real fields, except on a spy. */
    @Override
    public void undo(Undo undo) throws Throwable {
        Object mock = Objects.requireNonNull(undo.self());
        Call call = countCall(undo.method());
        if (earlierOutcome(mock, call) != null) {
            return;
        }
        if (Modifier.isPrivate(undo.method().getModifiers())
                && !Objects.requireNonNull(mockito).isSpy(mock)) {
            return;
        }
        execution.haltIfOnlyReplaying();
        execution.enterStep();
        try {
            MockitoAccess.call(mock, undo.method(), undo.arguments().toArray());
        } catch (Exception failure) {
            throw execution.block("the undo method " + undo.method().getName() + " has failed", failure);
        } finally {
            execution.leaveStep();
        }
        outcomes(mock).put(call, Stubbed.of(new Outcome(null, null), undo.method()));
    }

    private Call countCall(Method method) {
        return new Call(
                execution.run.id(),
                execution.earlierRecords(),
                execution.itemPosition(),
                method,
                calls.merge(method, 1, Integer::sum));
    }

    /** Returns null if the stub must be called: for the first time, or because an operator retries its failure. */
    private @Nullable Outcome earlierOutcome(Object mock, Call call) {
        Stubbed stubbed = outcomes(mock).get(call);
        if (stubbed == null) {
            return null;
        }
        Outcome outcome = stubbed.replayed();
        boolean isRetriedFailure = outcome.failure() != null && execution.isRetried() && execution.isLive();
        return isRetriedFailure ? null : outcome;
    }

    private static Outcome callStub(Object mock, Method method, @Nullable Object[] arguments) throws Throwable {
        try {
            return new Outcome(MockitoAccess.call(mock, method, arguments), null);
        } catch (Exception failure) {
            return new Outcome(null, failure);
        }
    }

    private static Map<Call, Stubbed> outcomes(Object mock) {
        return OUTCOMES.computeIfAbsent(mock, _ -> new ConcurrentHashMap<>());
    }
}
