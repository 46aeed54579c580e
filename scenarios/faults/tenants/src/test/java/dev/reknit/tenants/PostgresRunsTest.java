package dev.reknit.tenants;

import static dev.reknit.tenants.Request.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.BreakerScope;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.bucket4j.Bucket4jRateLimits;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a shared store. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
class PostgresRunsTest extends RunsSuite {
    @AutoClose
    private static PostgresDatabase server;

    private final String url = server.newSchemaUrl();

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    @Override
    Map<String, String> settings() {
        return Map.of("type", "jdbc", "url", url, "shared", "on");
    }

    @Override
    String place() {
        return url;
    }

    @Test
    void singleRun_getsTheNextFreePlace_onTwoInstances() {
        Environment second;
        try (var _ = newInstance()) {
            second = Environment.current();
            Workflows.serve(orders);
        }
        try {
            checkNextFreePlace("quiet", 8);
        } finally {
            Engines.stores().get("default").setPaused(true);
            orders.mayEnd.release(BACKLOG);
            try (var _ = second.bind()) {
                Reknit.shutdown();
            }
        }
    }

    @Test
    void tableOfAnEarlierRelease_isRead_andGainsTheColumn() throws Exception {
        Workflows.start(() -> orders.approval("old"));
        Reknit.shutdown();
        try (var connection = DriverManager.getConnection(url);
                var statement = connection.createStatement()) {
            statement.execute("alter table reknit_run drop column tenant");
        }
        assertThat(command("runs", url, "list")).contains("old");

        restart();
        as("acme", () -> Workflows.sendOrStart(() -> orders.approval("new"), "go", true));

        assertThat(as("acme", () -> orders.approval("new"))).isEqualTo("true acme");
    }

    @Test
    void copiesBetweenStores_keepTheTenant(@TempDir Path folder) {
        as("acme", () -> Workflows.start(() -> orders.approval("k")));
        Reknit.shutdown();
        String other = server.newSchemaUrl();

        command("copy", url, folder.resolve("copy").toString());
        command("copy", folder.resolve("copy").toString(), other, "--shared");

        assertThat(command("runs", other, "show", "approval", "k")).contains("Tenant: acme", "version 1");
    }

    @Test
    void sharedRateLimit_countsEachTenant() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            try (var _ = Bucket4jRateLimits.installPostgres(pool)) {
                assertThat(as("a", PostgresRunsTest::limited)).isTrue();
                assertThat(as("big", () -> limited() && limited())).isTrue();

                assertThatThrownBy(() -> as("a", PostgresRunsTest::limited)).isInstanceOf(RateLimitException.class);
                assertThatThrownBy(() -> as("big", PostgresRunsTest::limited)).isInstanceOf(RateLimitException.class);
            }
        }
    }

    @RateLimit(
            name = "api",
            shared = true,
            value = 1,
            window = 100,
            windowUnit = ChronoUnit.DAYS,
            scope = BreakerScope.TENANT,
            tenantValues = "big=2")
    static boolean limited() {
        return true;
    }
}
