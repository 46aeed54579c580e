package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.internal.arjuna.objectstore.VolatileStore;
import com.arjuna.ats.internal.arjuna.utils.UuidProcessId;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.narayana.NarayanaTransactionIntegration;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;

/** An object and two databases in the transactions of Spring's manager for Narayana. */
@Tag("integration")
class JtaTest {
    private static final TransactionManager NARAYANA = narayana();

    private static TransactionManager narayana() {
        arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
        arjPropertyManager.getCoreEnvironmentBean().setProcessImplementationClassName(UuidProcessId.class.getName());
        arjPropertyManager.getObjectStoreEnvironmentBean().setObjectStoreType(VolatileStore.class.getName());
        for (String each : List.of("communicationStore", "stateStore")) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, each)
                    .setObjectStoreType(VolatileStore.class.getName());
        }
        return com.arjuna.ats.jta.TransactionManager.transactionManager();
    }

    private static DataSource pool(TransactionManager manager) throws SQLException {
        DataSource pool = AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(each -> each.maxSize(1)
                        .transactionIntegration(new NarayanaTransactionIntegration(
                                manager, new TransactionSynchronizationRegistryImple()))
                        .connectionFactoryConfiguration(factory -> factory.connectionProviderClass(JdbcDataSource.class)
                                .jdbcUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"))));
        new JdbcTemplate(pool).execute("create table booking (n int)");
        return pool;
    }

    @Checkpointed
    static class Till {
        private int total;

        @Atomic
        void add(int amount) {
            total += amount;
        }

        int total() {
            return total;
        }
    }

    static class Sales {
        @Transactional
        void sell(Till till, List<JdbcTemplate> databases, boolean fails) {
            till.add(1);
            databases.forEach(Rows::insert);
            if (fails) {
                throw new IllegalStateException("declined");
            }
        }
    }

    @EnableTransactionManagement(proxyTargetClass = true)
    @Import({ReknitAutoConfiguration.class, Sales.class})
    static class Application {
        @Bean
        JtaTransactionManager transactionManager() {
            return new JtaTransactionManager(NARAYANA);
        }

        @Bean
        @Qualifier("payments")
        DataSource payments() throws SQLException {
            return pool(NARAYANA);
        }

        @Bean
        Till till() {
            return new Till();
        }
    }

    static class PoolFirst {
        @Bean
        @Primary
        DataSource orders() throws SQLException {
            return pool(NARAYANA);
        }
    }

    static class ManagerFirst {
        @Bean
        @Primary
        DataSource orders(JtaTransactionManager manager) throws SQLException {
            return pool(manager.getTransactionManager());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {PoolFirst.class, ManagerFirst.class})
    void transactionalMethod_commitsOrRollsBackTheObjectWithBothDatabases(Class<?> primary, @TempDir Path folder) {
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class, primary)
                .withPropertyValues("reknit.stores.default.folder=" + folder)
                .run(context -> {
                    List<JdbcTemplate> databases = List.of(
                            new JdbcTemplate(context.getBean("orders", DataSource.class)),
                            new JdbcTemplate(context.getBean("payments", DataSource.class)));
                    Sales sales = context.getBean(Sales.class);
                    Till till = context.getBean(Till.class);

                    sales.sell(till, databases, false);
                    assertThatThrownBy(() -> sales.sell(till, databases, true)).hasMessage("declined");

                    assertThat(till.total()).isOne();
                    assertThat(databases.stream().map(Rows::take)).containsExactly(1, 1);
                });
    }
}
