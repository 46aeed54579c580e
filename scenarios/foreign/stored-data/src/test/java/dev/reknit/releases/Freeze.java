package dev.reknit.releases;

import static org.awaitility.Awaitility.await;

import com.acme.released.Console;
import com.acme.released.SampleExceptions;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;

/** Writes the fixtures of the release that is on the class path. {@code .ci/release} runs it. */
public final class Freeze {
    private interface Kind {
        void write(Freeze freeze) throws Exception;
    }

    private static final Map<String, Kind> KINDS = Map.ofEntries(
            Map.entry("store", Freeze::store),
            Map.entry("backups", Freeze::backups),
            Map.entry("site", Freeze::site),
            Map.entry("quorum", freeze -> freeze.quorum(Setup.FOLDER_MEMBERS, "quorum")),
            Map.entry("cluster", Freeze::cluster),
            Map.entry("database", Freeze::database),
            Map.entry("packs", Freeze::packs),
            Map.entry("runs", Freeze::runs),
            Map.entry("shared", Freeze::shared),
            Map.entry("directory", Freeze::directory),
            Map.entry("messages", Freeze::messages),
            Map.entry("shared-messages", freeze -> freeze.inSharedStore(freeze::messages)),
            Map.entry("catalogs", Freeze::catalogs),
            Map.entry("histories", Freeze::histories),
            Map.entry("batches", Freeze::batches),
            Map.entry("shared-batches", freeze -> freeze.inSharedStore(freeze::batches)),
            Map.entry("shelves", Freeze::shelves),
            Map.entry("shared-shelves", freeze -> freeze.inSharedStore(freeze::shelves)),
            Map.entry("queues", Freeze::queues),
            Map.entry("shared-queues", freeze -> freeze.inSharedStore(freeze::queues)),
            Map.entry("repairs", Freeze::repairs),
            Map.entry("shared-repairs", freeze -> freeze.inSharedStore(freeze::repairs)),
            Map.entry("stockroom", Freeze::stockroom),
            Map.entry("shared-stockroom", freeze -> freeze.inSharedStore(freeze::stockroom)),
            Map.entry("deletion", Freeze::deletion),
            Map.entry("faults", Freeze::faults),
            Map.entry("shared-faults", freeze -> freeze.inSharedStore(freeze::faults)),
            Map.entry("invoices", Freeze::invoices),
            Map.entry("shared-invoices", freeze -> freeze.inSharedStore(freeze::invoices)),
            Map.entry("roster", freeze -> RosterTest.write(freeze.folder)),
            Map.entry("suspect", freeze -> SuspectPackTest.write(freeze.folder)));

    private final Path folder = Files.createTempDirectory("reknit-fixture");
    private final Path target;

    private Freeze(Path target) throws IOException {
        this.target = target;
    }

    /**
     * Takes the release's folder, and then {@code all} for every kind of fixture, or {@code new} for the kinds that no
     * folder beside it has.
     */
    public static void main(String[] arguments) throws Exception {
        Path target = Files.createDirectories(Path.of(arguments[0]).toAbsolutePath());
        List<Path> existing = arguments[1].equals("all")
                ? List.of()
                : tree(target.resolve("..").normalize());
        for (Map.Entry<String, Kind> kind : KINDS.entrySet()) {
            if (existing.stream().noneMatch(each -> each.endsWith(kind.getKey() + ".zip"))) {
                Freeze freeze = new Freeze(target);
                kind.getValue().write(freeze);
                freeze.pack(kind.getKey());
            }
        }
    }

    /** Leaves a full checkpoint, an increment and an atomic call. */
    private static void writeCheckpoints(Application application) throws IOException {
        application.run(
                "stock 200", "order tea 3.50", "mail", "deposit ann 100", "deposit eve 5", "ticket", "checkpoint");
        application.run("delete eve", "order jam 4.25", "checkpoint", "pay ann");
    }

