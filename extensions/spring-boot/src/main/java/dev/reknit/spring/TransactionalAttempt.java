package dev.reknit.spring;

import dev.reknit.Hedge;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.Invoker;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Runs the code of a method within its transaction, and keeps that from committing where the attempt does not count. Spring
 * alone would commit after a checked exception, though a retry follows, and after the caller was told that the time is up.
 */
final class TransactionalAttempt implements Invoker {

    private final GuardedMethod method;
    private final boolean timed;
    private final boolean repeated;
    private final List<RollbackRuleAttribute> committing;
    private final AtomicBoolean warned = new AtomicBoolean();

    private TransactionalAttempt(GuardedMethod method, List<RollbackRuleAttribute> rules) {
        this.method = method;
        timed = method.annotation(Timeout.class) != null;
        repeated = method.annotation(Retry.class) != null
                || method.annotation(Redundant.class) != null
                || method.annotation(Hedge.class) != null;
        committing =
                rules.stream().filter(NoRollbackRuleAttribute.class::isInstance).toList();
    }

    /** For a woven method. The transaction of a publisher is not that of a thread; a timeout rolls it back by cancelling. */
    static Invoker of(Method woven, Class<?> target, Advice transactions) {
        GuardedMethod method = GuardedInvocation.find(woven.getDeclaringClass(), woven);
        TransactionAttributeSource source = ((TransactionInterceptor) transactions).getTransactionAttributeSource();
        return method.deferred() == null
                        && source != null
                        && source.getTransactionAttribute(woven, target) instanceof RuleBasedTransactionAttribute rules
                ? new TransactionalAttempt(method, rules.getRollbackRules())
                : method.body();
    }

    @Override
    public @Nullable Object invoke(@Nullable Object self, @Nullable Object[] arguments) throws Throwable {
        Object result;
        try {
            result = method.body().invoke(self, arguments);
        } catch (Throwable failure) {
            if (isLate() || (repeated && committing.stream().allMatch(each -> each.getDepth(failure) < 0))) {
                rollBack();
            }
            throw failure;
        }
        if (isLate()) {
            rollBack();
            throw new TransactionTimedOutException(method.site() + " returned after its deadline");
        }
        return result;
    }

    private boolean isLate() {
        return timed && Deadline.remainingNanos(Environment.current()) == 0;
    }

    private void rollBack() {
        TransactionStatus status = TransactionAspectSupport.currentTransactionStatus();
        if (status.isNewTransaction() || status.hasSavepoint()) {
            status.setRollbackOnly();
        } else if (status.hasTransaction() && !warned.getAndSet(true)) {
            Environment.system().publish(SpringCode.SPRING_CALLER_TRANSACTION_FAILED.with(method.site()));
        }
    }
}
