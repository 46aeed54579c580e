package dev.reknit.runtime.state;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Journaled;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Classification;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Guarded.ResultTest;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.copy.CaptureLayouts;
import dev.reknit.runtime.state.fields.Ephemerals;
import dev.reknit.runtime.state.threads.ThreadWrites;
import dev.reknit.runtime.time.Nanos;
import java.lang.invoke.MethodHandles;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a method opens its scope, read once from its {@code @Checkpointed}, {@code @Journaled} or
 * {@code @Atomic}. Thread-safe.
 *
 * <p>A result that {@code @Retry(on = ...)} or {@code @Redundant(accept = ...)} rejects also causes a rollback, so that
 * the next attempt starts from the same state as the first. A result that {@code @Classify} counts as failed is rolled
 * back if the method has one of those two annotations or {@code @Fallback}, or if the state annotation sets
 * {@code rollBackFailedResult}.
 *
 * @param rollsBackOn the failures that cause a rollback
 * @param rejects the results that cause a rollback
 * @param arguments whether the arguments are rolled back as well
 * @param readOnly whether a call that changes anything is rejected
 * @param readDurability {@code SAFE} if a call waits until the changes that it may have read are durable. The other
 *     values name the reason why it does not
 * @param lockNanos how long an atomic method waits for the lock of an object
 * @param layouts the fields that a scope copies, for each class
 * @param hasUseBarriers whether the woven class has {@linkplain UseLog use barriers}
 * @param usesPool set once a call has needed a database connection, so that later calls {@linkplain PoolOrder reserve}
 *     one before they lock
 * @param timedMethod the method if it has a timeout, and otherwise null. {@link TimedScopes} records under it whether a
 *     late attempt has changed state. The reference is weak because threads keep it
 */
