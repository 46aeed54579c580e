package dev.reknit.jdbc.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.LockedException;
import dev.reknit.jdbc.Instance;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.samples.postgres.FaultProxy;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stores, locks and leaders on a real server behind a faulty network, with and without a pool. */
@Timeout(180)
public abstract class NetworkFaults {
    private FaultProxy network;
    private String url;

    protected abstract int port();

    protected abstract String newUrl();

    @BeforeEach
    void connect() throws IOException {
        network = new FaultProxy(port());
        url = network.url(newUrl());
    }

    @AfterEach
    void disconnect() throws IOException {
        network.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void silentConnections_areReplaced(boolean pooled) {
        try (Instance instance = new Instance(url, pooled)) {
            instance.append(1);
            network.silence();
            instance.append(2);
            assertThat(instance.recovered()).containsExactly(1, 2);
        }
    }

    @Test
    void silentServer_rejectsALockedCallAfterMaxWait() {
        try (Instance instance = new Instance(url, true)) {
            Instance.await(() -> instance.lock() > 0);
            network.setSilent(true);
            assertThatThrownBy(() -> Instance.LOCK.run(() -> {}))
                    .isInstanceOf(LockedException.class)
                    .hasMessageContainingAll("not free within 2s", "the lock store is unavailable");
            network.setDown(true);
        }
    }

    @Test
    void callersThatHoldTheWholePool_starveNeitherStoreNorLocks() throws SQLException {
        try (Instance instance = new Instance(url, true);
                Connection one = instance.pool.getConnection();
                Connection two = instance.pool.getConnection()) {
            instance.append(1);
            network.reset();
            instance.append(2);
            assertThat(instance.lock()).isPositive();
        }
    }

    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runningJob_keepsItsLockWhenConnectionsFallSilent(boolean pooled) {
        try (Instance instance = new Instance(url, pooled).set("locks.lease", "10s")) {
            Instance.await(() -> instance.lock() > 0);
            Instance.LOCK.run(() -> {
                network.silence();
                long began = System.nanoTime();
                Instance.await(() -> System.nanoTime() - began > TimeUnit.SECONDS.toNanos(11));
                assertThat(Lease.lost()).isNull();
            });
        }
    }

    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outageBeyondTimeoutAndLease_endsByItself(boolean pooled) {
        try (Instance instance = new Instance(url, pooled).set("store.default.timeout", "3s")) {
            instance.append(1);
            assertThat(instance.leads()).isTrue();
            long before = instance.lock();
            network.setSilent(true);
            assertThatThrownBy(() -> instance.append(2)).hasMessageContaining("is queued");
            assertThat(instance.lock()).isZero();
            assertThat(instance.leads()).isFalse();
            network.setSilent(false);
            Instance.await(() -> instance.store().outage() == null && instance.leads() && instance.lock() > before);
            instance.append(3);
            assertThat(instance.recovered()).containsExactly(1, 2, 3);
        }
    }

    /** The server does not learn that the client has given up, and its transaction has locked the lease. */
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    @Test
    void connectionThatFallsSilentInATransaction_doesNotBlockTheRetry() throws IOException {
        try (Instance instance = new Instance(url, false)) {
            AtomicInteger attempts = new AtomicInteger();
            ((JdbcFolder) instance.store().files()).chain().change(connection -> {
                if (attempts.incrementAndGet() == 1) {
                    network.silence();
                }
            });
            instance.append(1);
            assertThat(attempts).hasValueGreaterThan(1);
        }
    }
}
