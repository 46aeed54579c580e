package dev.reknit.spring.internal.advice;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.MethodGuard;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.Exceptions;

/**
 * Does the work of a {@link TransactionalAttempt} for a method that returns a {@code Mono} or {@code Flux}. Only an
 * exception can roll a reactive transaction back, so the outcome passes the transaction as a {@link CarriedOutcome}.
 * Needs Reactor.
 */
final class ReactiveAttempt implements MethodInterceptor {
    private final MethodGuard guard;
    private final @Nullable Object self;
    private final @Nullable TransactionAttribute attribute;
    private final boolean isRepeated;
    private final Runnable failedInCallers;

    /** Whether the attempt has joined the transaction of its subscriber. */
    private volatile boolean joins;

    ReactiveAttempt(
            GuardedMethod method,
            MethodGuard guard,
            Object transactions,
            MethodInvocation call,
            Runnable failedInCallers) {
        this.guard = guard;
        this.self = call.getThis();
        this.attribute = TransactionalAttempt.attribute(transactions, call.getMethod(), AdviceChain.targetClass(call));
        this.isRepeated = TransactionalAttempt.isRepeated(method::annotation);
        this.failedInCallers = failedInCallers;
    }

    /** Runs directly inside the transaction. */
    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object result = call.proceed();
        return result == null || attribute == null
                ? result
                : CarriedPublishers.wrap(
                        result, this::rollsBackResult, failure -> !attribute.rollbackOn(failure) && rollsBack(failure));
    }

    /** Returns the result of the attempt, given that of the transaction. */
    Object outside(Object result) {
        boolean mayJoin =
                attribute != null && TransactionalAttempt.JOINING.contains(attribute.getPropagationBehavior());
        return CarriedPublishers.transform(
                CarriedPublishers.unwrap(result),
                attempt -> TransactionSynchronizationManager.forCurrentTransaction()
                        .onErrorComplete(NoTransactionException.class)
                        .doOnNext(callers -> joins = mayJoin && callers.isActualTransactionActive())
                        .thenMany(attempt)
                        .doOnError(failure -> {
                            if (joins && rollsBack(failure)) {
                                failedInCallers.run();
                            }
                        }));
    }

    private boolean rollsBack(Throwable failure) {
        return attribute != null && TransactionalAttempt.rollsBack(attribute, isRepeated, failure);
    }

    /** A failed result in the caller's transaction is not replaced, and so keeps its rows. */
    private boolean rollsBackResult(@Nullable Object value) {
        try {
            if (attribute == null || attribute.isReadOnly() || !guard.mayReplace(self, value)) {
                return false;
            }
        } catch (Throwable ofPredicate) {
            throw Exceptions.propagate(ofPredicate);
        }
        if (joins) {
            failedInCallers.run();
        }
        return !joins;
    }
}