    /** Leaves records that no checkpoint covers. The last orders and tickets exist only as calls. */
    private static void writeJournal(Application application) throws IOException {
        application.run("deposit bob 50", "order oil 9.00", "pay bob", "visit", "order rye 2.10", "cancel gin 20");
        application.run("order fig 1.75", "order nut 6.40", "ticket", "ticket", "lock ann");
    }

    private void store() throws IOException {
        try (Application application = start(Setup.LOCKS)) {
            writeCheckpoints(application);
            application.run("reward ann");
            writeJournal(application);
            expect("store", application.run("state"));
        }
    }

    /** Leaves the erasure record of a deleted object, with its time, between two calls. */
    private void deletion() throws IOException {
        try (Application application = start()) {
            application.run("deposit ann 100", "deposit eve 5", "delete eve", "deposit bob 50");
            expect("deletion", application.run("state"));
        }
    }

    private void backups() throws IOException {
        try (Application application = start(Setup.backedUp())) {
            writeCheckpoints(application);
            if (!application.run("backup").equals("1")) {
                throw new IOException("The scheduled backup has run first; write the fixture on an idle machine");
            }
            expect("backups-first", application.run("state"));
            writeJournal(application);
            expect("backups", application.run("backup", "state"));

            Path files = folder.resolve("files");
            Files.createDirectories(files.resolve("empty"));
            Files.writeString(files.resolve("large.txt"), "unchanged\n".repeat(10_000));
            Files.createSymbolicLink(files.resolve("link"), Path.of("large.txt"));
            for (String name : List.of("first", "second")) {
                Files.writeString(files.resolve("note.txt"), name);
                application.run("reknit backup files --to plain --name " + name);
                application.run("reknit backup files --to encrypted --key-variable KEYS --name " + name);
            }
        }
        delete(folder.resolve("files"));
        delete(folder.resolve("reknit-store"));
    }

    private void site() throws IOException {
        try (Application application = start(Setup.shipped())) {
            writeCheckpoints(application);
            application.run("reknit standby site --to standby --once");
            writeJournal(application);
            expect("site", application.run("state"));
        }
    }

    private void quorum(String members, String name) throws IOException {
        try (Application application = start(Setup.quorum(members))) {
            application.run("reknit quorum create " + members, "set active north", "set active south", "set mode open");
            expect(name + "-token", application.run("lock", "lock", "lock"));
            application.run("reknit quorum status " + members);
        }
    }

    private void cluster() throws IOException {
        List<Integer> ports = Setup.freePorts();
        Files.write(
                folder.resolve("ports.txt"), ports.stream().map(String::valueOf).toList());
        try (Application a = start(Setup.member("a", ports));
                Application b = start(Setup.member("b", ports));
                Application c = start(Setup.member("c", ports))) {
            b.send("sessions");
            // This member never constructs the object, so its snapshot has calls in place of a state.
            c.send("accounts");
            a.run("sessions");
            b.receive();
            c.receive();
            a.run("login ann", "lock", "count 20");
            while (snapshots() < 3) {
                a.run("count 1");
            }
            b.run("login bob", "count 8");
            expect("cluster-token", a.run("login cy", "lock dan"));
            c.run("accounts");
            expect("cluster", b.run("sessions"));
        }
    }

    private long snapshots() throws IOException {
        return tree(folder).stream()
                .filter(each -> each.toString().endsWith(".md5"))
                .map(Path::getParent)
                .distinct()
                .count();
    }

    private void database() throws Exception {
        try (PostgresServer server = new PostgresServer()) {
            Setup.connect(folder, server);
            Setup.execute(server, "create table booking (amount int)");
            try (Application application = start(Setup.database(false))) {
                writeCheckpoints(application);
                writeJournal(application);
                expect("database-token", application.run("lock"));
                expect("database", application.run("state"));
            }
            try (Application application = start(Setup.database(true))) {
                application.run("deposit ann 7", "checkpoint", "deposit ann 1", "deposit bob 9");
            }
            try (Application application = start()) {
                application.run("connect", "book ann", "halt-after-commit", "book ann");
            }
            quorum(Setup.MIXED_MEMBERS, "database-quorum");
            dump(server);
            Files.delete(folder.resolve(Setup.SERVICE_FILE));
        }
    }