record CheckpointPlan(
        GuardedMethod method,
        FailureMatcher rollsBackOn,
        ResultTest rejects,
        boolean arguments,
        boolean readOnly,
        ReadDurability readDurability,
        long lockNanos,
        CaptureLayouts layouts,
        boolean hasUseBarriers,
        AtomicBoolean usesPool,
        @Nullable WeakReference<Method> timedMethod) {
    private static final long NO_LOCK_TIMEOUT = Long.MAX_VALUE;

    /**
     * Reads the state annotation of a method.
     *
     * @throws IllegalStateException if the method is missing, static, not annotated, or in an ephemeral class
     * @throws IllegalArgumentException if an annotation names a predicate that does not exist
     */
    static CheckpointPlan link(MethodHandles.Lookup lookup, String name, String descriptor) {
        GuardedMethod method = GuardedMethod.find(lookup, name, descriptor);
        if (Ephemerals.includes(lookup.lookupClass())) { // AspectJ has no check at build time.
            throw new IllegalStateException(
                    method.site()
                            + " has a state annotation, but its class is declared never to be state. Remove @Ephemeral, or the entry of reknit/ephemeral");
        }
        Atomic atomic = method.annotation(Atomic.class);
        if (atomic != null) {
            return ofAtomic(lookup, method, atomic);
        }
        Journaled journaled = method.annotation(Journaled.class);
        return journaled != null ? ofJournaled(lookup, method, journaled) : ofCheckpointed(lookup, method);
    }

    /** An atomic call is rolled back for every exception. */
    private static CheckpointPlan ofAtomic(MethodHandles.Lookup lookup, GuardedMethod method, Atomic atomic) {
        return new CheckpointPlan(
                method,
                FailureMatcher.any(),
                resultsToRollBack(method, atomic.rollBackFailedResult()),
                atomic.arguments(),
                /* readOnly= */ false,
                ReadDurability.DURABLE,
                Nanos.of(atomic.lockTimeout(), atomic.lockTimeoutUnit()),
                new CaptureLayouts(lookup),
                ThreadWrites.hasUseBarriers(lookup.lookupClass()),
                /* usesPool= */ new AtomicBoolean(),
                ifTimed(method));
    }

    /**
     * A journaled call is rolled back for every exception. The annotation of its class says whether its arguments are.
     */
    private static CheckpointPlan ofJournaled(MethodHandles.Lookup lookup, GuardedMethod method, Journaled journaled) {
        Checkpointed ofClass =
                validated(method, method.method().getDeclaringClass().getAnnotation(Checkpointed.class));
        return new CheckpointPlan(
                method,
                FailureMatcher.any(),
                resultsToRollBack(method, journaled.rollBackFailedResult()),
                ofClass.arguments(),
                /* readOnly= */ false,
                ReadDurability.JOURNALED,
                NO_LOCK_TIMEOUT,
                new CaptureLayouts(lookup),
                ThreadWrites.hasUseBarriers(lookup.lookupClass()),
                /* usesPool= */ new AtomicBoolean(),
                ifTimed(method));
    }

    /** A checkpointed call is rolled back for the exceptions that it selects, and a read-only one for all. */
    private static CheckpointPlan ofCheckpointed(MethodHandles.Lookup lookup, GuardedMethod method) {
        Checkpointed checkpointed = validated(method, method.annotation(Checkpointed.class));
        return new CheckpointPlan(
                method,
                checkpointed.readOnly()
                        ? FailureMatcher.any()
                        : new FailureMatcher(checkpointed.restoreOn(), checkpointed.skipOn()),
                resultsToRollBack(method, checkpointed.rollBackFailedResult()),
                checkpointed.arguments(),
                checkpointed.readOnly(),
                readDurabilityOfCheckpointed(method),
                NO_LOCK_TIMEOUT,
                new CaptureLayouts(lookup),
                ThreadWrites.hasUseBarriers(lookup.lookupClass()),
                /* usesPool= */ new AtomicBoolean(),
                ifTimed(method));
    }

    /** Returns the plan for the attempts of a call, which every exception rolls back, whatever its annotations say. */
    static CheckpointPlan ofAttempts(MethodHandles.Lookup lookup, GuardedMethod method, boolean withArguments) {
        return new CheckpointPlan(
                method,
                FailureMatcher.any(),
                (self, result) -> false,
                withArguments,
                /* readOnly= */ false,
                ReadDurability.JOURNALED, // An attempt does not wait; it is as durable as its call.
                NO_LOCK_TIMEOUT,
                new CaptureLayouts(lookup),
                ThreadWrites.hasUseBarriers(lookup.lookupClass()),
                /* usesPool= */ new AtomicBoolean(),
                ifTimed(method));
    }

    private static Checkpointed validated(GuardedMethod method, @Nullable Checkpointed found) {
        if (found == null) {
            throw new IllegalStateException(method.site() + " is not annotated with @Checkpointed");
        }
        if (Modifier.isStatic(method.method().getModifiers())) {
            throw new IllegalStateException(
                    "@Checkpointed on " + method.site() + ": a static method has no object; allowed: instance methods");
        }
        return found;
    }

    /** Returns the method if it has a timeout. The weaver's record answers that without loading a further class. */
    private static @Nullable WeakReference<Method> ifTimed(GuardedMethod method) {
        boolean isTimed =
                method.isWoven() ? method.woven().contains("Timeout") : method.annotation(Timeout.class) != null;
        return isTimed ? new WeakReference<>(method.method()) : null;
    }

    /** Only a method with its own {@code @Checkpointed} waits, not one that has it from its class. */
    private static ReadDurability readDurabilityOfCheckpointed(GuardedMethod method) {
        if (method.isOfMethod(Checkpointed.class)) {
            return ReadDurability.DURABLE;
        }
        return method.method().getReturnType() == void.class ? ReadDurability.VOID : ReadDurability.VALUE;
    }

    /** Builds the test for a result that counts as a failure, asks for a retry, or is not accepted. */
    private static ResultTest resultsToRollBack(GuardedMethod method, boolean rollBackFailedResult) {
        Retry retry = method.annotation(Retry.class);
        Redundant redundant = method.annotation(Redundant.class);
        ResultTest retryOn =
                namedPredicate(method, "Retry.on", retry == null || method.asynchronous() ? "" : retry.on());
        ResultTest accept = namedPredicate(method, "Redundant.accept", redundant == null ? "" : redundant.accept());
        boolean mayBeReplaced = retry != null || redundant != null || hasFallback(method);
        boolean classifies = (mayBeReplaced || rollBackFailedResult) && !method.asynchronous();
        Classification classification = classifies
                ? Classification.of(method, method.annotation(Classify.class), null)
                : Classification.DEFAULT;
        return (self, result) -> !classification.verdict(self, result, null).isAnswer()
                || (retryOn != null && retryOn.test(self, result))
                || (accept != null && !accept.test(self, result));
    }

    private static boolean hasFallback(GuardedMethod method) {
        return method.mentions("Fallback") && method.annotation(Fallback.class) != null;
    }

    /** Returns whether a journaled method rolls a failed result back only because it has a fallback. */
    boolean rejectsOnlyForFallback() {
        Journaled journaled = method.annotation(Journaled.class);
        return hasFallback(method)
                && journaled != null
                && !journaled.rollBackFailedResult()
                && method.annotation(Retry.class) == null
                && method.annotation(Redundant.class) == null;
    }

    /** Returns the predicate method that an attribute names; null if the name is empty. */
    private static @Nullable ResultTest namedPredicate(GuardedMethod method, String attribute, String name) {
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
                ReadDurability.DURABLE,
                defaultLockTimeout,
                layouts,
                hasUseBarriers,
                usesPool,
                timedMethod);
    }

    /** Returns the plan for a scope that has no receiver, but still tests results by the predicates of one. */
    CheckpointPlan detachedFrom(@Nullable Object self) {
        ResultTest ofSelf = (_, result) -> rejects.test(self, result);
        return new CheckpointPlan(
                method,
                rollsBackOn,
                ofSelf,
                arguments,
                readOnly,
                readDurability,
                lockNanos,
                layouts,
                hasUseBarriers,
                usesPool,
                timedMethod);
    }

    /** Returns the method's location, for events. */
    Site site() {
        return method.site();
    }

    /** Returns the name of a parameter, for the paths in messages. */
    String parameter(int index) {
        return method.method().getName() + "("
                + method.method().getParameters()[index].getName() + ")";
    }
}
