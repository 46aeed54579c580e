package dev.reknit.spring.internal.advice;

import dev.reknit.Hedge;
import dev.reknit.Redundant;
import dev.reknit.ResultRejectedException;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.MethodGuard;
import dev.reknit.runtime.Stages;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Runs directly inside the transaction of an attempt, and rolls the transaction back if the attempt fails or times out.
 * Spring alone would commit after a checked exception or a failed result although a retry follows, and after the caller
 * has received a timeout.
 *
 * @param guard has the method's policies
 * @param transactions Spring's interceptor
 * @param failedInCallers is notified if the attempt is to be rolled back, but has joined the caller's transaction
 * @param failedOutsideDatabase is notified of a failure that neither the database nor the deadline has caused
 */
record TransactionalAttempt(
        GuardedMethod method,
        MethodGuard guard,
        Object transactions,
        Runnable failedInCallers,
        Runnable failedOutsideDatabase)
        implements MethodInterceptor {
    static final Set<Integer> JOINING = Set.of(
            TransactionDefinition.PROPAGATION_REQUIRED,
            TransactionDefinition.PROPAGATION_SUPPORTS,
            TransactionDefinition.PROPAGATION_MANDATORY);

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object result;
        try {
            result = call.proceed();
        } catch (Throwable failure) {
            if (!isLate() && !(failure instanceof DataAccessException || failure instanceof TransactionException)) {
                failedOutsideDatabase.run();
            }
            failed(call, failure);
            throw failure;
        }
        // Rows are committed with state that the attempt has committed, since a retry would change that state again.
        if (isLate()
                && !method.hasCommittedLate(
                        AdviceChain.targetClass(call), call.getArguments(), Environment.current())) {
            rollBack();
            throw new TransactionTimedOutException(method.site() + " returned after its deadline");
        }
        try {
            if (!method.asynchronous()) {
                returned(call, result);
            } else if (result instanceof Future<?> future && future.isDone()) {
                returned(call, Stages.await(future));
            }
        } catch (Throwable failure) {
            // A predicate that throws will throw again in its policy.
            failed(call, failure);
        }
        return result;
    }

    private void returned(MethodInvocation call, @Nullable Object value) throws Throwable {
        if (guard.mayReplace(call.getThis(), value)) {
            failed(call, new ResultRejectedException("The result counts as failed", /* result= */ null));
        }
    }

    private void failed(MethodInvocation call, Throwable failure) {
        TransactionAttribute attribute = attribute(transactions, call.getMethod(), AdviceChain.targetClass(call));
        if (isLate() || (attribute != null && rollsBack(attribute, isRepeated(method::annotation), failure))) {
            rollBack();
        }
    }

    static @Nullable TransactionAttribute attribute(Object transactions, Method method, @Nullable Class<?> type) {
        TransactionAttributeSource source = AtomicRollbackRules.declaredIn((TransactionInterceptor) transactions);
        return source == null ? null : source.getTransactionAttribute(method, type);
    }

    /** Returns whether a method with the given annotations makes further attempts. */
    static boolean isRepeated(Function<Class<? extends Annotation>, @Nullable Annotation> annotations) {
        return Stream.of(Retry.class, Redundant.class, Hedge.class).anyMatch(each -> annotations.apply(each) != null);
    }

    /**
     * Returns whether a call through this advice would join an existing transaction, and whether its failure would roll
     * that transaction back.
     */
    static boolean joinsAndRollsBack(Object transactions, MethodInvocation call, boolean repeated, Throwable failure) {
        TransactionAttribute attribute = attribute(transactions, call.getMethod(), AdviceChain.targetClass(call));
        return attribute != null
                && JOINING.contains(attribute.getPropagationBehavior())
                && rollsBack(attribute, repeated, failure);
    }

    /** Applies the rollback rules. If attempts are repeated, only {@code noRollbackFor} exempts a failure. */
    static boolean rollsBack(TransactionAttribute attribute, boolean repeated, Throwable failure) {
        if (failure instanceof ResultRejectedException rejected && rejected.result() == null) {
            return !attribute.isReadOnly(); // It stands for a failed result, which Spring does not see.
        }
        return attribute.rollbackOn(failure)
                || (repeated
                        && !(attribute instanceof RuleBasedTransactionAttribute rules
                                && rules.getRollbackRules().stream()
                                        .anyMatch(each -> each instanceof NoRollbackRuleAttribute
                                                && each.getDepth(failure) >= 0)));
    }

    private boolean isLate() {
        return method.annotation(Timeout.class) != null && Deadline.remainingNanos(Environment.current()) == 0;
    }

    private void rollBack() {
        TransactionStatus status;
        try {
            status = TransactionAspectSupport.currentTransactionStatus();
        } catch (NoTransactionException none) {
            return; // A pointcut of the application matches methods without a transaction attribute.
        }
        if (status.isNewTransaction() || status.hasSavepoint()) {
            status.setRollbackOnly();
        } else if (status.hasTransaction()) {
            failedInCallers.run();
        }
    }
}
