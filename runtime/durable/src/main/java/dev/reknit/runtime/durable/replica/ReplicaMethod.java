package dev.reknit.runtime.durable.replica;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.state.CheckpointGate;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A method of a class with replicas.
 *
 * @param body the method's code, without policies
 * @param attempts opens the scope of one replica's attempt
 * @param restoring matches the failures that roll a call back
 * @param isOfObject whether the method is {@code equals}, {@code hashCode} or {@code toString}, which only the primary
 *     executes
 * @param reported whether it has been reported that standbys cannot repeat the method's calls
 */
public record ReplicaMethod(
        GuardedMethod guarded,
        Invoker body,
        CheckpointGate attempts,
        FailureMatcher restoring,
        boolean isOfObject,
        AtomicBoolean reported) {
    private static final Set<String> OF_OBJECT =
            Set.of("equals(Ljava/lang/Object;)Z", "hashCode()I", "toString()Ljava/lang/String;");

    public static ReplicaMethod find(MethodHandles.Lookup lookup, String signature, String body)
            throws ReflectiveOperationException {
        String name = signature.substring(0, signature.indexOf('('));
        String descriptor = signature.substring(name.length());
        GuardedMethod method = GuardedMethod.find(lookup, name, descriptor);
        Checkpointed checkpointed = method.annotation(Checkpointed.class);
        FailureMatcher restoring = checkpointed == null
                        || method.annotation(Journaled.class) != null
                        || method.annotation(Atomic.class) != null
                ? FailureMatcher.any()
                : new FailureMatcher(checkpointed.restoreOn(), checkpointed.skipOn());
        Method code =
                lookup.lookupClass().getDeclaredMethod(body, method.method().getParameterTypes());
        return new ReplicaMethod(
                method,
                Invoker.of(lookup, code),
                CheckpointGate.ofAttempts(
                        lookup,
                        name,
                        descriptor,
                        /* withArguments= */ method.annotation(Journaled.class) != null
                                || (checkpointed != null && checkpointed.arguments())),
                restoring,
                OF_OBJECT.contains(signature),
                new AtomicBoolean());
    }
}
