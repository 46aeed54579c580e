package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.Reknit;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wire;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.time.SystemTime;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transactions that are in doubt because the deciding database is lost, or no data source leads to it. */
@Timeout(60)
class DoubtsTest {
    @TempDir
    private Path folder;

    /** Returns the database of a program that has lost the answer to the commit of its third payment. */
    private JdbcDataSource leaveInDoubt() {
        JdbcDataSource database = new JdbcDataSource();
        database.setUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        Program.createLedger(database);
        Wire wire = new Wire(database);
        try (Program program = new Program(DiskFolder.open(folder), wire)) {
            Runnable pay = () -> program.till.atomically(() -> {
                program.enter(1);
                program.till.deposit(1);
            });
            pay.run();
            int before = wire.messages();
            pay.run();
            int each = wire.messages() - before;
            wire.endAt(wire.messages() + each);
            assertThatThrownBy(pay::run).isInstanceOf(StoreException.class);
        }
        return database;
    }

    @Test
    void transactionInDoubt_rejectsTheObject_untilItsPoolIsAnAtomicDataSource() {
        JdbcDataSource database = leaveInDoubt();

        assertThatThrownBy(() -> new Program(DiskFolder.open(folder), TestDatabase.emptyInMemory()).close())
                .hasStackTraceContaining("Pass its pool to AtomicDataSource.of before the first durable object");
        try (Program program = new Program(DiskFolder.open(folder), database)) {
            assertThat(program.till.balance()).isEqualTo(Program.sum(database)).isBetween(2L, 3L);
        }
    }

    /** As in {@code @BeforeAll} or a Spring context. */
    @Test
    void poolThatWasWrappedOutsideOfAnyTest_isAsked_untilItIsRetired() {
        JdbcDataSource database = leaveInDoubt();
        Environment system = Environment.system();
        Map<Class<?>, Object> ofOtherTests = system.switchParts(new ConcurrentHashMap<>());
        try {
            DataSources.of(system).retire(AtomicDataSource.of(database));
            assertThatThrownBy(this::recoverWithoutWrapping).hasStackTraceContaining("no AtomicDataSource leads");

            AtomicDataSource wrapped = AtomicDataSource.of(database);
            assertThat(recoverWithoutWrapping()).isEqualTo(Program.sum(database));
            DataSources.of(system).retire(wrapped);
        } finally {
            system.switchParts(ofOtherTests);
        }
    }

    /** As in a static field, whose class the first test has initialized. */
    @Test
    void poolThatSeveralTestsUse_isAsked() {
        JdbcDataSource database = leaveInDoubt();
        AtomicDataSource wrapped;
        try (Environment.Binding firstTest = newEnvironment().bind()) {
            wrapped = AtomicDataSource.of(database);
        }
        try (Environment.Binding secondTest = newEnvironment().bind()) {
            long rows = Program.sum(wrapped);

            assertThat(recoverWithoutWrapping()).isEqualTo(rows);
            DataSources.of(Environment.current()).retire(wrapped);
        }
    }

    private static Environment newEnvironment() {
        return new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    }

    /** Returns the balance that a new environment recovers, whose own data source leads to another database. */
    private long recoverWithoutWrapping() {
        try (Program program = new Program(DiskFolder.open(folder), TestDatabase.emptyInMemory())) {
            return program.till.balance();
        }
    }

    @ParameterizedTest
    @CsvSource({"--commit, 3, is committed.", "--rollback, 2, is rolled back."})
    void transactionInDoubt_isShownAndResolvedByTheCommandLine(String option, long left, String said) {
        JdbcDataSource database = leaveInDoubt();
        String shown = reknit(1, "in-doubt", folder.toString());
        assertThat(shown).contains("DurableTill.atomically(Runnable)").contains("transaction in jdbc:h2:mem:");
        Matcher id = Pattern.compile("\\w{8}(-\\w{4}){3}-\\w{12}").matcher(shown);
        assertThat(id.find()).isTrue();
        assertThat(reknit(0, "in-doubt", folder.toString(), option, id.group()))
                .contains(said)
                .contains("Nothing is in doubt there.");
        try (Program program = new Program(DiskFolder.open(folder), new Wire(database))) {
            assertThat(program.till.balance()).isEqualTo(left);
        }
    }

    private static String reknit(int code, String... arguments) {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed, true);
        assertThat(Reknit.run(out, out, arguments)).as(printed.toString()).isEqualTo(code);
        return printed.toString();
    }
}
