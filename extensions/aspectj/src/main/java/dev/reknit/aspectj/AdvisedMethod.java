package dev.reknit.aspectj;

import dev.reknit.Checkpointed;
import dev.reknit.RefusedCallException;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.MethodGuard;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.journal.commands.WorkflowBody;
import dev.reknit.runtime.state.CheckpointGate;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.Optional;
import org.aspectj.lang.JoinPoint;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.reflect.MethodSignature;
import org.jspecify.annotations.Nullable;

/** An advised method and the guards that its calls pass through. Immutable. */
final class AdvisedMethod {
    private static final AdvisedMethod UNGUARDED = new AdvisedMethod(null, null, null);

    private final @Nullable MethodGuard guard;
    private final @Nullable CheckpointedBody state;

    /**
     * The method if it is a workflow or a step, otherwise null. Calls that would have to be recorded are rejected:
     * replay needs recorded clock reads and saveable classes, which an aspect cannot provide.
     */
    private final @Nullable Method recorded;

    private final boolean workflow;

    private AdvisedMethod(@Nullable MethodGuard guard, @Nullable CheckpointedBody state, @Nullable Method recorded) {
        this.recorded = recorded;
        this.workflow = recorded != null && AnnotationLookup.of(recorded).annotation(Workflow.class) != null;
        this.guard = guard;
        this.state = state;
    }

    /** Resolves the guards for a method's execution join point. */
    static AdvisedMethod link(MethodHandles.Lookup lookup, JoinPoint.StaticPart place) {
        MethodSignature signature = (MethodSignature) place.getSignature();
        String name = signature.getName();
        MethodType type = MethodType.methodType(signature.getReturnType(), signature.getParameterTypes());
        Method method = find(lookup.lookupClass(), name, type);
        if (method == null) {
            // Reflection fails if the class refers to a missing class; the guard reports that.
            return new AdvisedMethod(MethodGuard.of(lookup, name, type), null, null);
        }
        if (isNobodys(method)) {
            return UNGUARDED;
        }
        AnnotationLookup annotationLookup = AnnotationLookup.of(method);
        Method recorded =
                annotationLookup.annotation(Workflow.class) != null || annotationLookup.annotation(Step.class) != null
                        ? method
                        : null;
        Optional<String> refusal = Refusals.reason(method);
        if (refusal.isPresent()) {
            throw new SetupException(Refusals.site(method) + " was not called: " + refusal.get(), null);
        }
        Checkpointed checkpointed = annotationLookup.annotation(Checkpointed.class);
        CheckpointedBody state = checkpointed == null
                ? null
                : new CheckpointedBody(CheckpointGate.create(lookup, name, type.toMethodDescriptorString()));
        return new AdvisedMethod(MethodGuard.of(lookup, name, type), state, recorded);
    }

    private static @Nullable Method find(Class<?> owner, String name, MethodType type) {
        try {
            for (Method each : owner.getDeclaredMethods()) {
                if (each.getName().equals(name)
                        && MethodType.methodType(each.getReturnType(), each.getParameterTypes())
                                .equals(type)) {
                    return each;
                }
            }
        } catch (LinkageError unreadable) {
            // Reflection has failed, so the method is treated as if it did not exist.
        }
        return null;
    }

    /** Whether a compiler or container generated the method. If so, only the method that it delegates to is guarded. */
    private static boolean isNobodys(Method method) {
        Class<?> owner = method.getDeclaringClass();
        return method.isSynthetic() || GeneratedClasses.isContainerMade(owner.getName(), owner.isSynthetic());
    }

    /** Runs a call through the method's guards. */
    @Nullable
    Object call(ProceedingJoinPoint point) throws Throwable {
        if (recorded != null && (workflow || WorkflowBody.isActive())) {
            throw new RefusedCallException(recorded + " is woven by AspectJ, which cannot record workflows or steps."
                    + " Exclude its class from AspectJ, and weave it with Reknit's build plugin or agent");
        }
        if (guard == null) {
            return point.proceed();
        }
        JoinPointCall call = new JoinPointCall(point);
        return guard.call(state == null ? call : new CheckpointedBody.Call(state, call));
    }
}
