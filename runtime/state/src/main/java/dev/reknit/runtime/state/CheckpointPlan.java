package dev.reknit.runtime.state;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Classify;
import dev.reknit.Journaled;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Classification;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Guarded.ResultTest;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.time.Nanos;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Modifier;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The resolved settings of a checkpointed method. Thread-safe.
 *
 * <p>A result that {@code @Retry(on = ...)} or {@code @Redundant(accept = ...)} rejects also causes a rollback, so that
 * the next attempt starts from the same state as the first. A result that {@code @Classify} counts as failed does so
 * beside those two annotations, or if the state annotation sets {@code rollBackFailedResult}.
 *
 * @param restoring the failures that cause a rollback
 * @param rejects the results that cause a rollback
 * @param arguments whether the arguments are rolled back as well
 * @param readOnly whether a call that changes anything is rejected
 * @param answer whether a normal return waits until the changes that the call may have read are durable
 * @param lockNanos how long an atomic method waits for the lock of an object
 * @param usesPool set once a call has needed a database connection, so that later calls {@linkplain PoolOrder reserve}
 *     one before they lock
 * @param timed whether the method has a timeout, which asks {@link TimedScopes} about a late attempt
 */
record CheckpointPlan(
        GuardedMethod method,
        FailureMatcher restoring,
        ResultTest rejects,
        boolean arguments,
        boolean readOnly,
        Answer answer,
        long lockNanos,
        CaptureLayouts layouts,
        AtomicBoolean usesPool,
        boolean timed) {
    /** Creates a plan, which is timed if its method has a timeout. */
    CheckpointPlan(
            GuardedMethod method,
            FailureMatcher restoring,
            ResultTest rejects,
            boolean arguments,
            boolean readOnly,
            Answer answer,
            long lockNanos,
            CaptureLayouts layouts,
            AtomicBoolean usesPool) {
        this(method, restoring, rejects, arguments, readOnly, answer, lockNanos, layouts, usesPool, isTimed(method));
    }

    /** Uses the weaver's record if there is one, so that a method without a timeout loads no further class. */
    private static boolean isTimed(GuardedMethod method) {
        return method.isWoven() ? method.woven().contains("Timeout") : method.annotation(Timeout.class) != null;
    }

    /**
     * Reads the annotations. An atomic or journaled call is rolled back for every exception, regardless of its caller.
     *
     * @throws IllegalStateException if the method is missing, static, or not annotated
     * @throws IllegalArgumentException if an annotation names a predicate that does not exist
     */
    static CheckpointPlan link(MethodHandles.Lookup lookup, String name, String descriptor) {
        GuardedMethod method = GuardedMethod.find(lookup, name, descriptor);
        Atomic atomic = method.annotation(Atomic.class);
        if (atomic != null) {
            return new CheckpointPlan(
                    method,
                    FailureMatcher.any(),
                    rejects(method, atomic.rollBackFailedResult()),
                    atomic.arguments(),
                    /* readOnly= */ false,
                    Answer.SAFE,
                    Nanos.of(atomic.lockTimeout(), atomic.lockTimeoutUnit()),
                    new CaptureLayouts(lookup, /* isAtomic= */ true),
                    new AtomicBoolean());
        }
        Journaled journal = method.annotation(Journaled.class);
        boolean journaled = journal != null;
        Checkpointed checkpointed = journaled
                ? method.method().getDeclaringClass().getAnnotation(Checkpointed.class)
                : method.annotation(Checkpointed.class);
        if (checkpointed == null) {
            throw new IllegalStateException(method.site() + " is not annotated with @Checkpointed");
        }
        if (Modifier.isStatic(method.method().getModifiers())) {
            throw new IllegalStateException(
                    "@Checkpointed on " + method.site() + ": a static method has no object; allowed: instance methods");
        }
        boolean readOnly = !journaled && checkpointed.readOnly();
        return new CheckpointPlan(
                method,
                journaled || readOnly
                        ? FailureMatcher.any()
                        : new FailureMatcher(checkpointed.restoreOn(), checkpointed.skipOn()),
                rejects(method, journal != null ? journal.rollBackFailedResult() : checkpointed.rollBackFailedResult()),
                checkpointed.arguments(),
                readOnly,
                journaled ? Answer.JOURNALED : answer(method),
                /* lockNanos= */ Long.MAX_VALUE,
                new CaptureLayouts(lookup),
                new AtomicBoolean());
    }

    private static Answer answer(GuardedMethod method) {
        if (method.isOfMethod(Checkpointed.class)) {
            return Answer.SAFE;
        }
        return method.method().getReturnType() == void.class ? Answer.VOID : Answer.VALUE;
    }

    /** Builds the test for a result that counts as a failure, asks for a retry, or is not accepted. */
    private static ResultTest rejects(GuardedMethod method, boolean rollBackFailedResult) {
        Retry retry = method.annotation(Retry.class);
        Redundant redundant = method.annotation(Redundant.class);
        ResultTest retryOn = test(method, "Retry.on", retry == null || method.asynchronous() ? "" : retry.on());
        ResultTest accept = test(method, "Redundant.accept", redundant == null ? "" : redundant.accept());
        Classification classification =
                (retry == null && redundant == null && !rollBackFailedResult) || method.asynchronous()
                        ? Classification.DEFAULT
                        : Classification.of(method, method.annotation(Classify.class), null);
        return (self, result) -> !classification.verdict(self, result, null).isAnswer()
                || (retryOn != null && retryOn.test(self, result))
                || (accept != null && !accept.test(self, result));
    }

    private static @Nullable ResultTest test(GuardedMethod method, String attribute, String name) {
        return name.isEmpty() ? null : method.resultTest(attribute, name);
    }

    /** Returns the plan for a call that joins a database transaction: that of a default {@code @Atomic} method. */
    CheckpointPlan forTransaction() {
        long defaultLockTimeout = Nanos.of(10, ChronoUnit.SECONDS);
        return new CheckpointPlan(
                method,
                FailureMatcher.any(),
                rejects,
                /* arguments= */ false,
                /* readOnly= */ false,
                Answer.SAFE,
                defaultLockTimeout,
                layouts,
                usesPool);
    }

    /** Returns the method's location, for events. */
    Site site() {
        return method.site();
    }

    /** The name of a parameter, for paths. */
    String parameter(int index) {
        return method.method().getName() + "("
                + method.method().getParameters()[index].getName() + ")";
    }
}
