package dev.reknit.releases;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.jdbc.JdbcRunStoreProvider;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FolderRunStore;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build reads and continues the changed arguments, replies, blocked runs and archive that a release stored. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the fixtures record paths under /proc/self/cwd")
class InvoicesTest {
    @TempDir
    Path folder;

    @TempDir
    Path copy;

    @Test
    void storeOfThisBuild_isReadAndContinued() throws IOException {
        InvoicesFixture.write(folder);
        checkFolder();
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void sharedStoreOfThisBuild_isReadAndContinued() throws Exception {
        assumeTrue(PostgresServer.isExpected());
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            InvoicesFixture.write(folder, Setup.database(true));
            checkSharedStore(server);
        }
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withInvoices")
    void store_isReadAndContinued(Release release) throws IOException {
        release.unpack("invoices", folder);
        checkFolder();
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withInvoices")
    void sharedStore_isReadAndContinued(Release release) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("shared-invoices", folder);
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            Setup.execute(server, Files.readString(folder.resolve("tables.sql")));
            checkSharedStore(server);
        }
    }

    private void checkFolder() throws IOException {
        String bytes = Freeze.contents(folder.resolve("reknit-store"));
        assertThat(List.of("DONE 1 receipt", "FAILED 1 receipt", "CANCELLED 1 receipt", "DONE 1 statement"))
                .as("the labels by which a shard counts its archived runs")
                .allMatch(bytes::contains);

        for (Path each : Freeze.tree(folder.resolve("reknit-store"))) {
            Files.copy(each, copy.resolve(folder.relativize(each)));
        }
        VirtualTime time = VirtualTime.manual();
        Environment environment = new Environment(time, time, null);
        Environment.Binding binding = environment.bind();
        try (binding;
                Stores stores = Stores.of(environment)) {
            stores.bind("default", FolderStore.open(copy.resolve("reknit-store"), FolderStoreSettings.DEFAULTS));
            try (RunStore runs = new FolderRunStore("default")) {
                checkRecords(runs);
                checkRemedies(runs);
                checkArchive(runs);
            }
        }
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            application.run("reknit verify reknit-store");
            finishRuns(application);
            assertThat(application.run("invoices result receipt paid9")).isEqualTo("paid 1");
        }
    }

    private void checkSharedStore(PostgresDatabase server) throws Exception {
        assertThat(patches(server))
                .containsExactly(
                        "newer record RESULT fill",
                        "newer record RESULT schedule",
                        "newer record RESULT firstLine",
                        "newer record BEGIN charge",
                        "newer record REPLY reply to amount",
                        "newer record ATTEMPT mail");
        try (RunStore runs = requireNonNull(new JdbcRunStoreProvider().locate(server.url() + "#shared", null))) {
            checkRecords(runs);
            checkRemedies(runs);
        }
        Setup.execute(server, "update reknit_lease set expires = 1 where name like 'process %'");
        try (Application application = new Application(Release.THIS_BUILD, folder, Setup.database(true))) {
            finishRuns(application);
        }
    }

    private static List<String> patches(PostgresDatabase server) throws SQLException {
        List<String> names = new ArrayList<>();
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select s.name from reknit_step s join reknit_run r"
                        + " on r.id = s.run where r.name = 'invoice' and s.kind = 'PATCH' order by s.number")) {
            while (rows.next()) {
                names.add(rows.getString(1));
            }
        }
        return names;
    }

    private static void checkRecords(RunStore runs) {
        StoredRun invoice = requireNonNull(runs.find("invoice", "ann"));
        assertThat(invoice.keep())
                .isEqualTo(Duration.ofDays(366_000).toMillis())
                .isEqualTo(StoredRun.UNTIL_DELETED);

        List<StoredRecord> history = runs.history(invoice);
        assertThat(history).map(InvoicesTest::label).contains("BEGIN charge", "REPLY reply to amount");
        assertThat(history)
                .filteredOn(each -> each.changes().length > 0)
                .map(InvoicesTest::label)
                .containsExactly("RESULT fill", "RESULT schedule", "RESULT firstLine", "FAILURE check", "ATTEMPT mail");
        assertThat(runs.history(requireNonNull(runs.find("tally", "ann"))))
                .as("only retired messages have the replies of the continued run")
                .noneMatch(each -> each.kind() == StoredRecord.Kind.REPLY);
    }

    private static String label(StoredRecord record) {
        return record.kind() + " " + record.name();
    }

    /** Must precede the start of the application, which replays some blocked runs and replaces their reasons. */
    private static void checkRemedies(RunStore runs) {
        assertThat(firstRemedy(runs, "doubt")).startsWith("complete: If the call took effect");
        assertThat(firstRemedy(runs, "changes")).startsWith("retry: Fix the argument's class");
        assertThat(firstRemedy(runs, "message")).startsWith("discard: ");
        assertThat(firstRemedy(runs, "result")).startsWith("complete: The step has done its work");
        assertThat(firstRemedy(runs, "outcome")).startsWith("complete: The given result has the wrong type");
    }

    private static String firstRemedy(RunStore runs, String cause) {
        RunReader.Remedy first = requireNonNull(new Operations(runs).report("stuck", cause))
                .remedies()
                .get(0);
        return first.action() + ": " + first.label();
    }

    private static void checkArchive(RunStore runs) {
        assertThat(runs.counts())
                .filteredOn(each -> each.state().hasEnded())
                .map(each -> each.runs() + " " + each.state() + " " + each.name())
                .containsExactlyInAnyOrder(
                        "2 DONE receipt", "1 FAILED receipt", "1 CANCELLED receipt", "1 DONE statement");

        // A search by key reads the run cells. A search for another state than DONE reads the pages.
        Operations reader = new Operations(runs);
        assertThat(runs.history(requireNonNull(runs.find("receipt", InvoicesFixture.ESCAPED_KEY))))
                .map(StoredRecord::kind)
                .endsWith(StoredRecord.Kind.MESSAGE, StoredRecord.Kind.END);
        assertThat(reader.search(new RunReader.Query("", RunState.FAILED, "", 0, false, false, null), 10))
                .map(each -> each.run().key())
                .containsExactly("failed");
        assertThat(reader.recipients()).contains(new RunStore.Address("receipt", "paid9"));
        assertThat(reader.unread("receipt", "paid9"))
                .map(RunReader.Unread::name)
                .containsExactly("unread");

        // Only their timer leads the purge to archived runs.
        long written = requireNonNull(runs.find("statement", "year")).created();
        long ahead = written - runs.now() + Duration.ofDays(36_501).toMillis();
        runs.putAhead(() -> ahead);
        assertThat(runs.purge(10)).isEqualTo(4);
        assertThat(runs.find("statement", "year")).isNotNull();
    }

    private void finishRuns(Application application) throws IOException {
        Path effects = folder.resolve("effects.txt");
        int before = Files.readAllLines(effects).size();
        application.run("serve-invoices", "serve-faults");

        assertThat(application.run("invoices ask invoice ann 0 first")).isEqualTo("83");
        assertThat(application.run("invoices retry invoice ann", "invoices result invoice ann"))
                .isEqualTo("[80, 80] {postage=5} [filled, new] [0, 7] 30 checked,caught 2");
        assertThat(application.run("invoices ask tally ann 0 first")).isEqualTo("5");
        assertThat(application.run("invoices ask tally ann 1 third")).isEqualTo("8");
        assertThat(application.run("invoices send quote ann amount", "invoices result quote ann"))
                .isEqualTo("[1, 2]");
        // The retry confirms the repetition only if the replay computes the stored reason.
        assertThat(application.run("invoices retry stuck doubt", "invoices result stuck doubt"))
                .isEqualTo("charged");

        List<String> caught = Files.readAllLines(folder.resolve(InvoicesFixture.CAUGHT));
        assertThat(caught).map(each -> FaultsTest.parts(each).get(0)).isEqualTo(InvoicesFixture.EXCEPTIONS);
        for (String each : caught) {
            List<String> parts = FaultsTest.parts(each);
            assertThat(FaultsTest.parts(application.run("finish-fault " + parts.get(0))))
                    .containsAll(parts);
        }
        assertThat(Files.readAllLines(effects).stream().skip(before))
                .as("only the retried steps are executed again")
                .map(each -> each.substring(0, each.lastIndexOf(' ')))
                .containsExactly("ann mail", "doubt charge");
    }
}
