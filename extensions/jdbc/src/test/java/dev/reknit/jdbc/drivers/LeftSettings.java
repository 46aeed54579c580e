package dev.reknit.jdbc.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connector/J picks another session at each commit if it balances the load. No session keeps Reknit's idle limit. */
abstract class LeftSettings {
    private static final int POOL_SIZE = 3;
    private static final String IS_LIMITED = "select @@session.wait_timeout <> @@global.wait_timeout";

    abstract Server server();

    @ParameterizedTest
    @ValueSource(strings = {"on", "off"})
    void afterCallsThatCommitOrFail_eachSessionHasItsIdleTimeout(String shared) throws SQLException {
        String url = server().newUrl().get() + server().options();
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(Server.withTwoHosts(url).replace("jdbc:mysql:", "jdbc:mysql:loadbalance:"));
            pool.setMaximumPoolSize(POOL_SIZE);
            Program.createLedger(pool);
            Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
            DataSources.of(environment).register(DataSources.DEFAULT, pool);
            environment.configuration().set("reknit.store.default.type", "jdbc");
            environment.configuration().set("reknit.store.default.shared", shared);
            try (Environment.Binding binding = environment.bind();
                    Stores stores = Stores.of(environment)) {
                pay(AtomicDataSource.of(pool));
            }

            assertThat(Program.sum(pool)).isEqualTo(10);
            assertThat(limitedSessions(pool)).isZero();
        }
    }

    private static void pay(DataSource database) {
        Wallet.Rich wallet = (Wallet.Rich) Checkpoints.get(WovenClasses.load("EffectWallet"), "ann");
        for (int i = 0; i < 10; i++) {
            wallet.add(1);
            wallet.atomically(() -> {
                Program.run(database, "insert into ledger values (1)");
                wallet.add(1);
            });
            assertThatThrownBy(() -> wallet.atomically(() -> {
                        throw new IllegalStateException("declined");
                    }))
                    .hasMessage("declined");
        }
    }

    private static long limitedSessions(DataSource pool) throws SQLException {
        List<Connection> all = new ArrayList<>();
        long limited = 0;
        for (int i = 0; i < POOL_SIZE; i++) {
            Connection connection = pool.getConnection();
            all.add(connection);
            connection.setAutoCommit(false);
            for (int turn = 0; turn < 20; turn++) {
                limited += Sql.number(connection, IS_LIMITED);
                connection.commit();
            }
        }
        for (Connection each : all) {
            each.close();
        }
        return limited;
    }
}
