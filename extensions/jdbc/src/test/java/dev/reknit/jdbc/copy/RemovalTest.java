package dev.reknit.jdbc.copy;

import static dev.reknit.jdbc.Instance.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wallet;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.samples.postgres.PostgresServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** {@code Checkpoints.remove} within a transaction has the same results in a folder and on a shared store. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class RemovalTest {
    private static PostgresServer server;

    private final String url = server.newSchemaUrl();
    private final JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));

    @TempDir
    Path folder;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    private Service start(boolean shared) {
        return new Service(shared ? url + "#shared" : folder);
    }

    private static boolean remove(String key) {
        return Checkpoints.remove(Service.WALLET, key);
    }

    private long count(String table) {
        return sql.queryForObject("select count(*) from " + table, Long.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removal_commitsAndRollsBackWithTheOtherChanges(boolean shared) {
        try (Service service = start(shared)) {
            Wallet.Rich order = service.wallet("order");
            Wallet cart = service.wallet("cart");
            cart.add(5);
            assertThatThrownBy(() -> order.atomically(() -> {
                        order.add(1);
                        remove("cart");
                        throw new IllegalStateException("declined");
                    }))
                    .hasMessage("declined");
            assertThat(cart.add(2)).isEqualTo(7);

            order.atomically(() -> {
                order.add(7);
                assertThat(remove("cart")).isTrue();
                assertThat(remove("cart")).isFalse();
                assertThat(remove("nobody")).isFalse();
                assertThat(Checkpoints.find(Service.WALLET, "cart")).isEmpty();
                assertThatThrownBy(() -> service.wallet("cart")).hasMessageContaining("was removed");
            });
            assertThat(Checkpoints.keys(Service.WALLET)).containsExactly("order");
            assertThatThrownBy(() -> cart.add(1)).isInstanceOf(IllegalStateException.class);
            assertThat(service.wallet("cart").add(3)).isEqualTo(3);

            service.wallet("alone").add(1);
            order.atomically(() -> remove("alone"));
            order.atomically(() -> {
                service.wallet("brief").add(1);
                remove("brief");
            });
        }
        try (Service service = start(shared)) {
            assertThat(Checkpoints.keys(Service.WALLET)).containsExactly("cart", "order");
            assertThat(service.wallet("cart").amounts()).containsExactly(3L);
            assertThat(service.wallet("order").amounts()).containsExactly(7L);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removal_followsTheTransactionAndTheSavepointsOfTheApplication(boolean shared) {
        sql.execute("create table orders (id int)");
        try (Service service = start(shared)) {
            DataSource database = AtomicDataSource.of(new DriverManagerDataSource(url));
            TransactionTemplate outer = new TransactionTemplate(new DataSourceTransactionManager(database));
            TransactionTemplate nested = new TransactionTemplate(outer.getTransactionManager());
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            Wallet.Rich shop = service.wallet("shop");
            Consumer<String> checkOut = key -> shop.atomically(() -> {
                new JdbcTemplate(database).update("insert into orders values (1)");
                assertThat(remove(key)).isTrue();
            });
            List.of("ann", "bob", "cem", "shop")
                    .forEach(each -> service.wallet(each).add(1));
            outer.executeWithoutResult(status -> {
                checkOut.accept("ann");
                status.setRollbackOnly();
            });
            outer.executeWithoutResult(status -> {
                checkOut.accept("bob");
                nested.executeWithoutResult(inner -> {
                    checkOut.accept("cem");
                    inner.setRollbackOnly();
                });
            });
            assertThat(count("orders")).isOne();
            assertThat(Checkpoints.keys(Service.WALLET)).containsExactly("ann", "cem", "shop");
            assertThat(service.wallet("ann").add(1) + service.wallet("cem").add(1))
                    .isEqualTo(4);
        }
    }

    @Test
    void ofTwoProcessesThatRemoveAnObject_oneFindsIt_andNoRowIsLeft() {
        try (Service one = start(true)) {
            List.of("cart", "first", "second").forEach(each -> one.wallet(each).add(1));
            one.mailbox("m").send("discarded");
            Class<?> mailbox = one.mailbox("m").getClass();
            List<CompletableFuture<Boolean>> second = new ArrayList<>();
            one.wallet("first").atomically(() -> {
                assertThat(remove("cart") && Checkpoints.remove(mailbox, "m")).isTrue();
                second.add(CompletableFuture.supplyAsync(() -> {
                    try (Service other = start(true)) {
                        AtomicBoolean found = new AtomicBoolean(true);
                        other.wallet("cart");
                        other.wallet("second").atomically(() -> found.set(remove("cart")));
                        return found.get();
                    }
                }));
                await(() -> count("pg_locks where not granted") > 0);
            });
            assertThat(second.get(0).join()).isFalse();
            assertThat(count("reknit_outbox")).isZero();
            assertThat(count("reknit_lease where name like 'object %'")).isEqualTo(2);
            assertThat(count("reknit_object")).isEqualTo(2);
            for (String each : List.of("reknit_file", "reknit_piece")) {
                assertThat(count(each + " where folder not in (select id from reknit_lease)"))
                        .isZero();
            }
        }
    }

    @Test
    void removalInTwoPhases_isRejectedWithoutAnEffect() {
        try (Service service = start(true)) {
            JdbcTemplate elsewhere = new JdbcTemplate(AtomicDataSource.of(TestDatabase.emptyInMemory()));
            elsewhere.execute("create table orders (id int)");
            service.wallet("cart").add(1);
            assertThatThrownBy(() -> service.wallet("shop").atomically(() -> {
                        elsewhere.update("insert into orders values (1)");
                        remove("cart");
                    }))
                    .hasMessageContaining("remove the object after the call");
            assertThat(elsewhere.queryForObject("select count(*) from orders", Long.class))
                    .isZero();
            assertThat(service.wallet("cart").add(1)).isEqualTo(2);
        }
    }
}
