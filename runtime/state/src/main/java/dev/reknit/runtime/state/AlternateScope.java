package dev.reknit.runtime.state;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.StandInScope;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the alternate of a checkpointed method, which {@code @Redundant} calls in its place, as a checkpointed call too.
 * So its changes are rolled back if it fails, or if its result is not accepted.
 *
 * @hidden Internal; not part of the API.
 */
public final class AlternateScope implements StandInScope {
    /** Creates an instance. The runtime loads this class by name. */
    public AlternateScope() {}

    /** Wraps the alternate in a scope of {@code method}. On a replicated object, it runs without that scope. */
    @Override
    public Invoker around(MethodHandles.Lookup lookup, Method method, Invoker alternate) {
        return around(lookup, method, alternate, null);
    }

    /**
     * Wraps the alternate in a scope that has a last step.
     *
     * @param save receives the object and the result, within the scope, if the alternate has changed the object's
     *     durable state. If it throws, the alternate is rolled back
     */
    public static Invoker around(
            MethodHandles.Lookup lookup,
            Method method,
            Invoker alternate,
            @Nullable BiConsumer<Object, @Nullable Object> save) {
        String descriptor = GuardedMethod.descriptor(method);
        CheckpointGate gate = CheckpointGate.create(lookup, method.getName(), descriptor);
        return (self, arguments) -> {
            CommitListener listener =
                    self == null ? null : InstanceLock.of(self).listener();
            if (listener != null && listener.isReplicated()) {
                return alternate.invoke(self, arguments);
            }
            Scope scope = gate.open(self, arguments);
            Object result;
            try {
                result = alternate.invoke(self, arguments);
                if (save != null && self != null && scope instanceof LogScope own && own.hasChangedReceiver()) {
                    save.accept(self, result);
                }
            } catch (Throwable failure) {
                scope.failed(failure);
                throw failure;
            }
            scope.succeeded(result);
            return result;
        };
    }
}
