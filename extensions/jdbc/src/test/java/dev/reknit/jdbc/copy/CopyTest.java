package dev.reknit.jdbc.copy;

import static dev.reknit.jdbc.Instance.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Durability;
import dev.reknit.cli.Reknit;
import dev.reknit.jdbc.Wallet;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.commands.Journal;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournaledMethods;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.testkit.crash.SimulatedDisk;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The commands {@code copy} and {@code export}, between folders and the two kinds of store in PostgreSQL. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(600)
@Tag("integration")
class CopyTest {
    private static final String ODD_KEY = "a/b%2F#'ü😀";

    private static PostgresServer server;

    private final String url = server.newSchemaUrl();
    private final String shared = url + "#shared";
    private final JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));

    @TempDir
    Path root;

    private Path folder;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void nameFolder() {
        folder = root.resolve("store");
    }

    private record Ran(int code, String printed) {}

    private static Ran run(Object... arguments) {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed, true);
        int code =
                Reknit.run(out, out, Stream.of(arguments).map(Object::toString).toArray(String[]::new));
        return new Ran(code, printed.toString());
    }

    private static String reknit(int code, Object... arguments) {
        Ran ran = run(arguments);
        assertThat(ran.code).as(ran.printed).isEqualTo(code);
        return ran.printed;
    }

    /** Returns the exported wallets, without their positions. */
    private static List<String> wallets(Object place) {
        return reknit(0, "export", place, "EffectWallet")
                .lines()
                .map(each -> each.replaceFirst(",\"checkpoint\":.*,\"state\":", ""))
                .toList();
    }

    private static void startExpense(Service service, String key) {
        service.expenses().accept(key, 70L);
        // A run is also WAITING before its first step.
        await(() -> service.expenses().get().contains(key + " filed"));
        await(() -> Workflows.find("expense", key).orElseThrow().state() == RunState.WAITING);
    }

    /** Fills a store with two wallets and a waiting run that has one message. */
    private static void fill(Service service) {
        try (service) {
            service.wallet("ann").add(5);
            service.wallet("bob").add(7);
            startExpense(service, "trip");
            Workflows.send("expense", "trip", "other", "unread");
        }
    }

    private static Map<String, String> files(Path folder) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(folder)) {
            for (Path each : all.toList()) {
                files.put(
                        "" + each.getFileName(),
                        Files.getLastModifiedTime(each) + " " + Arrays.hashCode(Files.readAllBytes(each)));
            }
        }
        return files;
    }

    @Test
    void store_movesThroughEveryKind_withItsMessagesAndRuns() throws IOException {
        Map<Integer, String> items;
        try (Service service = new Service(folder)) {
            IntStream.range(0, 450).forEach(i -> service.wallet("w" + i).add(i));
            service.wallet("packed and removed").add(1);
            service.wallet("erased").add(1);
            service.catalogue().accept(0, 40_000);
            Checkpoints.compact("default");
            service.catalogue().accept(40_000, 40_010);
            service.catalogue().send("of the singleton");
            service.wallet(ODD_KEY).link(service.wallet("w3"));
            service.wallet("w1").atomicallyWith(service.wallet("w2"), () -> {
                service.wallet("w1").add(10);
                service.wallet("w2").add(-10);
            });
            service.wallet("only read").size();
            Checkpoints.remove(Service.WALLET, "packed and removed");
            Checkpoints.delete(Service.WALLET, "erased");
            Checkpoints.remove(Service.WALLET, "w4");
            service.wallet("w4").add(44);
            service.mailbox("m").send("first");
            service.mailbox("m").send("second");
            startExpense(service, "trip");
            Workflows.send("expense", "early", "approval", "cem");
            Workflows.send("expense", "early", "approval", "dora");
            items = service.catalogue().get();
        }
        Map<String, String> before = files(folder);
        List<String> wallets = wallets(folder);
        assertThat(wallets).hasSize(451);

        String unshared = url + "#single";
        String second = server.newSchemaUrl() + "#shared";
        String third = server.newSchemaUrl() + "#shared";
        Path back = root.resolve("back");
        assertThat(reknit(0, "copy", folder, shared, "--shared", "--move"))
                .contains("a shared store with 453 objects, 1 workflow run (1 unfinished), 2 workflow messages");
        assertThat(files(folder)).isEqualTo(before);
        reknit(0, "copy", shared, unshared, "--move");
        reknit(0, "copy", unshared, second, "--shared", "--move");
        reknit(0, "copy", second, third, "--shared", "--move");
        reknit(0, "copy", third, back, "--move");

        for (Object each : List.of(shared, unshared, back)) {
            assertThat(wallets(each)).as("%s", each).isEqualTo(wallets);
            try (Service service = new Service(each).delivering()) {
                assertThat(Checkpoints.keys(Service.WALLET)).hasSize(451).contains(ODD_KEY);
                assertThat(service.wallet("w1").add(1)).isEqualTo(12);
                assertThat(service.wallet("w4").amounts()).containsExactly(44L);
                assertThat(service.wallet(ODD_KEY).linked()).isSameAs(service.wallet("w3"));
                assertThat(service.catalogue().get()).isEqualTo(items);
                service.catalogue().accept(7, 9);
                service.registerMailboxes();
                await(() -> service.delivered.size() == 3);
                assertThat(service.delivered)
                        .containsSubsequence("first", "second")
                        .contains("of the singleton");
                service.expenses().accept("early", 5L);
                Workflows.send("expense", "trip", "approval", "ann");
                Workflows.send("expense", "trip", "approval", "bob");
                await(() -> service.expenses().get().size() == 3);
                assertThat(service.expenses().get())
                        .containsExactlyInAnyOrder(
                                "trip paid 70 by ann and bob", "early filed", "early paid 5 by cem and dora");
            }
            try (Service service = new Service(each)) {
                assertThat(service.wallet("w1").amounts()).containsExactly(1L, 10L, 1L);
                assertThat(service.catalogue().get()).hasSize(items.size() - 1).doesNotContainKey(6);
            }
        }
        assertThat(reknit(0, "verify", back)).contains("Nothing is wrong.");
    }

    @Test
    void storeInUse_isCopiedWithItsCommands_butNotMoved() {
        Path back = root.resolve("back");
        try (Service service = new Service(folder)) {
            service.commands("new").add(1);
            service.commands("new").add(2);
            service.commands("saved").add(3);
            Checkpoints.checkpoint(service.commands("saved"));
            service.commands("saved").add(4);
            startExpense(service, "trip");
            assertThat(reknit(3, "copy", folder, shared, "--shared", "--move")).contains("is in use by this process");
            assertThat(reknit(0, "copy", folder, shared, "--shared"))
                    .contains("runs of the copy are paused", "#shared' resume");
            assertThat(reknit(0, "export", shared, "CommandWallet"))
                    .contains("2 pending commands", "1 pending command");
        }
        assertThat(reknit(0, "copy", shared, back, "--move")).contains("runs of the copy are paused");
        for (Object each : List.of(shared, back)) {
            try (Service service = new Service(each)) {
                assertThat(service.commands("new").size()).isEqualTo(2);
                assertThat(service.commands("saved").add(5)).isEqualTo(12);
                assertThat(reknit(3, "copy", each, root.resolve("moved"), "--move"))
                        .contains("is in use by");
            }
            try (Service service = new Service(each)) {
                assertThat(service.commands("new").amounts()).containsExactly(1L, 2L);
                assertThat(service.commands("saved").amounts()).containsExactly(3L, 4L, 5L);
            }
        }
    }

    @Test
    void runs_continueOnlyAfterAMove() {
        fill(new Service(folder));
        reknit(0, "copy", folder, root.resolve("copied"));
        reknit(0, "copy", folder, root.resolve("moved"), "--move");
        reknit(0, "copy", root.resolve("copied"), root.resolve("still paused"), "--move");
        reknit(0, "copy", folder, shared, "--shared", "--move");
        reknit(0, "copy", shared, root.resolve("converted"));
        for (String each : List.of("copied", "still paused", "converted")) {
            assertThat(reknit(0, "runs", root.resolve(each))).as(each).containsIgnoringCase("paused");
        }
        assertThat(reknit(0, "runs", root.resolve("moved"))).contains("trip").doesNotContainIgnoringCase("paused");
        assertThat(reknit(3, "copy", folder, root.resolve("copied"), "--move")).contains("There is something in");
        assertThat(reknit(3, "copy", folder, url + "#shared too", "--shared")).contains("has the run trip of expense");
    }

    @Test
    void sharedStoreInUse_isReadAsOfOneMoment() {
        AtomicBoolean stops = new AtomicBoolean();
        CompletableFuture<Boolean> filled = new CompletableFuture<>();
        CompletableFuture<Void> transfers = CompletableFuture.runAsync(() -> {
            try (Service service = new Service(shared)) {
                IntStream.range(100, 500).forEach(i -> service.wallet("w" + i).add(0));
                Wallet.Rich first = service.wallet("w100");
                Wallet last = service.wallet("w499");
                do {
                    first.atomicallyWith(last, () -> {
                        first.add(-1);
                        last.add(1);
                    });
                    filled.complete(true);
                } while (!stops.get());
            }
        });
        try {
            CompletableFuture.anyOf(filled, transfers).join();
            reknit(0, "copy", shared, folder);
            for (Object each : List.of(shared, folder)) {
                List<Long> sums = wallets(each).stream()
                        .map(line -> Long.valueOf(line.replaceFirst(".*\"sum\":(-?\\d+).*", "$1")))
                        .toList();
                assertThat(sums).hasSize(400);
                assertThat(sums.get(399)).isPositive().isEqualTo(-sums.get(0));
            }
        } finally {
            stops.set(true);
            transfers.join();
        }
    }

    @Test
    void encryptedStore_needsItsKeys_andStaysEncrypted() throws IOException {
        Path keys = Files.createTempFile(root, "keys", ""); // Only its owner can read it.
        Files.writeString(keys, "one = " + Base64.getEncoder().encodeToString(new byte[32]));
        Path back = root.resolve("back");
        fill(new Service(folder).set("encryption", "file:" + keys));
        assertThat(reknit(3, "copy", folder, shared, "--shared")).contains("--key-file");
        reknit(0, "copy", folder, shared, "--shared", "--move", "--key-file", keys);
        assertThat(sql.queryForList(
                        "select key_id from reknit_step union select key_id from reknit_message", String.class))
                .containsExactly("one");
        assertThat(reknit(3, "export", shared)).contains("--key-file");
        assertThat(reknit(3, "copy", shared, back)).contains("--key-file");
        assertThat(back).doesNotExist();
        reknit(0, "copy", shared, back, "--move", "--key-file", keys);
        assertThat(reknit(3, "export", back)).contains("--key-file");
        for (Object each : List.of(shared, back)) {
            try (Service service = new Service(each).set("encryption", "file:" + keys)) {
                assertThat(service.wallet("ann").add(1)).isEqualTo(6);
                service.expenses();
                Workflows.send("expense", "trip", "approval", "ann");
                Workflows.send("expense", "trip", "approval", "bob");
                await(() -> service.expenses().get().contains("trip paid 70 by ann and bob"));
            }
        }
        fill(new Service(root.resolve("plain")));
        String other = server.newSchemaUrl();
        reknit(0, "copy", root.resolve("plain"), other, "--shared", "--key-file", keys);
        assertThat(wallets(other)).hasSize(2);
    }

    @Test
    void copyThatTheServiceCouldNotRead_isRejected() {
        fill(new Service(folder));
        try (Service service = new Service(shared)) {
            assertThat(service.wallet("ann").amounts()).isEmpty();
        }
        String object = shared + "/" + Service.WALLET.getName();
        assertThat(reknit(3, "copy", folder, object + "/ann")).contains("is one object of a shared store");
        assertThat(reknit(3, "copy", folder, root.resolve("other"), "--shared")).contains("cannot be a shared store");
        assertThat(reknit(0, "copy", folder, shared)).contains("a shared store with 2 objects");

        Path one = root.resolve("one");
        reknit(0, "copy", object + "/ann", one);
        assertThat(reknit(3, "copy", one, object + "/cem")).contains("is not a copy of that object");
        try (Service service = new Service(shared)) {
            assertThat(service.wallet("ann").amounts()).containsExactly(5L);
            Checkpoints.remove(Service.WALLET, "ann");
        }
        reknit(0, "copy", one, object + "/ann");
        try (Service service = new Service(shared)) {
            assertThat(service.wallet("ann").add(1)).isEqualTo(6);
        }
        assertThat(reknit(3, "copy", folder, shared)).contains("There is something in");
        reknit(0, "copy", folder, url + "#single");
        assertThat(reknit(3, "copy", folder, url + "#single", "--shared")).contains("There is something in");
    }

    @Test
    void keyThatPostgresCannotStore_isNamed() {
        try (Service service = new Service(folder)) {
            service.wallet("a\0b").add(1);
        }
        assertThat(reknit(3, "copy", folder, shared, "--shared")).contains("EffectWallet/a\\0b", "NUL");
    }

    @Test
    void transactionInDoubt_isNotConverted() {
        fill(new Service(folder));
        UUID id = UUID.randomUUID();
        append(new TransactionRecord(TransactionRecord.Kind.PREPARED, id, 1, "Shop.sell", List.of("other"), List.of()));
        assertThat(reknit(3, "copy", folder, shared, "--shared")).contains("Shop.sell is in doubt", "reknit in-doubt");
        append(new TransactionRecord(TransactionRecord.Kind.DROPPED, id, 1, "Shop.sell", List.of("other"), List.of()));
        append(new TransactionRecord(
                TransactionRecord.Kind.DECIDED, UUID.randomUUID(), 1, "Shop.buy", List.of("other"), List.of()));
        try (Service service = new Service(folder)) {
            service.wallet("ann").add(1);
            assertThat(reknit(3, "copy", folder, shared, "--shared")).contains("other may still need the outcome");
        }
        reknit(0, "copy", folder, shared, "--shared");
    }

    private void append(TransactionRecord unit) {
        try (Store store = FolderStore.open(DiskFolder.open(folder), FolderStoreSettings.DEFAULTS)) {
            long unused = store.append(RecordType.TRANSACTION, unit::write, Durability.SYNC);
        }
    }

    @Test
    void damagedObject_isNotCopied_andTheOthersAreExported() {
        try (Service service = new Service(shared)) {
            service.wallet("ann").add(1);
            service.wallet("ann").add(2);
            long second = sql.queryForObject("select max(number) from reknit_piece", Long.class);
            service.wallet("ann").add(4);
            sql.update("delete from reknit_piece where number = ?", second);
            service.wallet("bob").add(7);
        }
        assertThat(reknit(1, "export", shared)).contains("\"ann\" is damaged", "\"sum\":7");
        assertThat(reknit(3, "copy", shared, folder)).contains("is damaged, and was not copied", "EffectWallet/ann");
        assertThat(folder).doesNotExist();
        assertThat(reknit(3, "export", shared, "Cart")).contains("There is no object Cart");
        assertThat(reknit(3, "export", shared, "--at", "2")).contains("has its own positions");
    }

    @Test
    void intactRecordsThatMakeUpNoState_failVerifyAsTheyFailExport() {
        try (Store store = FolderStore.open(DiskFolder.open(folder), FolderStoreSettings.DEFAULTS)) {
            long object = new Journal(store, new LogIndex(), "Cart", "ann", JournaledMethods.of(MethodHandles.lookup()))
                    .declared();
            long unused = store.append(
                    RecordType.COMMIT,
                    to -> {
                        CommitRecord.putHead(to, 0, 1, new byte[0], 1);
                        CommitRecord.putSection(to, object, 1, 0, 0, 0);
                    },
                    Durability.SYNC);
        }
        try (Service service = new Service(shared)) {
            service.wallet("bob").add(7);
        }
        reknit(0, "copy", folder, shared + "/Cart/ann");

        assertThat(reknit(3, "export", folder)).contains("object 1");
        assertThat(reknit(1, "export", shared)).contains("\"ann\" is damaged", "\"sum\":7");
        for (Object each : List.of(folder, shared)) {
            assertThat(reknit(1, "verify", each)).contains("Cart \"ann\" cannot be read", "object 1");
        }
    }

    @Test
    void dataThatTheDatabaseChanges_failsTheVerification() {
        fill(new Service(folder));
        createTables();
        for (String each : List.of("reknit_file", "reknit_step", "reknit_message")) {
            sql.execute(
                    "create or replace function lose() returns trigger language plpgsql as 'begin return null; end'");
            sql.execute("create trigger lose before insert on " + each + " for each row execute function lose()");
            assertThat(reknit(3, "copy", folder, shared, "--shared")).as(each).contains("differs from the data");
            sql.execute("drop trigger lose on " + each);
        }
    }

    private void createTables() {
        for (String each : List.of("schema-postgresql.sql", "schema-postgresql-workflows.sql")) {
            try {
                sql.execute(Files.readString(Path.of("src/main/resources/dev/reknit/jdbc", each)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void connectionLostAtEachTableAndAtTheCommit_leavesNothing_andTheCopyCanBeRepeated() {
        fill(new Service(folder));
        createTables();
        sql.execute("create function crash() returns trigger language plpgsql as"
                + " 'begin perform pg_terminate_backend(pg_backend_pid()); return null; end'");
        for (String each : List.of("lease", "file", "piece", "object", "run_store", "run", "step", "message")) {
            String timing = each.equals("message") ? "deferred" : "immediate";
            sql.execute("create constraint trigger crash after insert on reknit_" + each + " deferrable initially "
                    + timing + " for each row execute function crash()");
            reknit(3, "copy", folder, shared, "--shared", "--move");
            sql.execute("drop trigger crash on reknit_" + each);
            assertThat(sql.queryForObject("select count(*) from reknit_" + each, Long.class))
                    .isZero();
            assertThat(sql.queryForObject("select count(*) from reknit_lease", Long.class))
                    .isZero();
        }
        assertThat(reknit(0, "copy", folder, shared, "--shared", "--move")).startsWith("copied to");
        assertThat(reknit(0, "copy", folder, shared, "--shared", "--move")).startsWith("already copied to");
        assertThat(wallets(shared)).isEqualTo(wallets(folder));
    }

    @Test
    @Timeout(2400) // Under -Pslow, hundreds of conversions take over ten minutes.
    void crashAtEachDiskOperation_leavesARejectedStore_andTheCopyCanBeRepeated() {
        fill(new Service(folder));
        reknit(0, "copy", folder, shared, "--shared", "--move");
        List<String> expected = wallets(folder);
        for (Object source : List.of(folder, shared)) {
            SimulatedDisk whole = new SimulatedDisk();
            reknit(0, "copy", source, SimulatedDisks.mount(whole), "--move");
            // A conversion has hundreds of operations. Those at both ends handle the marker.
            int last = whole.operations();
            int step = source == folder || Boolean.getBoolean("reknit.slow") ? 1 : last / 5;
            int rejected = 0;
            for (int at = 1; at <= last; at = at < 4 || at >= last - 4 ? at + 1 : Math.min(at + step, last - 4)) {
                SimulatedDisk disk = new SimulatedDisk();
                String target = SimulatedDisks.mount(disk);
                disk.crashAt(at);
                Ran first = run("copy", source, target, "--move");
                if (!disk.isStruck()) {
                    assertThat(first.code).as(first.printed).isZero();
                    break;
                }
                disk.crash(at);
                rejected += isRejected(disk, expected) ? 1 : 0;
                SimulatedDisks.mount(disk);
                reknit(0, "copy", source, target, "--move");
                assertThat(wallets(target)).as("after operation %d", at).isEqualTo(expected);
                assertThat(disk.files()).containsKey(StoreLayout.WORKFLOWS);
            }
            assertThat(rejected).isGreaterThan(3);
        }
    }

    /** Checks that a crashed disk has no store, a store that does not open, or the whole copy. */
    private static boolean isRejected(SimulatedDisk crashed, List<String> expected) {
        if (crashed.files().keySet().stream().noneMatch(StoreLayout::isSegment)) {
            return false;
        }
        SimulatedDisk disk = new SimulatedDisk();
        crashed.files().forEach(disk::put);
        Throwable failure = catchThrowable(() ->
                FolderStore.open(disk.open(), FolderStoreSettings.DEFAULTS).close());
        if (failure == null) {
            assertThat(wallets(SimulatedDisks.mount(disk))).isEqualTo(expected);
        } else {
            assertThat(failure).hasMessageContaining("run reknit copy again");
        }
        return failure != null;
    }

    @Test
    void singleton_isUsedByAllProcesses_whereNewBelongsToOne() {
        try (Service one = new Service(shared)) {
            one.catalogue().accept(0, 2);
            one.catalogue().send("left behind");
            try (Service other = new Service(shared)) {
                other.catalogue().accept(5, 6);
            }
            assertThat(one.catalogue().get()).containsOnlyKeys(0, 1, 5);
            assertThat(one.events.codes()).doesNotContain("SHARED_OBJECT_OWNED");
            assertThatThrownBy(() -> Checkpoints.singleton(Service.WALLET)).hasMessageContaining("has a @Key");
            assertThatThrownBy(() -> Checkpoints.get(one.catalogue().getClass(), "a"))
                    .hasMessageContaining("Checkpoints.singleton");
        }
        try (Service owner = new Service(shared).delivering()) {
            Wallet.Sender owned = (Wallet.Sender) owner.newCatalogue();
            assertThat(owner.events.codes()).contains("SHARED_OBJECT_OWNED");
            await(() -> owned.pending() == 0);
            assertThat(owner.delivered).containsExactly("left behind");
            try (Service other = new Service(shared)) {
                assertThatThrownBy(other::newCatalogue).hasMessageContaining("Checkpoints.get or singleton");
            }
            Checkpoints.release(owned);
        }
    }
}
