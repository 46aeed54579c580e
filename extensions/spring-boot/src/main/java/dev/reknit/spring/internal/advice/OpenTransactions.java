package dev.reknit.spring.internal.advice;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Reports whether this thread is in a transaction that can still commit or roll back. Spring itself reports a
 * transaction as active until its callbacks, such as a {@code @TransactionalEventListener}, have returned. Thread-safe.
 */
final class OpenTransactions implements BooleanSupplier, TransactionExecutionListener {
    /** The transactions of this thread, innermost first, until their callbacks have returned. */
    private static final ThreadLocal<@Nullable Deque<Completion>> BEGUN = new ThreadLocal<>();

    private static final class Completion implements TransactionSynchronization {
        final TransactionExecution transaction;
        boolean reached;

        Completion(TransactionExecution transaction) {
            this.transaction = transaction;
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            reached = true;
        }

        @Override
        public void afterCompletion(int status) {
            reached = true;
        }
    }

    /**
     * Returns whether this thread is in an open transaction. Synchronization is checked too, because a transaction
     * manager that is not a bean does not notify this listener, but ends its synchronization before event listeners
     * run.
     */
    @Override
    public boolean getAsBoolean() {
        Deque<Completion> begun = BEGUN.get();
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive()
                && (begun == null || !begun.getFirst().reached);
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure == null
                && transaction.isNewTransaction()
                && TransactionSynchronizationManager.isSynchronizationActive()) {
            Deque<Completion> begun = BEGUN.get();
            if (begun == null) {
                begun = new ArrayDeque<>(2);
                BEGUN.set(begun);
            }
            begun.push(new Completion(transaction));
            TransactionSynchronizationManager.registerSynchronization(begun.getFirst());
        }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
        forget(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
        forget(transaction);
    }

    private static void forget(TransactionExecution transaction) {
        Deque<Completion> begun = BEGUN.get();
        if (begun != null && begun.removeIf(each -> each.transaction == transaction) && begun.isEmpty()) {
            BEGUN.remove();
        }
    }
}