    /** Leaves packs with removals and a journal after them, in a store, its backups and its site. */
    private void packs() throws IOException {
        try (Application application = start(Setup.compacted())) {
            application.run("fill 100 tea", "remove user7");
            // These objects have no checkpoint files, so each snapshot is a pack.
            Set<Path> packs = new HashSet<>();
            for (int round = 0; packs.size() < 2; round++) {
                application.run("fill 5 " + "x".repeat(500) + round);
                tree(folder.resolve("reknit-store")).stream()
                        .filter(each -> each.toString().endsWith(".snapshot"))
                        .forEach(packs::add);
            }
            for (int user = 1; user < 5; user++) {
                application.run("remove user" + user);
            }
            expect("packs", application.run("remove user0", "fill 3 jam", "remove user50", "backup", "carts"));
        }
    }

    private void runs() throws IOException {
        try (Application application = start()) {
            writeRuns(application);
        }
    }

    private void shared() throws Exception {
        try (PostgresServer server = new PostgresServer()) {
            Setup.connect(folder, server);
            try (Application application = start(Setup.database(true))) {
                expect("shared", application.run("connect", "fill 12 tea", "remove user7", "fill 3 jam", "carts"));
                writeRuns(application);
            }
            dump(server);
            Files.delete(folder.resolve(Setup.SERVICE_FILE));
        }
    }

    /** Leaves a run in each state. Those that wait come last, so that the process is killed before they are due. */
    private void writeRuns(Application application) throws IOException {
        Files.createFile(folder.resolve("outage"));
        application.run("serve");
        for (String each : List.of(
                "done DONE ship",
                "failed FAILED release",
                "blocked BLOCKED release",
                "undoing UNDOING release",
                "running RUNNING ship",
                "sleeping WAITING discount",
                "retrying WAITING ship")) {
            String[] keyStateStep = each.split(" ", -1);
            String key = keyStateStep[0];
            application.run("start " + key);
            Path effects = folder.resolve("effects.txt");
            await().until(() ->
                    Files.exists(effects) && Files.readString(effects).contains(key + " " + keyStateStep[2]));
            application.awaitResult("run " + key, keyStateStep[1]);
        }
        Files.delete(folder.resolve("outage"));
    }

    /** Leaves a checkpoint, and a journal of several segments that ends with a removal in a transaction. */
    private void directory() throws IOException {
        try (Application application = start()) {
            application.run("join user1", "checkpoint", "join zoe", "join user0");
            for (int round = 0; round < 3; round++) {
                application.run("fill 3 " + "x".repeat(10_000), "remove user0", "remove user1", "remove user2");
            }
            expect("directory", application.run("fill 3 tea", "leave user1", "directory"));
        }
    }

    /** Leaves a waiting run with a received and an unread message, and a message for a key without a run. */
    private void messages(String... settings) throws IOException {
        try (Application application = start(settings)) {
            application.run("serve-approvals", "claim open", "send open vote ann");
            Path effects = folder.resolve("effects.txt");
            await().until(() ->
                    Files.exists(effects) && Files.readString(effects).contains("open count"));
            application.awaitResult("approval-state open", "WAITING");
            application.run("send open vote bob", "send early vote cy");
            application.awaitResult("approval-state open", "WAITING");
        }
    }

