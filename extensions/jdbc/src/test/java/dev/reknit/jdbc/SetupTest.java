package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.monitor.StoreBean;
import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.UUID;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ScriptUtils;

/** Schema, data sources, and the messages for a wrong setup. */
class SetupTest {
    private static final String SECRET = "hunter2";

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    @Test
    void locks_createOnlyTheirTable() throws SQLException {
        try (Instance instance = new Instance(url, true);
                Connection connection = DriverManager.getConnection(url)) {
            Instance.await(() -> instance.lock() > 0);
            for (Table each : Table.values()) {
                assertThat(each.exists(connection)).isEqualTo(each == Table.LEASE);
            }
        }
    }

    @Test
    void withoutCreatingTables_thePublishedSchemaIsNamedAndSuffices() throws SQLException {
        try (Instance instance = new Instance(url, true).set("jdbc.createTables", "off");
                Connection connection = DriverManager.getConnection(url)) {
            String schema = "dev/reknit/jdbc/schema-h2.sql";
            assertThatThrownBy(instance::store).hasMessageContaining(schema);
            assertThatThrownBy(() -> Instance.LOCK.run(() -> {})).hasMessageContainingAll("unusable", schema);
            ScriptUtils.executeSqlScript(connection, new ClassPathResource(schema));
            instance.append(1);
            assertThat(instance.lock()).isPositive();
        }
    }

    @Test
    void sharedStoreAndLocks_keepOneConnectionUntilTheyAreClosed() throws SQLException {
        try (Instance instance = new Instance(url, true).set("store.default.shared", "on")) {
            instance.pool.getConnection().close(); // While the pool starts, the overflow pool may serve instead.
            assertThat(Stores.of(instance.environment).shared("default", null).objects())
                    .isEmpty();
            assertThat(instance.lock()).isPositive();
            Instance.await(() -> instance.pool.getHikariPoolMXBean().getActiveConnections() <= 1);
            Stores.of(instance.environment).close();
            LeaseRegistry.of(instance.environment).close();
            Instance.await(() -> instance.pool.getHikariPoolMXBean().getActiveConnections() == 0);
        }
    }

    @Test
    void unsupportedDatabase_isRejectedByName() {
        DatabaseMetaData oracle = answering(DatabaseMetaData.class, "Oracle");
        try (Instance instance = new Instance(url, true)) {
            DataSources.of(instance.environment)
                    .register("main", answering(DataSource.class, answering(Connection.class, oracle)));
            assertThatThrownBy(instance::store).hasMessageContaining("Oracle is not supported");
            assertThatThrownBy(() -> Instance.LOCK.run(() -> {})).hasMessageContaining("Oracle is not supported");
        }
    }

    private static <T> T answering(Class<T> type, Object answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> answer));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgres://shop:hunter2@HOST/shop",
                "jdbc:postgresql://shop:hunter2@HOST/shop",
                "jdbc:postgresql://HOST/a/b?password=hunter2",
                "jdbc:postgresql://HOST/shop?password=hunter2%zz",
                "jdbc:mariadb://shop:hunter2@HOST/shop",
                "jdbc:mariadb:HOST/shop?password=hunter2",
                "jdbc:mysql://shop:hunter2@HOST/shop?sslMode=wrong",
                "jdbc:h2:relative;PASSWORD=hunter2"
            })
    @Tag("integration")
    void passwordOfAWrongUrl_appearsNowhere(String wrong) throws IOException {
        StringBuffer logged = new StringBuffer();
        Logger driver = Logger.getLogger("org.postgresql.Driver");
        driver.setFilter(
                line -> logged.append(Arrays.toString(line.getParameters())).isEmpty());
        try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Instance instance = new Instance(wrong.replace("HOST", "127.0.0.1:" + own.getLocalPort()), false)) {
            assertNoSecret(instance::store);
            assertNoSecret(() -> Instance.LOCK.run(() -> {}));
            instance.environment.configuration().remove("reknit.locks.type");
            LeaseRegistry.of(instance.environment).close();
            assertNoSecret(() -> Instance.LOCK.run(() -> {}));
            assertThat(instance.events.all() + " " + logged).doesNotContain(SECRET);
        } finally {
            driver.setFilter(null);
        }
    }

    @Test
    void passwordWithoutEffect_appearsNowhere() {
        try (Instance instance =
                new Instance(url, false).set("locks.password", SECRET).set("locks.pasword", SECRET)) {
            instance.environment.configuration().remove("reknit.locks.type");
            instance.environment.configuration().remove("reknit.locks.url");
            assertNoSecret(() -> Instance.LOCK.run(() -> {}));
            assertThat(instance.events.all().toString()).contains("pasword").doesNotContain(SECRET);
        }
    }

    /** JMX and the endpoints show these views, beans and events. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void passwordOfARunningStore_isInNoMeterViewOrBean(boolean pooled) {
        String login = url + ";USER=shop;PASSWORD=" + SECRET;
        Wire wire = new Wire(new DriverManagerDataSource(login));
        try (Instance instance = new Instance(login, pooled).set("store.default.timeout", "2s")) {
            DataSources.of(instance.environment).register("main", wire);
            Till till = WovenClasses.make(Till.class, "DurableTill");
            Instance.LOCK.run(() -> till.deposit(1));
            if (pooled) {
                wire.setDown(true);
                assertNoSecret(() -> till.deposit(1));
            }
            StringBuilder shown = new StringBuilder(instance.environment.view().toJson());
            instance.environment.metrics().meters().forEach(each -> shown.append(each.tags()));
            instance.events.all().forEach(each -> shown.append(Events.line(each)));
            Object account = new DirectFieldAccessor(till).getPropertyValue("account");
            StoreBean bean = new StoreBean(DurableObject.of(account).store());
            shown.append(bean.getWhere()).append(bean.getOutage());
            wire.setDown(false);
            assertThat(shown).contains("jdbc:h2:mem:").doesNotContain(SECRET);
        }
    }

    private static void assertNoSecret(Runnable failing) {
        StringWriter trace = new StringWriter();
        assertThatThrownBy(failing::run).actual().printStackTrace(new PrintWriter(trace));
        assertThat(trace.toString()).doesNotContain(SECRET);
    }
}
