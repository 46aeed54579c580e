package dev.reknit.sites;

import static dev.reknit.sites.Program.await;
import static dev.reknit.sites.Terminal.reknit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.sites.woven.Ledger;
import dev.reknit.sites.woven.Mailer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * A second store takes over from the data that the first has shipped to a site, as
 * {@code docs/operate/disaster-recovery.md} describes. The folders are {@code first}, {@code second} and {@code site}.
 * The first argument of {@code reknit} and {@code takeOver} is the expected exit code.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TakeoverTest {
    @TempDir
    Path above;

    private final List<Program> programs = new ArrayList<>();

    @AfterEach
    void endAll() {
        programs.forEach(Program::close);
    }

    private Path at(String name) {
        return above.resolve(name);
    }

    /** Starts an application that ships only when it must, unless the settings say otherwise. */
    private Program start(String folder, String... more) {
        List<String> settings = new ArrayList<>(
                List.of("folder=" + at(folder), "segmentBytes=65536", "ship.to=" + at("site"), "ship.every=1h"));
        settings.addAll(List.of(more));
        Program program = new Program("reknit.store.default.", settings);
        programs.add(program);
        return program;
    }

    private static Ledger ledger(Program program) {
        return program.get(() -> new Ledger("main"));
    }

    private void book(String entry, String... settings) {
        try (Program program = start("first", settings)) {
            ledger(program).book(entry);
        }
    }

    private String takeOver(int code, Object... more) {
        return reknit(
                code,
                Stream.concat(Stream.of("takeover", at("site"), "--to", at("second")), Stream.of(more))
                        .toArray());
    }

    /**
     * Points a link at the folder {@code site}, or at the file {@code nowhere} to make the site unreachable. Returns
     * the setting that ships through that link.
     */
    private String link(String target) throws IOException {
        Files.createDirectories(at("site"));
        Files.writeString(at("nowhere"), "");
        Files.move(Files.createSymbolicLink(at("next"), at(target)), at("link"), StandardCopyOption.ATOMIC_MOVE);
        return "ship.to=" + at("link");
    }

    @Test
    void formerPrimaryReturns_stopsAndListsItsStrandedCalls() throws IOException {
        book("shipped", link("site"));
        Program first = start("first", link("nowhere"));
        Ledger ledger = ledger(first);
        ledger.book("before");
        first.skippedNanos.set(TimeUnit.MINUTES.toNanos(1));
        assertThat(first.meter("ft.store.ship.lag")).isGreaterThan(TimeUnit.MINUTES.toNanos(1));
        assertThat(takeOver(0, "--dry-run", "--compare", at("first")))
                .contains("Would take over with token 2", "That is 1 call");
        assertThat(takeOver(0)).contains("Took over with token 2");
        for (int i = 0; i < 12; i++) {
            ledger.book("meanwhile " + "x".repeat(30_000));
            Checkpoints.checkpoint(ledger);
        }
        link("site");
        await(() -> first.meter("ft.store.ended") == 1);
        assertThatThrownBy(() -> ledger.book("late"))
                .hasMessageContainingAll("has taken over, with token 2", "reknit stranded");
        first.close();
        assertThatThrownBy(() -> ledger(start("first", link("nowhere")))).hasMessageContaining("has taken over");
        assertThat(ledger(start("second")).entries()).containsExactly("shipped");
        assertThat(reknit(1, "stranded", at("first"), at("site")))
                .contains("book(entry = \"before\")", "Only here: 13 calls")
                .doesNotContain("shipped");
    }

    @Test
    void noLossAllowed_takeoverUnderLoadKeepsAllAcknowledgedCalls() throws Exception {
        Program first = start("first", "ship.maxLoss=0s");
        Ledger main = ledger(first);
        Ledger other = first.get(() -> new Ledger("other"));
        List<String> acknowledged = new CopyOnWriteArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> callers = new ArrayList<>();
        for (String each : List.of("a", "b", "both")) {
            callers.add(threads.submit(() -> first.get(() -> {
                for (int i = 0; ; i++) {
                    if (each.equals("both")) {
                        main.bookWith(other, each + i);
                        Checkpoints.checkpoint(main);
                    } else {
                        main.book(each + i);
                    }
                    acknowledged.add(each + i);
                }
            })));
        }
        threads.shutdown();
        await(() -> acknowledged.size() > 200);
        takeOver(0);
        callers.forEach(each -> assertThatThrownBy(each::get).hasStackTraceContaining("has taken over"));
        Program second = start("second");
        List<String> there = ledger(second).entries();
        assertThat(there)
                .containsAll(acknowledged)
                .filteredOn(each -> each.startsWith("both"))
                .isEqualTo(second.get(() -> new Ledger("other")).entries());
    }

    @Test
    void limitReached_callsWaitUntilTheSiteIsBack() throws Exception {
        Program first = start("first", link("site"), "ship.maxLoss=1h");
        Ledger ledger = ledger(first);
        link("nowhere");
        ledger.book("within the limit");
        first.skippedNanos.set(TimeUnit.HOURS.toNanos(1));
        var beyond = CompletableFuture.runAsync(() -> ledger.book("beyond"));
        await(() -> first.notices.stream().anyMatch(each -> each.contains("code=SHIPPING_INTERRUPTED")));
        assertThat(beyond).isNotDone();
        link("site");
        beyond.get();
        takeOver(0);
        assertThat(ledger(start("second")).entries()).contains("within the limit");
    }

    @Test
    void mountStaysMissing_mountPointIsNotFilledAndTheStoreFails() throws IOException {
        Ledger ledger = ledger(start("first", "ship.maxLoss=0", "ship.timeout=3s"));
        Files.move(at("site"), at("unmounted"));
        Files.createDirectory(at("site"));
        assertThatThrownBy(() -> ledger.book("unsure"))
                .hasMessageContainingAll("not known", "calls have waited 3s for " + at("site"), "mount it");
        assertThat(at("site")).isDirectoryNotContaining("glob:**/term-*");
    }

    @Test
    void startWithoutTheMountAfterATakeOver_warnsAndListsItsCalls() throws IOException {
        book("one");
        takeOver(0);
        Files.move(at("site"), at("unmounted"));
        Files.createDirectory(at("site"));
        try (Program first = start("first")) {
            ledger(first).book("two");
            await(() -> first.notices.toString().contains("mount it"));
        }
        Files.move(at("unmounted"), at("site"), StandardCopyOption.REPLACE_EXISTING);
        assertThatThrownBy(() -> book("three")).hasMessageContaining("has taken over");
        assertThat(reknit(1, "stranded", at("first"), at("site"))).contains("Only here: 1 call");
    }

    @Test
    void siteIsLostOrOlder_standbyIsKeptAndContinues() throws IOException {
        book("one");
        Files.createDirectory(at("older"));
        for (String each : SharedFiles.list(at("site"))) {
            Files.copy(at("site").resolve(each), at("older").resolve(each));
        }
        book("two");
        reknit(0, "standby", at("site"), "--to", at("second"), "--once");
        Files.move(at("site"), at("lost"));
        assertThat(takeOver(3)).contains("--as-is");
        Files.move(at("older"), at("site"));
        assertThat(takeOver(3)).contains("older than");
        assertThat(takeOver(3, "--dry-run")).contains("older than");
        try (Program reader = start("second", "type=standby")) {
            assertThat(ledger(reader).entries()).hasSize(2);
        }
        takeOver(0, "--as-is");
        assertThat(ledger(start("second", "ship.to=" + at("new"))).entries()).hasSize(2);
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true", disabledReason = "waits for real leases")
    void quorum_keepsALivePrimaryAndStopsAnIsolatedOne() throws IOException {
        String members = at("a") + "," + at("b") + "," + at("c");
        reknit(0, "quorum", "create", members);
        Program first = start("first", "ship.quorum=" + members, "ship.lease=2s", "ship.timeout=2s");
        Ledger ledger = ledger(first);
        ledger.book("one");
        assertThat(takeOver(0, "--dry-run")).contains("The quorum answers");
        assertThat(takeOver(3)).contains("is alive");
        Files.move(at("a"), at("a-away"));
        Files.move(at("b"), at("b-away"));
        List<String> acknowledged = new ArrayList<>(List.of("one"));
        assertThatThrownBy(() -> await(() -> {
                    ledger.book("" + acknowledged.size());
                    return !acknowledged.add("" + acknowledged.size());
                }))
                .hasMessageContaining("a majority of the quorum");
        Files.move(at("a-away"), at("a"));
        takeOver(0);
        assertThat(ledger(start("second", "ship.quorum=" + members)).entries()).containsAll(acknowledged);
    }

    @Test
    void standby_isReadAndFollowsUntilItTakesOver() throws Exception {
        Ledger ledger = ledger(start("first", "ship.maxLoss=0s"));
        ledger.note("in a checkpoint");
        Checkpoints.checkpoint(ledger);
        ledger.book("in the log");
        Program reader = start("second", "type=standby");
        Ledger read = ledger(reader);
        assertThatThrownBy(() -> read.book("refused")).hasMessageContaining("is a standby");
        assertThat(read.entries()).containsExactly("in a checkpoint", "in the log");
        reader.close();
        assertThat(reader.notices).isEmpty();
        assertThatThrownBy(() -> ledger(start("second"))).hasMessageContaining("is a standby");
        var following = CompletableFuture.supplyAsync(() -> reknit(0, "standby", at("site"), "--to", at("second")));
        ledger.book("later");
        await(() -> textOf(at("second")).contains("later"));
        takeOver(0);
        assertThat(following.get()).startsWith("position ");
        assertThat(ledger(start("second")).entries()).hasSize(3);
    }

    @Test
    void outbox_isIdleAtAStandbyAndDeliversAfterATakeover() throws Exception {
        start("first", "ship.maxLoss=0s")
                .get(() -> new Mailer(letter -> {
                    throw new IOException("no post today");
                }))
                .send("letter");
        CompletableFuture<String> delivered = new CompletableFuture<>();
        try (Program reader = start("read", "type=standby")) {
            Mailer resting = reader.get(() -> new Mailer(letter -> delivered.complete("by the standby")));
            assertThat(reader.meter("ft.store.ended")).isZero();
            takeOver(0);
            Mailer acting = start("second").get(() -> new Mailer(delivered::complete));
            assertThat(delivered.get()).isEqualTo("letter");
            Reference.reachabilityFence(List.of(resting, acting));
        }
    }

    @Test
    void shutdown_releasesTheLease() {
        String members = at("a") + "," + at("b") + "," + at("c");
        reknit(0, "quorum", "create", members);
        Program first = start("first", "ship.quorum=" + members, "ship.lease=1h", "ship.maxLoss=1h");
        Ledger ledger = ledger(first);
        first.stores().end();
        ledger.book("late");
        takeOver(0);
        assertThatThrownBy(() -> ledger.book("too late")).hasMessageContaining("has taken over");
        assertThat(ledger(start("second")).entries()).containsExactly("late");
    }

    private static String textOf(Path folder) {
        try {
            StringBuilder text = new StringBuilder();
            for (String each : new ReadOnlyFolder(folder).list()) {
                byte[] bytes = SharedFiles.read(folder.resolve(each));
                text.append(bytes == null ? "" : new String(bytes, StandardCharsets.ISO_8859_1));
            }
            return text.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shutdown_shipsTheRestAndLateCalls() {
        Program first = start("first");
        Ledger ledger = ledger(first);
        ledger.book("one");
        first.stores().end();
        ledger.book("by another shutdown hook");
        takeOver(0);
        assertThat(ledger(start("second")).entries()).hasSize(2);
    }

    @Test
    void deletedObject_isErasedAtTheSite() {
        try (Program first = start("first", "ship.maxLoss=0s")) {
            first.get(() -> new Ledger("gone")).book("confidential");
            ledger(first).book("kept");
            assertThat(textOf(at("site"))).contains("confidential");
            first.get(() -> {
                Checkpoints.delete(Ledger.class, "gone");
                return true;
            });
        }
        assertThat(textOf(at("site"))).doesNotContain("confidential");
        takeOver(0);
        assertThat(ledger(start("second")).entries()).containsExactly("kept");
    }

    @Test
    void encryptedStoreAndBackups_areShippedAndNotReplacedByNewOnes() throws IOException {
        Path keys = Files.writeString(
                Files.createTempFile(above, "keys", ""),
                "one = " + Base64.getEncoder().encodeToString(new byte[32]));
        book("confidential", "encryption=file:" + keys, "backup.to=" + at("backups"), "backup.onShutdown=on");
        assertThat(textOf(at("site"))).doesNotContain("confidential");
        assertThat(takeOver(3)).contains("--key-file");
        assertThat(takeOver(0, "--dry-run", "--key-file", keys, "--backups", at("fetched")))
                .contains("Complete backups: 1.");
        reknit(0, "standby", at("site"), "--backups", at("fetched"), "--once");
        takeOver(0, "--key-file", keys);
        Program second = start("second", "encryption=file:" + keys, "backup.to=" + at("new"), "backup.onShutdown=on");
        ledger(second).book("more");
        second.close();
        assertThat(second.notices).isEmpty();
        assertThat(reknit(3, "standby", at("site"), "--backups", at("fetched"), "--once"))
                .contains("another repository");
        reknit(0, "standby", at("site"), "--backups", at("newer"), "--once");
        reknit(0, "restore", at("fetched"), "--to", at("restored"), "--key-file", keys);
        assertThat(ledger(start("restored", "encryption=file:" + keys, "ship.to=" + at("another")))
                        .entries())
                .containsExactly("confidential");
        reknit(0, "restore", at("newer"), "--to", at("later"), "--key-file", keys);
        assertThat(ledger(start("later", "encryption=file:" + keys, "ship.to=" + at("third")))
                        .entries())
                .containsExactly("confidential", "more");
    }

    @Test
    void emptyOrOlderStore_doesNotReplaceWhatWasShipped() throws IOException {
        try (Program first = start("first")) {
            Ledger ledger = ledger(first);
            Files.createDirectory(at("older"));
            for (String each : List.of("shipping", "00000000000000000001.log")) {
                Files.copy(at("first").resolve(each), at("older").resolve(each));
            }
            ledger.book("kept");
        }
        assertThatThrownBy(() -> ledger(start("older"))).hasMessageContaining("an older copy");
        assertThatThrownBy(() -> ledger(start("second")))
                .hasMessageContainingAll("it has another store", "reknit takeover");
        assertThat(at("second")).doesNotExist();
        assertThat(reknit(3, "takeover", at("site"), "--to", at("first"))).contains("there is something in");
        takeOver(0);
        assertThat(ledger(start("second")).entries()).containsExactly("kept");
    }

    @Test
    void damagedOrEmptiedSite_isDetectedAndRefilled() throws IOException {
        book("one");
        Path data = at("site")
                .resolve(SharedFiles.list(at("site")).stream()
                        .filter(each -> each.endsWith(".data"))
                        .findFirst()
                        .orElseThrow());
        Files.writeString(data, "rot");
        assertThat(takeOver(3)).contains(data.getFileName() + " is damaged");
        Files.delete(data);
        Ledger ledger = ledger(start("first", "ship.maxLoss=0s"));
        takeOver(0, "--dry-run");
        Files.move(at("site"), at("lost"));
        Files.createFile(Files.createDirectory(at("site")).resolve("refill"));
        ledger.book("two");
        takeOver(0);
        assertThat(ledger(start("second")).entries()).containsExactly("one", "two");
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void storeInADatabase_isTakenOverByAnother() throws Exception {
        try (PostgresDatabase database = new PostgresDatabase()) {
            String second = database.newSchemaUrl();
            book("one", "type=jdbc", "url=" + database.newSchemaUrl(), "ship.maxLoss=0s");
            Launcher.in(at("site")).run(0, "takeover", ".", "--to", second);
            book("two", "type=jdbc", "url=" + second);
            assertThatThrownBy(() -> book("no", "type=jdbc", "url=" + second, "shared=on", "name=shared"))
                    .hasMessageContaining("several processes");
        }
        takeOver(0);
        assertThat(ledger(start("second")).entries()).containsExactly("one", "two");
    }

    @Test
    void mistakes_areRejected() {
        assertThatThrownBy(() -> book("", "ship.to=ftp://127.0.0.1/x"))
                .hasMessageContaining("allowed: a folder, sftp://");
        assertThatThrownBy(() -> book("", "ship.to=" + at("first/in"))).hasMessageContaining("another disk");
        try (Program program =
                new Program("reknit.store.default.", List.of("folder=" + at("first"), "ship.every=1h"))) {
            assertThatThrownBy(() -> ledger(program))
                    .hasMessageContaining("no effect without reknit.store.default.ship.to");
        }
        assertThatThrownBy(() -> book("", "ship.every=0s")).hasMessageContaining("allowed: 1ms to");
        assertThatThrownBy(() -> book("", "onFailure=memory")).hasMessageContaining("after a takeover");
        assertThatThrownBy(() -> book("", link("nowhere"))).hasMessageContaining("is not opened");
        assertThat(takeOver(3)).contains("no store was shipped there");
    }
}
