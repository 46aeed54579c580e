package dev.reknit.jdbc.transaction;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.internal.arjuna.objectstore.VolatileStore;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalDataSourceConfiguration.DataSourceImplementation;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.narayana.NarayanaTransactionIntegration;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.postgresql.xa.PGXADataSource;

/** A real transaction manager, without files and ports, and Agroal to enlist connections with it. */
public final class Narayana {
    public static final TransactionManager MANAGER = manager();

    private static final Map<String, DataSource> BY_URL = new ConcurrentHashMap<>();

    private Narayana() {}

    private static TransactionManager manager() {
        arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
        arjPropertyManager.getObjectStoreEnvironmentBean().setObjectStoreType(VolatileStore.class.getName());
        for (String each : List.of("communicationStore", "stateStore")) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, each)
                    .setObjectStoreType(VolatileStore.class.getName());
        }
        return com.arjuna.ats.jta.TransactionManager.transactionManager();
    }

    /** Agroal connects by a driver. */
    public static final class Driver extends org.h2.Driver {
        @Override
        public Connection connect(String url, Properties properties) throws SQLException {
            return BY_URL.get(url).getConnection();
        }
    }

    public static DataSource enlisting(DataSource database) {
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        BY_URL.put(url, database);
        try {
            return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                    .dataSourceImplementation(DataSourceImplementation.AGROAL_POOLLESS)
                    .connectionPoolConfiguration(pool -> pool.maxSize(1_000)
                            .establishmentRetryAttempts(0)
                            .transactionIntegration(new NarayanaTransactionIntegration(
                                    MANAGER, new TransactionSynchronizationRegistryImple()))
                            .connectionFactoryConfiguration(factory -> factory.connectionProviderClass(Driver.class)
                                    .jdbcUrl(url))));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a pool of XA connections to H2 or PostgreSQL. */
    public static AgroalDataSource xa(String url, int size) {
        Class<?> driver = url.startsWith("jdbc:h2:") ? JdbcDataSource.class : PGXADataSource.class;
        try {
            return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                    .connectionPoolConfiguration(pool -> pool.maxSize(size)
                            .acquisitionTimeout(Duration.ofSeconds(30))
                            .transactionIntegration(new NarayanaTransactionIntegration(
                                    MANAGER, new TransactionSynchronizationRegistryImple()))
                            .connectionFactoryConfiguration(factory ->
                                    factory.connectionProviderClass(driver).jdbcUrl(url))));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
