package dev.reknit.workflow.internal.execution;

import dev.reknit.RefusedCallException;
import dev.reknit.workflow.internal.Misuse;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.values.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The workflow and the arguments of the call in a lambda that is passed to {@code Workflows.startChild} or {@code
 * continueWith}. The lambda runs, but its call is captured instead of executed.
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
public record DeferredCall(WorkflowVersion served, @Nullable Object[] arguments) {
    /** Runs a lambda, and returns its call. {@code method} names the API method in error messages. */
    static DeferredCall of(Execution execution, String method, Callable<?> lambda) {
        List<DeferredCall> outer = execution.deferred;
        List<DeferredCall> calls = new ArrayList<>(1);
        execution.deferred = calls;
        Object result;
        try {
            result = lambda.call();
        } catch (Exception failure) {
            throw CallingThread.<RuntimeException>rethrow(failure);
        } finally {
            execution.deferred = outer;
        }
        if (calls.size() != 1 || !calls.get(0).isUnchangedResult(result)) {
            throw Misuse.wrongArgument(
                    "Workflows." + method
                            + " needs one call of a woven @Workflow method. Pass just that call, on a real receiver, and do not use its result");
        }
        DeferredCall call = calls.get(0);
        if (call.served.owner != execution.engine) {
            throw Misuse.wrongArgument("Workflows." + method + " cannot call " + call.served.operation.name()
                    + ", which has another store. Use Workflows.start in a step");
        }
        return call;
    }

    /** Notes a call that the body of this thread makes, and returns a placeholder for its result. */
    public static @Nullable Object note(WorkflowVersion served, @Nullable Object[] arguments) {
        List<DeferredCall> calls = Objects.requireNonNull(Execution.current()).deferred;
        if (calls == null) {
            throw new RefusedCallException(served.operation.name()
                    + " is called by the body of a workflow. Use Workflows.start in a step, or Workflows.startChild");
        }
        DeferredCall call = new DeferredCall(served, arguments.clone());
        calls.add(call);
        return call.placeholder();
    }

    /**
     * Returns whether the lambda has left the placeholder alone. For a void workflow, Kotlin returns {@code
     * Transaction}.
     */
    private boolean isUnchangedResult(@Nullable Object result) {
        return result == null || served.operation.method.getReturnType() == void.class || result.equals(placeholder());
    }

    private @Nullable Object placeholder() {
        return Failures.zero(served.operation.method.getReturnType());
    }

    /** Returns the key, which is random if the workflow has none. Blocks the calling run if it is invalid. */
    String key(Execution caller) {
        try {
            return served.operation.key(arguments);
        } catch (IllegalArgumentException invalid) {
            if (!(invalid instanceof Misuse)) {
                throw invalid;
            }
            throw caller.blockAsMisfit("it calls " + served.operation.name() + " with an invalid key", invalid);
        }
    }

    /** Returns the payload of a start record. Blocks the calling run if an argument cannot be saved. */
    byte[] encode(Execution caller) {
        try {
            byte[] payload = served.startPayload(arguments);
            served.operation.values.decode(payload, 0);
            return payload;
        } catch (RuntimeException unsaveable) {
            throw caller.blockAsMisfit("the arguments for " + served.operation.name() + " cannot be saved", unsaveable);
        }
    }
}
