package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wallet;
import dev.reknit.runtime.Environment;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loses the database during the commit of rows and a shared object, and then follows the error's remedy. */
@Timeout(120)
@Tag("integration")
class UnknownOutcomeAdviceTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unansweredCommit_isRepeatedOnlyIfTheStateLacksIt(boolean committed) {
        DataSource database = TestDatabase.emptyInMemory();
        Program.createLedger(database);
        try (SharedNode node = new SharedNode(database).pause();
                Environment.Binding here = node.environment.bind()) {
            DataSource source = AtomicDataSource.of(node.wire);
            Wallet.Rich wallet = node.get("ann");
            Runnable payment = () -> wallet.atomically(() -> {
                wallet.add(1);
                Program.run(source, "insert into ledger values (1)");
            });
            payment.run();
            node.wire.beforeCommit(() -> node.wire.endAt(node.wire.messages(), committed, () -> {}));
            assertThatThrownBy(payment::run).hasMessageContaining("Read the state before you repeat the call");
            node.wire.setDown(false);

            assertThat(wallet.size()).isEqualTo(committed ? 2 : 1);
            if (!committed) {
                payment.run();
            }

            assertThat(wallet.amounts()).containsExactly(1L, 1L);
            assertThat(Program.sum(database)).isEqualTo(2);
        }
    }
}
