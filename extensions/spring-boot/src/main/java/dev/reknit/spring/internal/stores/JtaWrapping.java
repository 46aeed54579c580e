package dev.reknit.spring.internal.stores;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.JakartaTransactions;
import jakarta.transaction.TransactionManager;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.jta.JtaTransactionManager;

/**
 * Makes a {@link JtaTransactionManager} begin and end its transactions through {@link JakartaTransactions}. The manager
 * and the data source may be created in either order, so they are connected once both are ready. Needs
 * {@code spring-tx} and Jakarta Transactions.
 */
final class JtaWrapping {
    private @Nullable JtaTransactionManager manager;
    private @Nullable AtomicDataSource database;

    static boolean hasManager(ListableBeanFactory beans) {
        return beans.getBeanNamesForType(JtaTransactionManager.class, false, false).length > 0;
    }

    /** Creates the managers, so that they exist and can recover before the first durable bean. */
    static void createManagers(ListableBeanFactory beans) {
        for (String name : beans.getBeanNamesForType(JtaTransactionManager.class, false, false)) {
            beans.getBean(name);
        }
    }

    /** Sets the data source that stores the decisions. */
    synchronized void use(AtomicDataSource primary) {
        database = primary;
        connect();
    }

    synchronized void initialized(Object bean, String name) {
        if (!(bean instanceof JtaTransactionManager jta)) {
            return;
        }
        // Only the first manager is used, unless it has only a UserTransaction. A call in a transaction of any other
        // manager is rejected.
        if (manager == null && jta.getTransactionManager() != null) {
            manager = jta;
            connect();
        }
    }

    private void connect() {
        TransactionManager own = manager == null ? null : manager.getTransactionManager();
        if (manager != null && database != null && own != null && !(own instanceof JakartaTransactions)) {
            JakartaTransactions transactions = JakartaTransactions.of(own, database);
            manager.setTransactionManager(transactions);
            manager.setUserTransaction(transactions);
        }
    }
}
