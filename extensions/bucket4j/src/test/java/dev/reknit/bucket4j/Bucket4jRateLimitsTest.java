package dev.reknit.bucket4j;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.BreakerScope;
import dev.reknit.OnOutage;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.RateLimitType;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.samples.postgres.FaultProxy;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.testkit.RecordedEvents;
import io.github.bucket4j.postgresql.Bucket4jPostgreSQL;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Several instances, each with its own environment and pool, share limits in one PostgreSQL. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(60)
class Bucket4jRateLimitsTest {
    /** Installs the limits with a timeout so long that a slow machine does not look like an outage. */
    private static final Function<DataSource, Bucket4jRateLimits> PATIENT =
            pool -> Bucket4jRateLimits.installPostgres(pool, Duration.ofSeconds(30));

    private static PostgresServer server;

    private final String url = server.newSchemaUrl();

    @BeforeAll
    static void start() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static final class Instance implements AutoCloseable {
        final Environment environment = new Environment(
                Environment.system().clock(), Environment.system().scheduler(), null);
        final RecordedEvents events = new RecordedEvents();
        final HikariDataSource pool = new HikariDataSource();
        final Bucket4jRateLimits limits;

        Instance(String url, Function<DataSource, Bucket4jRateLimits> install) throws Exception {
            pool.setJdbcUrl(url);
            pool.setMaximumPoolSize(3);
            pool.setValidationTimeout(250);
            pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
            environment.add(events);
            limits = environment.call(() -> install.apply(pool));
        }

        boolean admits(Guard guard, String key) throws Exception {
            try {
                return environment.call(() -> guard.call(key, () -> true));
            } catch (RateLimitException rejected) {
                return false;
            }
        }

        CompletableFuture<Boolean> start(Guard guard, String key) throws Exception {
            return environment
                    .call(() -> guard.stage(key, () -> CompletableFuture.completedFuture(true)))
                    .toCompletableFuture();
        }

        @Override
        public void close() {
            limits.close();
            pool.close();
        }
    }

    private static PolicySettings<RateLimit> perDay(int permits) {
        return policy(RateLimit.class)
                .with(RateLimit::value, permits)
                .with(RateLimit::windowUnit, ChronoUnit.DAYS)
                .with(RateLimit::name, "api")
                .with(RateLimit::scope, BreakerScope.KEY)
                .with(RateLimit::shared, true);
    }