    /** Leaves rankings, and a continued run with a published value and a completed, a failed and a waiting child. */
    private void batches(String... settings) throws IOException {
        try (Application application = start(settings)) {
            application.run("rank saved z", "checkpoint", "rank saved mmm", "rank logged mmm", "rank logged z");
            application.run("serve-batches", "batch");
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> application.run("batch-status").startsWith("WAITING Status[page=1"));
            application.run("approve slow1");
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> application.run("batch-status").startsWith("WAITING Status[page=2"));
            application.awaitResult("file-activity slow2", "RECEIVING");
        }
    }

    /** Leaves shelves whose articles lack a field or have had it initialized, and a failed and a retried tour. */
    private void shelves(String... settings) throws IOException {
        Path earlier = compileEarlierArticle();
        try (Application application =
                new Application(earlier + File.pathSeparator + Release.THIS_BUILD, folder, settings)) {
            application.run("shelve unopened z", "shelve saved z", "shelve logged z", "checkpoint");
            application.stop();
        }
        delete(earlier);
        Files.createFile(folder.resolve("outage"));
        try (Application application = start(settings)) {
            application.run("shelve saved mmm", "checkpoint", "shelve logged mmm");
            writeTours(application);
        }
        Files.delete(folder.resolve("outage"));
    }

    /** Returns a folder with the class {@code Article} as it was before its field {@code origin} was added. */
    private Path compileEarlierArticle() throws IOException {
        Path classes = Files.createDirectory(folder.resolve("earlier"));
        Path source = Files.writeString(classes.resolve("Article.java"), """
                package com.acme.released;

                final class Article {
                    private final String title;

                    Article(String title) {
                        this.title = title;
                    }
                }
                """);
        if (ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", classes.toString(), source.toString())
                != 0) {
            throw new IOException("Cannot compile " + source);
        }
        return classes;
    }

    private void writeTours(Application application) throws IOException {
        Path closed = Files.createFile(folder.resolve("closed"));
        application.run("serve-deliveries");
        for (String tour : List.of("failed", "retried")) {
            application.run("tour " + tour);
            application.awaitResult("delivery-state stop " + tour + "1", "FAILED");
            application.awaitResult("delivery-state stop " + tour + "2", "FAILED");
            application.run("depart " + tour);
            application.awaitResult("delivery-state tour " + tour, "FAILED");
        }
        Files.delete(closed);
        application.run("retry-tour retried");
        application.awaitResult("delivery-state stop retried1", "DONE");
        application.awaitResult("delivery-state stop retried2", "WAITING");
        application.awaitResult("delivery-state tour retried", "WAITING");
    }

    /**
     * Leaves messages of {@code sendOrStart}: one that a continued run has received, one that its run has ignored, and
     * three behind a run that a full heap has blocked. That run comes last, so that it is not replayed before the kill.
     */
    private void queues(String... settings) throws IOException {
        try (Application application = start(settings)) {
            application.run("serve-edits", "edit open a 2", "edit ignored b 0");
            application.awaitResult("index-status open", "WAITING RECEIVING 0");
            application.awaitResult("index-status ignored", "DONE STOPPED 1");
            application.run("starve blocked", "edit blocked c 1", "edit blocked d 2", "edit blocked e 9");
            application.awaitResult("index-status blocked", "BLOCKED STOPPED 3");
        }
    }

    private void repairs(String... settings) throws IOException {
        RepairsProcess.run("write", folder, settings);
    }

    private void stockroom(String... settings) throws IOException {
        try (Application application = new Application(Release.THIS_BUILD, folder, settings)) {
            application.run("stockroom write");
        }
    }

    /** Leaves a waiting run for each exception of Reknit that a step can throw. The run has caught that exception. */
    private void faults(String... settings) throws IOException {
        List<String> descriptions = new ArrayList<>();
        try (Application application = start(settings)) {
            application.run("serve-faults");
            for (String each : SampleExceptions.TYPES) {
                descriptions.add(application.run("fault " + each));
                application.awaitResult("fault-activity " + each, "RECEIVING");
            }
        }
        expect("faults", String.join("\n", descriptions));
    }

    private void invoices(String... settings) throws IOException {
        InvoicesFixture.write(folder, settings);
    }

    private interface Fixture {
        void write(String... settings) throws IOException;
    }

    private void inSharedStore(Fixture fixture) throws Exception {
        try (PostgresServer server = new PostgresServer()) {
            Setup.connect(folder, server);
            fixture.write(Setup.database(true));
            dump(server);
            Files.delete(folder.resolve(Setup.SERVICE_FILE));
        }
    }

    /** Leaves catalogs and unfinished returns in a folder, in its shared copy, and in a copy of that. */
    private void catalogs() throws Exception {
        for (String each : List.of("outage", "blocked", "retried")) {
            Files.createFile(folder.resolve(each));
        }
        try (Application application = start()) {
            application.run("title saved a", "checkpoint", "title saved ccc", "title logged ccc", "title logged a");
            application.run("serve-returns", "return blocked", "return retried", "return unpatched");
            application.awaitResult("return-state blocked", "BLOCKED");
            application.awaitResult("return-state retried", "BLOCKED");
            Files.delete(folder.resolve("retried"));
            application.run("retry-return retried");
            application.awaitResult("return-activity retried", "RECEIVING");
            application.awaitResult("return-activity unpatched", "RECEIVING");
            expect("catalogs", application.run("catalogs"));
        }
        Files.delete(folder.resolve("outage"));
        Files.delete(folder.resolve("blocked"));
        try (PostgresServer server = new PostgresServer();
                Application operator = start()) {
            Setup.connect(folder, server);
            operator.run("reknit copy reknit-store " + Console.DATABASE + "#shared --shared --move");
            dump(server);
            operator.run("reknit copy " + Console.DATABASE + "#shared copy --move");
            Files.delete(folder.resolve(Setup.SERVICE_FILE));
        }
    }

    /** Leaves a store, a restored one that has replaced it at its site, and a second restore that has never run. */
    private void histories() throws IOException {
        try (Application application = start(Setup.shippedAndBackedUp("original"))) {
            application.run("deposit ann 1", "backup", "deposit bob 2");
            application.stop();
        }
        try (Application application = start(Setup.shippedAndBackedUp("restored"))) {
            application.run("reknit restore backups --to restored", "deposit cy 3", "backup");
            application.stop();
        }
        try (Application operator = start()) {
            operator.run("reknit restore backups --to unstarted");
        }
    }

    private void dump(PostgresServer server) throws IOException, InterruptedException {
        Process dump = new ProcessBuilder(
                        "pg_dump", "--inserts", "--no-owner", server.url().substring("jdbc:".length()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // Without comments and psql commands, so that JDBC can run it.
        Files.write(
                folder.resolve("tables.sql"),
                dump.inputReader()
                        .lines()
                        .filter(line -> !line.matches("|--.*|\\\\.*"))
                        .toList());
        if (dump.waitFor() != 0) {
            throw new IOException("pg_dump failed");
        }
    }

    private Application start(String... settings) throws IOException {
        return new Application(System.getProperty("java.class.path"), folder, settings);
    }

    private void expect(String name, String value) throws IOException {
        Files.writeString(target.resolve(name + ".txt"), value + "\n");
    }

    private void pack(String name) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(target.resolve(name + ".zip")))) {
            for (Path each : tree(folder)) {
                String path = folder.relativize(each).toString();
                if (path.endsWith(".stderr")) {
                    Files.copy(each, System.err);
                } else if (Files.isRegularFile(each)) {
                    zip.putNextEntry(new ZipEntry(path));
                    Files.copy(each, zip);
                } else if (!path.isEmpty()) {
                    zip.putNextEntry(new ZipEntry(path + "/"));
                }
            }
        }
        delete(folder);
    }

    static List<Path> tree(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.sorted().toList();
        }
    }

    /** Returns the bytes of all files in a folder, with one character for each byte. */
    static String contents(Path root) throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path each : tree(root)) {
            if (Files.isRegularFile(each)) {
                all.append(Files.readString(each, StandardCharsets.ISO_8859_1));
            }
        }
        return all.toString();
    }

    static void delete(Path root) throws IOException {
        List<Path> all = tree(root);
        for (int i = all.size() - 1; i >= 0; i--) {
            Files.delete(all.get(i));
        }
    }
}
