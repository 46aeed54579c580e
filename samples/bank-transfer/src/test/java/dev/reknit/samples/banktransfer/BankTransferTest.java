package dev.reknit.samples.banktransfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.samples.postgres.PostgresServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BankTransferTest {
    private static final int ROUNDS = Boolean.getBoolean("reknit.slow") ? 2 : 1;

    @Test
    void processKilledWhileMoneyMoves_sumIsRight(@TempDir Path folder) throws Exception {
        assertRight(folder, null, ROUNDS);
    }

    /** In CI there has to be a PostgreSQL. */
    @Test
    void processAndDatabaseKilledInTurn_ledgerAndAccountsAgree(@TempDir Path folder) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        try (PostgresServer ledger = new PostgresServer()) {
            assertRight(folder, ledger, ROUNDS);
        }
    }

    private static void assertRight(Path folder, @Nullable PostgresServer ledger, int rounds) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        boolean right = new Torture(folder, ledger, new PrintStream(out, true, StandardCharsets.UTF_8)).run(rounds);

        assertThat(out.toString(StandardCharsets.UTF_8))
                .containsPattern("[1-9][0-9]* transfers acknowledged, none missing, and the sum is right\\.");
        assertThat(right).isTrue();
    }
}