    @ParameterizedTest
    @EnumSource(names = {"FIXED", "SMOOTH"})
    void concurrentInstances_admitExactlyTheLimit(RateLimitType type) throws Exception {
        Guard guard = Guard.of("exact", perDay(25).with(RateLimit::type, type));
        try (Instance a = new Instance(url, PATIENT);
                Instance b = new Instance(url, PATIENT)) {
            List<CompletableFuture<Boolean>> calls = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                calls.add((i % 2 == 0 ? a : b).start(guard, "secret").exceptionally(rejected -> false));
            }
            assertThat(calls.stream().filter(CompletableFuture::join).count())
                    .as("%s", a.events.withCode(RuntimeCode.RATE_LIMIT_STORE_DOWN))
                    .isEqualTo(25);
            assertThatThrownBy(a.start(guard, "secret")::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            RateLimitException.class,
                            each -> assertThat(each.retryAfter())
                                    .isBetween(Duration.ofMinutes(50), Duration.ofDays(1)));
            assertThat(b.admits(guard, "other")).isTrue();
            assertThat(query("select string_agg(id, ' ') from reknit_rate_limit"))
                    .contains("api")
                    .doesNotContain("secret");
        }
    }

    @Test
    void weightedCalls_takeAllTheirPermitsOrNone() throws Exception {
        Guard heavy = Guard.of("heavy", perDay(10).with(RateLimit::permits, 4));
        Guard light = Guard.of("light", perDay(10));
        try (Instance a = new Instance(url, PATIENT);
                Instance b = new Instance(url, PATIENT)) {
            assertThat(List.of(a.admits(heavy, "key"), b.admits(heavy, "key"), a.admits(heavy, "key")))
                    .containsExactly(true, true, false);
            assertThat(List.of(a.admits(light, "key"), b.admits(light, "key"), a.admits(light, "key")))
                    .containsExactly(true, true, false);
        }
    }

    @Test
    void waitingCalls_arePacedAcrossInstances() throws Exception {
        Guard guard = Guard.of(
                "paced",
                perDay(1)
                        .with(RateLimit::window, 100)
                        .with(RateLimit::windowUnit, ChronoUnit.MILLIS)
                        .with(RateLimit::maxWait, 5_000));
        try (Instance a = new Instance(url, PATIENT);
                Instance b = new Instance(url, PATIENT)) {
            assertThat(a.admits(guard, "warm a") && b.admits(guard, "warm b")).isTrue();
            long began = System.nanoTime();
            for (int i = 0; i < 3; i++) {
                assertThat(a.admits(guard, "") && b.start(guard, "").join()).isTrue();
            }
            assertThat(System.nanoTime() - began).isGreaterThan(495_000_000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outage_limitsLocally_andSharingResumes(boolean silent) throws Exception {
        Guard guard = Guard.of("outage", perDay(1));
        try (FaultProxy network = new FaultProxy(server.port());
                Instance a = new Instance(
                        network.url(url), pool -> Bucket4jRateLimits.installPostgres(pool, Duration.ofMillis(500)));
                Instance b = new Instance(url, PATIENT)) {
            assertThat(b.admits(guard, "used")).isTrue();
            a.admits(guard, "warm");
            network.setSilent(silent);
            network.setDown(!silent);
            assertThat(a.admits(guard, "local")).isTrue();
            assertThat(a.admits(guard, "local")).isFalse();
            assertThat(a.events.codes()).contains("RATE_LIMIT_STORE_DOWN");
            network.setSilent(false);
            network.setDown(false);
            while (!a.events.codes().contains("RATE_LIMIT_STORE_RECOVERED")) {
                a.environment.clock().sleep(50_000_000);
                a.admits(guard, "probe");
            }
            assertThat(a.admits(guard, "used")).isFalse();
        }
    }

    @Test
    void contendedBucket_rejects_andIsNoOutage() throws Exception {
        Guard guard = Guard.of("contended", perDay(1_000_000).with(RateLimit::onOutage, OnOutage.ALLOW));
        try (Instance first = new Instance(url, PATIENT);
                Instance a = new Instance(url, Bucket4jRateLimits::installPostgres);
                Connection blocker = DriverManager.getConnection(url)) {
            first.admits(guard, "hot");
            a.pool.getConnection().close();
            blocker.setAutoCommit(false);
            blocker.createStatement().execute("select id from reknit_rate_limit for update");
            CompletableFuture<Boolean> blocked = a.start(guard, "hot");
            while (!blocked.isDone()) {
                a.admits(guard, "other");
            }
            assertThatThrownBy(blocked::join).hasCauseInstanceOf(RateLimitException.class);
            assertThat(a.events.codes()).doesNotContain("RATE_LIMIT_STORE_DOWN");
        }
    }

    @Test
    void idleBuckets_areDeleted_andUsedOnesStay() throws Exception {
        Guard guard = Guard.of("idle", perDay(1));
        try (Instance a = new Instance(url, PATIENT)) {
            a.admits(guard, "used");
            query("insert into reknit_rate_limit values ('idle', null, 1) returning id");
            new PostgresBuckets(a.pool, Duration.ofSeconds(30)).removeIdleIfDue();
            assertThat(query("select string_agg(id, ' ') from reknit_rate_limit"))
                    .doesNotContain("idle");
            assertThat(query("select expires_at / 1000 > extract(epoch from now()) + 80000 from reknit_rate_limit"))
                    .isEqualTo("t");
        }
    }

    @Test
    void anotherProxyManager_isAccepted() throws Exception {
        query("create table bucket (id bigint primary key, state bytea)");
        Guard guard = Guard.of("other", perDay(1).with(RateLimit::onOutage, OnOutage.REJECT));
        try (Instance a = new Instance(
                url,
                pool -> Bucket4jRateLimits.install(
                        Bucket4jPostgreSQL.advisoryLockBasedBuilder(pool)
                                .build()
                                .withMapper(id -> (long) id.hashCode()),
                        Duration.ofSeconds(30)))) {
            assertThat(a.admits(guard, "")).isTrue();
            assertThat(a.admits(guard, "")).isFalse();
        }
    }

    private String query(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? statement.getResultSet().getString(1)
                    : "";
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FIXED", "SMOOTH"})
    void settledLimit_returnsAndOwesTheDifference_forAllInstances(RateLimitType type) throws Exception {
        Guard guard = Guard.of(
                "settled",
                perDay(100)
                        .with(RateLimit::type, type)
                        .amount(RateLimit::permitsUsed, (Object result) -> result instanceof Integer used ? used : -1));
        try (Instance a = new Instance(url, PATIENT);
                Instance b = new Instance(url, PATIENT)) {
            for (int i = 0; i < 120; i++) {
                a.environment.call(() -> guard.call("free", () -> 0));
            }
            a.environment.call(() -> guard.call("dear", () -> 250));

            assertThat(a.admits(guard, "dear")).isFalse();
            assertThatThrownBy(b.start(guard, "dear")::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            RateLimitException.class,
                            each -> assertThat(each.retryAfter()).isBetween(Duration.ofHours(36), Duration.ofDays(2)));
            assertThat(b.admits(guard, "free")).isTrue();
        }
    }
}
