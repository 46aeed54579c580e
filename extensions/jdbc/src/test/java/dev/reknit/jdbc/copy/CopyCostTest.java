package dev.reknit.jdbc.copy;

import static dev.reknit.jdbc.Instance.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.cli.Reknit;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.commands.Journal;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournaledMethods;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * The rows that PostgreSQL reads for a copy grow linearly with the objects, and the command line needs only a small
 * heap.
 */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(1_800)
@Tag("integration")
class CopyCostTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static PostgresServer server;

    @TempDir
    Path root;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer("autovacuum=off");
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void rowsRead_growWithTheObjects_alsoInTablesThatWereVacuumedWhileEmpty() throws IOException {
        int few = SLOW ? 4_000 : 200;
        Path small = journal(few, 10);
        Path large = journal(10 * few, 10);
        for (boolean isVacuumed : SLOW ? List.of(false, true) : List.of(true)) {
            long ofSmall = rowsRead(small, few, isVacuumed);
            long ofLarge = rowsRead(large, 10 * few, isVacuumed);
            System.out.println("Rows read: " + ofSmall + " and " + ofLarge);

            assertThat(ofSmall).isBetween((long) few, 20L * few);
            assertThat(ofLarge).isBetween(9 * ofSmall, 11 * ofSmall);
        }
    }

    private static long rowsRead(Path source, int objects, boolean isVacuumed) throws IOException {
        String url = server.newSchemaUrl();
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
        if (isVacuumed) {
            sql.execute(Files.readString(Path.of("src/main/resources/dev/reknit/jdbc/schema-postgresql.sql")));
            sql.execute("begin; insert into reknit_lease values (0, '', 0, '', '', 0);"
                    + " insert into reknit_file values (0, 0, '', 0); insert into reknit_piece values (0, 0, 0, 0, '');"
                    + " rollback");
            sql.execute("vacuum (analyze, truncate false) reknit_lease, reknit_file, reknit_piece, reknit_object");
        }
        PrintWriter out = new PrintWriter(System.out, true);
        assertThat(Reknit.run(out, out, "copy", source.toString(), url, "--shared"))
                .isZero();

        // A session publishes its counters when it ends.
        String own = " where schemaname = current_schema()";
        await(() -> sql.queryForObject(
                        "select count(*) = 1 from pg_stat_activity where backend_type = 'client backend'",
                        Boolean.class)
                && sql.queryForObject(
                        "select count(*) = 4 from pg_stat_user_tables" + own + " and n_tup_ins >= ?",
                        Boolean.class,
                        objects));
        return sql.queryForObject(
                "select (select sum(seq_tup_read) from pg_stat_user_tables" + own
                        + ") + (select sum(idx_tup_read) from pg_stat_user_indexes" + own + ")",
                Long.class);
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void manySmallObjects_areCopiedInASmallHeap() throws Exception {
        reknit(0, "-Xmx96m", "copy", journal(50_000, 10), server.newSchemaUrl(), "--shared");
    }

    @Test
    void journalLargerThanTheHeap_isCopiedAndExported_withProgress() throws Exception {
        Path source = SLOW ? journal(10_000, 20_000) : journal(400, 100_000);
        String heap = SLOW ? "-Xmx96m" : "-Xmx32m";
        String url = server.newSchemaUrl();

        assertThat(reknit(0, heap, "export", source)).contains("objects exported");
        assertThat(reknit(0, heap, "copy", source, url, "--shared")).contains("objects copied");
        if (SLOW) {
            reknit(0, heap, "verify", source);
            reknit(0, heap, "copy", url, root.resolve("back"));
        }
    }

    @Test
    void objectLargerThanTheHeap_endsTheCommand_withTheRemedy() throws Exception {
        Path source = journal(1, 6_000_000);
        assertThat(reknit(3, "-Xmx16m", "export", source)).contains("Out of memory", "JAVA_OPTS");
        reknit(0, "-Xmx16m", "verify", source);
    }

    /** Runs the command line as on a terminal, and returns its stderr. */
    private String reknit(int code, String heap, Object... arguments) throws Exception {
        Path errors = root.resolve("errors");
        Process process = ChildJvm.java()
                .options(heap, "-Dstderr.terminal=true")
                .main(Reknit.class, arguments)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(errors.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as("%s", Files.readString(errors)).isEqualTo(code);
            return Files.readString(errors);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Returns a store whose objects are all in its journal. An application would compact it. */
    private Path journal(int objects, int bytes) {
        ByteBuffer state = ByteBuffer.allocate(2 * bytes + 1_000);
        GraphEncoding encoding = new GraphEncoding(
                ObjectTable.lookingOn(),
                (type, data, length) -> CommitRecord.putChunk(state, type, data, length),
                true);
        long number = encoding.root(new ArrayList<>(List.of("x".repeat(bytes))));
        encoding.finish();
        state.flip();

        Path folder = root.resolve("store-" + objects);
        JournaledMethods none = JournaledMethods.of(MethodHandles.lookup());
        try (Store store = FolderStore.open(DiskFolder.open(folder), FolderStoreSettings.DEFAULTS)) {
            for (int i = 0; i < objects; i++) {
                long object = new Journal(store, new LogIndex(), "com.acme.Note", "key " + i, none).declared();
                long unused = store.append(
                        RecordType.COMMIT,
                        to -> {
                            CommitRecord.putHead(to, 0, 1, new byte[0], 1);
                            CommitRecord.putSection(to, object, number, 0, 0, state.remaining());
                            to.put(state.duplicate());
                        },
                        i == objects - 1 ? Durability.SYNC : Durability.ASYNC);
            }
        }
        return folder;
    }
}
