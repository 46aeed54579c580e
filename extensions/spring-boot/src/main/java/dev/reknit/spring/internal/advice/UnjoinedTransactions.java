package dev.reknit.spring.internal.advice;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.HeldLocks;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Rejects the calls that would outlast a rollback, in an application that has transactions but no data source that
 * {@code AtomicWrapping} wraps, or that has reactive transactions. Needs {@code reknit-durable} and {@code spring-tx}.
 */
public final class UnjoinedTransactions
        implements Deciders.Source, BeanFactoryInitializer<ListableBeanFactory>, DisposableBean {
    private final OpenTransactions inTransaction = new OpenTransactions();
    private final boolean canWrap;
    private @Nullable Deciders deciders;

    /** Whether the transactions of a thread have no wrapped data source. */
    private volatile boolean isUnjoined;

    /** @param canWrap whether the application has {@code reknit-jdbc} */
    public UnjoinedTransactions(boolean canWrap) {
        this.canWrap = canWrap;
    }

    @Override
    public void initialize(ListableBeanFactory beans) {
        isUnjoined = has(beans, TransactionManager.class) && !(canWrap && has(beans, DataSource.class));
        boolean isReactive = has(beans, ReactiveTransactionManager.class);
        if (isUnjoined || isReactive) {
            deciders = Deciders.of(Environment.current());
            deciders.add(this);
        }
        if (isReactive && deciders != null) { // Such a transaction is in a subscriber's context, which no call sees.
            deciders.refuseJoining("the transactions of a ReactiveTransactionManager");
        }
    }

    private static boolean has(ListableBeanFactory beans, Class<?> type) {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false).length > 0;
    }

    @Override
    public void rejectForeignTransaction(Site method) {
        if (isUnjoined
                && inTransaction.getAsBoolean()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw new RefusedCallException(method + " cannot join the surrounding Spring transaction, so a rollback"
                    + " would keep its changes. "
                    + (canWrap
                            ? "Only that of a DataSource bean can be joined; call the method with the propagation"
                                    + " NOT_SUPPORTED"
                            : "Add the dependency dev.reknit:reknit-jdbc")
                    + HeldLocks.JOIN_ADVICE);
        }
    }

    @Override
    public @Nullable OuterTransaction current() {
        return null;
    }

    @Override
    public @Nullable Decider find(String name) {
        return null;
    }

    @Override
    public void destroy() {
        if (deciders != null) {
            deciders.remove(this);
            deciders.refuseJoining(null);
        }
    }
}
