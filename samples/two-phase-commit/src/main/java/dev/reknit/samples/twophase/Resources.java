package dev.reknit.samples.twophase;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.common.recoveryPropertyManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.arjuna.utils.UuidProcessId;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.JakartaTransactions;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalConnectionPoolConfiguration.ConnectionValidator;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.transaction.TransactionAware;
import io.agroal.narayana.NarayanaTransactionIntegration;
import jakarta.jms.XAConnectionFactory;
import jakarta.jms.XAJMSContext;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.jspecify.annotations.Nullable;

/** Sets up Narayana, two pools and a broker's client, and runs Narayana's recovery. Only three lines concern Reknit. */
final class Resources {
    static final String QUEUE = "shipments";

    private static final int MAX_SCANS = 10;

    private final String ordersUrl;
    private final String paymentsUrl;
    private final Steps steps;
    private final TransactionManager narayana;
    private final XAConnectionFactory broker;
    private final AtomicDataSource orders;
    private final AtomicDataSource payments;
    private final JakartaTransactions transactions;

    /** @param log the folder for Narayana's decisions */
    Resources(Path log, String ordersUrl, String paymentsUrl, String brokerUrl, Steps steps) throws SQLException {
        this.ordersUrl = ordersUrl;
        this.paymentsUrl = paymentsUrl;
        this.steps = steps;
        narayana = startNarayana(log);
        broker = new ActiveMQXAConnectionFactory(brokerUrl);

        orders = AtomicDataSource.of(pool("orders", ordersUrl));
        payments = AtomicDataSource.of(pool("payments", paymentsUrl));
        transactions = JakartaTransactions.of(narayana, orders);
    }

    private static TransactionManager startNarayana(Path log) {
        arjPropertyManager.getObjectStoreEnvironmentBean().setObjectStoreDir(log.toString());
        for (String store : List.of("communicationStore", "stateStore")) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
                    .setObjectStoreDir(log.toString());
        }
        // With a single process, Narayana needs no sockets.
        arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
        arjPropertyManager.getCoreEnvironmentBean().setProcessImplementationClassName(UuidProcessId.class.getName());
        // In this sample, recovery never runs concurrently with a transaction, so it need not wait for transactions to
        // end.
        recoveryPropertyManager.getRecoveryEnvironmentBean().setRecoveryBackoffPeriod(1);
        jtaPropertyManager.getJTAEnvironmentBean().setOrphanSafetyInterval(0);
        return com.arjuna.ats.jta.TransactionManager.transactionManager();
    }

    private DataSource pool(String name, String url) throws SQLException {
        var integration =
                new NarayanaTransactionIntegration(narayana, new TransactionSynchronizationRegistryImple(), name) {
                    @Override
                    public void associate(TransactionAware connection, XAResource resource) throws SQLException {
                        super.associate(connection, new Branch(name, resource, steps));
                    }
                };
        return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pool -> pool.maxSize(4)
                        .validateOnBorrow(true)
                        .connectionValidator(ConnectionValidator.defaultValidator())
                        .transactionIntegration(integration)
                        .connectionFactoryConfiguration(factory ->
                                factory.connectionProviderClassName(driver(url)).jdbcUrl(url))));
    }

    private static String driver(String url) {
        return url.startsWith("jdbc:h2:") ? "org.h2.jdbcx.JdbcDataSource" : "org.postgresql.xa.PGXADataSource";
    }

    TransactionManager transactions() {
        return transactions;
    }

    DataSource orders() {
        return orders;
    }

    DataSource payments() {
        return payments;
    }

    XAConnectionFactory broker() {
        return broker;
    }

    /** Adds a session of the broker to this thread's transaction. */
    void enlist(XAJMSContext session) throws RollbackException, SystemException {
        if (!narayana.getTransaction().enlistResource(new Branch("broker", session.getXAResource(), steps))) {
            throw new SystemException("The broker cannot join the transaction");
        }
    }

    /**
     * Lets Narayana commit or roll back the branches that a crash has left prepared. Call this method before
     * constructing the first durable object; otherwise the object would wait for the branch that holds its commit
     * decision.
     *
     * @return the number of branches that are still prepared
     */
    int recover() throws ReflectiveOperationException, SQLException, XAException {
        XAConnection first = connect(ordersUrl);
        XAConnection second = connect(paymentsUrl);
        try (XAJMSContext third = broker.createXAContext()) {
            return recover(List.of(
                    new Branch("orders", first.getXAResource(), Steps.NONE),
                    new Branch("payments", second.getXAResource(), Steps.NONE),
                    new Branch("broker", third.getXAResource(), Steps.NONE)));
        } finally {
            first.close();
            second.close();
        }
    }

    private static XAConnection connect(String url) throws ReflectiveOperationException, SQLException {
        Object source = Class.forName(driver(url)).getConstructor().newInstance();
        source.getClass().getMethod("setUrl", String.class).invoke(source, url);
        return ((XADataSource) source).getXAConnection();
    }

    private static int recover(List<XAResource> resources) throws XAException {
        RecoveryManager recovery = RecoveryManager.manager(RecoveryManager.DIRECT_MANAGEMENT);
        XARecoveryModule module = XARecoveryModule.getRegisteredXARecoveryModule();
        XAResourceRecoveryHelper helper = new Scanned(resources);
        module.addXAResourceRecoveryHelper(helper);
        try {
            for (int scan = 0; scan < MAX_SCANS && prepared(resources) > 0; scan++) {
                recovery.scan();
            }
            return prepared(resources);
        } finally {
            module.removeXAResourceRecoveryHelper(helper);
        }
    }

    private static int prepared(List<XAResource> resources) throws XAException {
        int branches = 0;
        for (XAResource each : resources) {
            branches += each.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN).length;
        }
        return branches;
    }

    /** The resources that Narayana asks for their prepared branches. */
    private record Scanned(List<XAResource> resources) implements XAResourceRecoveryHelper {
        @Override
        public boolean initialise(@Nullable String parameter) {
            return true;
        }

        @Override
        public XAResource[] getXAResources() {
            return resources.toArray(XAResource[]::new);
        }
    }
}
