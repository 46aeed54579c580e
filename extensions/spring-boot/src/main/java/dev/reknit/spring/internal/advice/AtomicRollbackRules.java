package dev.reknit.spring.internal.advice;

import dev.reknit.Atomic;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.DelegatingTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Makes a checked exception roll back the transaction that Spring has begun for an {@link Atomic} method. Spring alone
 * would commit the rows of the failed call, and its objects with them. Needs {@code spring-tx}.
 */
public final class AtomicRollbackRules implements BeanFactoryInitializer<ListableBeanFactory> {
    @Override
    public void initialize(ListableBeanFactory beans) {
        for (TransactionInterceptor each :
                beans.getBeansOfType(TransactionInterceptor.class, false, false).values()) {
            TransactionAttributeSource declared = declaredIn(each);
            if (declared != null) {
                each.setTransactionAttributeSource(new Source(declared));
            }
        }
    }

    /** Returns the attributes as the application has declared them. */
    static @Nullable TransactionAttributeSource declaredIn(TransactionInterceptor transactions) {
        TransactionAttributeSource source = transactions.getTransactionAttributeSource();
        return source instanceof Source own ? own.declared : source;
    }

    private static final class Source implements TransactionAttributeSource {
        private final TransactionAttributeSource declared;
        private final Map<MethodClassKey, Boolean> areAtomic = new ConcurrentHashMap<>();

        Source(TransactionAttributeSource declared) {
            this.declared = declared;
        }

        @Override
        public boolean isCandidateClass(Class<?> type) {
            return declared.isCandidateClass(type);
        }

        @Override
        public @Nullable TransactionAttribute getTransactionAttribute(Method method, @Nullable Class<?> type) {
            TransactionAttribute attribute = declared.getTransactionAttribute(method, type);
            boolean isAtomic = attribute != null
                    && areAtomic.computeIfAbsent(
                            new MethodClassKey(method, type),
                            _ -> AopUtils.getMostSpecificMethod(method, type).isAnnotationPresent(Atomic.class));
            return attribute != null && isAtomic ? new OfAtomicMethod(attribute) : attribute;
        }
    }

    @SuppressWarnings("serial") // An instance lasts for one call.
    private static final class OfAtomicMethod extends DelegatingTransactionAttribute {
        private final TransactionAttribute declared;

        OfAtomicMethod(TransactionAttribute declared) {
            super(declared);
            this.declared = declared;
        }

        /** A transaction that the caller has begun follows the caller's rules. */
        @Override
        public boolean rollbackOn(Throwable failure) {
            try {
                TransactionStatus status = TransactionAspectSupport.currentTransactionStatus();
                return TransactionalAttempt.rollsBack(
                        declared, /* repeated= */ status.isNewTransaction() || status.hasSavepoint(), failure);
            } catch (NoTransactionException returned) { // Spring examines a result, such as a failed future.
                return declared.rollbackOn(failure);
            }
        }
    }
}
