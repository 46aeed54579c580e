package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Locked;
import jakarta.annotation.PreDestroy;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Stores, locks and atomic methods on the application's pool. */
class DataSourceTest {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withUserConfiguration(Application.class)
            .withPropertyValues("reknit.locks.type=folder")
            .withBean(
                    "pool",
                    DataSource.class,
                    () -> {
                        HikariDataSource pool = new HikariDataSource();
                        pool.setJdbcUrl(url);
                        return pool;
                    },
                    definition -> definition.setDestroyMethodName("close"));

    @Checkpointed
    static class Till {
        private int total;

        @Atomic
        int add(int amount) {
            return total += amount;
        }

        @PreDestroy
        void close() {
            total += 100;
        }
    }

    @Import({ReknitAutoConfiguration.class, DatabaseInitializationDependencyConfigurer.class})
    static class Application {
        @Bean
        Till till() {
            return new Till();
        }

        /** Rejects a foreign schema, as Flyway does. */
        @Bean
        DataSourceScriptDatabaseInitializer migration(DataSource pool) {
            return new DataSourceScriptDatabaseInitializer(pool, new DatabaseInitializationSettings()) {
                @Override
                public boolean initializeDatabase() {
                    if (!tables(pool).contains("BOOKING")) {
                        assertThat(tables(pool)).isEmpty();
                        new JdbcTemplate(pool).execute("create table booking (n int)");
                    }
                    return true;
                }
            };
        }

        @Locked("job")
        void job() {}
    }

    private static List<String> tables(DataSource pool) {
        return new JdbcTemplate(pool)
                .queryForList(
                        "select table_name from information_schema.tables where table_schema = 'PUBLIC'", String.class);
    }

    @Test
    void store_opensAfterMigrations_andSavesBeforeThePoolCloses() {
        // The second start finds the 1 of the first, and the 100 that the till has added on shutdown.
        for (int expected : List.of(1, 102)) {
            application
                    .withPropertyValues("reknit.stores.default.type=jdbc")
                    .run(context ->
                            assertThat(context.getBean(Till.class).add(1)).isEqualTo(expected));
        }
    }

    @Test
    void locks_useTheNamedBean(@TempDir Path folder) {
        application
                .withPropertyValues(
                        "reknit.stores.default.folder=" + folder,
                        "reknit.locks.type=jdbc",
                        "reknit.locks.data-source=pool")
                .run(context -> {
                    context.getBean(Application.class).job();
                    assertThat(tables(context.getBean(DataSource.class))).anyMatch(each -> each.startsWith("REKNIT"));
                });
    }

    @Test
    void atomic_rollsBackRowsAndObjectsTogether(@TempDir Path folder) {
        application
                .withPropertyValues("reknit.stores.default.folder=" + folder, "reknit.jdbc.commit-timeout=1m")
                .run(context -> {
                    DataSource database = context.getBean(DataSource.class);
                    Till till = context.getBean(Till.class);
                    for (boolean rollBack : List.of(true, false)) {
                        new TransactionTemplate(new DataSourceTransactionManager(database))
                                .executeWithoutResult(status -> {
                                    Rows.insert(new JdbcTemplate(database));
                                    till.add(1);
                                    if (rollBack) {
                                        status.setRollbackOnly();
                                    }
                                });
                    }
                    assertThat(Rows.take(new JdbcTemplate(database))).isOne();
                    assertThat(till.add(0)).isOne();
                });
    }
}
