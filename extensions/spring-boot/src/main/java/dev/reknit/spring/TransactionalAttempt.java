package dev.reknit.spring;

import dev.reknit.Hedge;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.Stages;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Runs directly inside the transaction of an attempt, and rolls it back if the attempt does not count. Spring alone
 * would commit after a checked exception although a retry follows, and after the caller has received a timeout.
 *
 * @param transactions Spring's interceptor
 * @param warned whether a failure in the caller's transaction has been reported for this method
 * @param failedOutsideDatabase is notified of a failure that neither the database nor the deadline has caused
 */
record TransactionalAttempt(
        GuardedMethod method, Object transactions, AtomicBoolean warned, Runnable failedOutsideDatabase)
        implements MethodInterceptor {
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
        if (isLate()) {
            rollBack();
            throw new TransactionTimedOutException(method.site() + " returned after its deadline");
        }
        if (method.asynchronous() && result instanceof Future<?> future && future.isDone()) {
            try {
                Stages.await(future);
            } catch (Throwable failure) {
                failed(call, failure);
            }
        }
        return result;
    }

    private void failed(MethodInvocation call, Throwable failure) {
        boolean repeated = method.annotation(Retry.class) != null
                || method.annotation(Redundant.class) != null
                || method.annotation(Hedge.class) != null;
        if (isLate() || (repeated && !isToCommit(call, failure))) {
            rollBack();
        }
    }

    private boolean isToCommit(MethodInvocation call, Throwable failure) {
        TransactionAttributeSource source = ((TransactionInterceptor) transactions).getTransactionAttributeSource();
        return source != null
                && source.getTransactionAttribute(call.getMethod(), AdviceChain.targetClass(call))
                        instanceof RuleBasedTransactionAttribute rules
                && rules.getRollbackRules().stream()
                        .anyMatch(each -> each instanceof NoRollbackRuleAttribute && each.getDepth(failure) >= 0);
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
        } else if (status.hasTransaction() && !warned.getAndSet(true)) {
            Environment.system().publish(SpringCode.SPRING_CALLER_TRANSACTION_FAILED.with(method.site()));
        }
    }
}
