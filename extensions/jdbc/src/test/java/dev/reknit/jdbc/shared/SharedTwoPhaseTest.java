package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.JakartaTransactions;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.transaction.Narayana;
import dev.reknit.samples.postgres.PostgresServer;
import io.agroal.api.AgroalDataSource;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Objects of a shared store and the rows of two databases, in transactions of Narayana. */
@Tag("integration")
@Timeout(120)
class SharedTwoPhaseTest {
    private static PostgresServer first;
    private static PostgresServer second;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(PostgresServer.isExpected());
        first = new PostgresServer("max_prepared_transactions=4");
        second = new PostgresServer("max_prepared_transactions=4");
    }

    @AfterAll
    static void stop() {
        try (PostgresServer one = first;
                PostgresServer other = second) {
            // Closes those that have started.
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transfer_commitsOrRollsBackWithBothDatabases(boolean storeIsWithTheDecisions) {
        List<String> urls = List.of(first.newSchemaUrl(), second.newSchemaUrl());
        List<DriverManagerDataSource> plain =
                urls.stream().map(DriverManagerDataSource::new).toList();
        plain.forEach(Program::createLedger);
        DataSource store = plain.get(storeIsWithTheDecisions ? 0 : 1);
        try (AgroalDataSource ordersPool = Narayana.xa(urls.get(0), 1);
                AgroalDataSource paymentsPool = Narayana.xa(urls.get(1), 1);
                SharedNode node = new SharedNode(store);
                SharedNode other = new SharedNode(store)) {
            AtomicDataSource orders = node.call(() -> AtomicDataSource.of(ordersPool));
            AtomicDataSource payments = node.call(() -> AtomicDataSource.of(paymentsPool));
            JakartaTransactions transactions = JakartaTransactions.of(Narayana.MANAGER, orders);
            TransactionTemplate spring = new TransactionTemplate(new JtaTransactionManager(transactions, transactions));
            Runnable transfer = () -> node.transfer("ann", "bob", () -> {
                Program.run(orders, "insert into ledger values (1)");
                Program.run(payments, "insert into ledger values (1)");
            });

            transfer.run();
            for (boolean rollsBack : List.of(false, true, false)) {
                boolean unused = node.call(() -> spring.execute(status -> {
                    transfer.run();
                    if (rollsBack) {
                        status.setRollbackOnly();
                    }
                    return true;
                }));
            }
            transfer.run();

            assertThat(plain.stream().map(Program::sum)).containsExactly(4L, 4L);
            assertThat(List.of(
                            other.get("ann").add(0),
                            other.get("bob").add(0),
                            node.get("bob").add(0)))
                    .containsExactly(-4L, 4L, 4L);
            assertThat(node.warnings()).isEmpty();
        }
    }
}
