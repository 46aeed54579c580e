package dev.reknit.sites;

import static dev.reknit.sites.Program.await;
import static dev.reknit.sites.Terminal.reknit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.Reknit;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupKind;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.backup.Retention;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.sites.woven.Ledger;
import dev.reknit.sites.woven.Reports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Backups and restores work on ordinary machines: with any locale, other users, fresh volumes and wrong clocks, and
 * with the options of operators. The first argument of {@code reknit} is the expected exit code.
 */
@EnabledOnOs(OS.LINUX)
class OrdinaryMachinesTest extends Places {
    @Test
    void namesInAnyEncoding_surviveTheCLocale() throws Exception {
        write("data/z", "last");
        List<String> names = List.of("M%C3%BCller.pdf", "%FF+%25");
        for (String each : names) {
            Files.writeString(bytes("data", each), each);
        }
        Path target = Path.of("../data").resolve(bytes("data", names.get(1)).getFileName());
        Files.createSymbolicLink(at("data/link"), target);

        inTheCLocale(Reknit.class, "backup", at("data"), "--to", repository);
        inTheCLocale(Reknit.class, "restore", repository, "--to", at("again"));

        for (String each : names) {
            assertThat(Files.readString(bytes("again", each))).isEqualTo(each);
        }
        assertThat(Files.readSymbolicLink(at("again/link"))).isEqualTo(target);
        assertThat(reknit(0, "files", repository)).contains("Müller.pdf");
    }

    @Test
    void backedUpMethod_runsAndRollsBackInTheCLocale() throws Exception {
        Files.createSymbolicLink(at("reports"), Files.createDirectory(bytes("", "B%C3%BCro")));
        Path report = Files.writeString(bytes("reports", "M%C3%BCller.pdf"), "report");

        assertThat(inTheCLocale(Reports.class)).contains("deleted 1");

        assertThat(Files.readString(report)).isEqualTo("report");
    }

    private Path bytes(String folder, String escaped) {
        return Path.of(URI.create(at(folder).toUri() + escaped));
    }

    @Test
    void unusableTemporaryFolder_isNamedWithTheRemedyAndIsNoDamage() throws Exception {
        write("data/text", "compressible ".repeat(1_000));
        reknit(0, "backup", at("data"), "--to", repository);
        String option = "-Djava.io.tmpdir=" + write("no-folder", "");

        assertThat(java(3, option, Reknit.class, "restore", repository, "--to", at("again")))
                .contains("cannot be unpacked to " + at("no-folder"), "JAVA_OPTS")
                .doesNotContain("Internal error", "damaged");
    }

    private String inTheCLocale(Class<?> main, Object... arguments) throws Exception {
        return java(0, "-Djava.io.tmpdir=" + above, main, arguments);
    }

    private String java(int code, String option, Class<?> main, Object... arguments) throws Exception {
        ProcessBuilder command = ChildJvm.java().options(option).main(main, arguments);
        command.environment().put("LC_ALL", "C");
        Process process =
                command.directory(above.toFile()).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isEqualTo(code);
        return said;
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void commandsOfRoot_leaveFilesOfTheService() throws IOException {
        book("main", "one");
        Files.setAttribute(at("store"), "unix:uid", 4321);
        Files.setAttribute(Files.createDirectory(at("backups")), "unix:uid", 4321);

        reknit(0, "backup", store, "--to", at("backups"));
        reknit(0, "restore", at("backups"), "--to", at("again"));

        for (String folder : List.of("backups", "again")) {
            try (Stream<Path> files = Files.walk(at(folder))) {
                assertThat(files)
                        .allSatisfy(each ->
                                assertThat(Files.getAttribute(each, "unix:uid")).isEqualTo(4321));
            }
        }
    }

    @Test
    void freshVolumes_countAsEmpty() throws IOException {
        book("main", "one");
        write("data/file", "text");
        for (String each : List.of("store", "data", "backups", "store2", "data2")) {
            Files.createDirectories(at(each + "/lost+found"));
        }
        for (String each : List.of("store", "data")) {
            reknit(0, "backup", at(each), "--to", at("backups"));
            reknit(0, "restore", at("backups"), "--of", each, "--to", at(each + 2));
            reknit(0, "restore", at("backups"), "--of", each, "--to", at(each + 2), "--replace");
            assertThat(at(each + "2/lost+found")).isDirectory();
        }
        assertThat(entries("store2", "main")).containsExactly("one");
    }

    @Test
    void doubleStar_matchesAtTheTopLevelToo() throws IOException {
        for (String each : List.of(".env", "a/.env", "node_modules/x", "a/b", "a/c/b", "x1.o", "xa.o")) {
            write("data/" + each, "text");
        }

        reknit(
                0,
                "backup",
                at("data"),
                "--to",
                repository,
                "--exclude=**/.env",
                "--exclude=**/node_modules",
                "--exclude=a/**/b",
                "--exclude=?[!a-z].{o,so}");

        assertThat(reknit(0, "files", repository).lines().skip(1).map(each -> each.replaceFirst(".* ", "")))
                .containsExactly(".", "a", "a/b", "a/c", "xa.o");
    }

    @Test
    void logsOfOtherPrograms_areOrdinaryFiles() throws IOException {
        write("data/00000000000000000000.log", "of a message broker");
        reknit(0, "backup", at("data"), "--to", repository);
        reknit(0, "restore", repository, "--to", at("again"));
        assertThat(at("again/00000000000000000000.log")).hasContent("of a message broker");
    }

    @Test
    void storeWhoseObjectsWereDeleted_isNotMistakenForDamaged() throws IOException {
        try (Program program = start("store")) {
            Ledger ledger = ledger(program, "gone");
            while (store.list().contains("00000000000000000001.log")) {
                ledger.book("x".repeat(20_000));
                Checkpoints.checkpoint(ledger);
            }
            program.get(() -> {
                Checkpoints.delete(Ledger.class, "gone");
                return true;
            });
        }
        reknit(0, "backup", store, "--to", repository);
        reknit(0, "restore", repository, "--verify");
    }

    @Test
    void privateFiles_arePrivateDuringTheRestore() throws IOException {
        Files.setAttribute(write("data/secret/file", "x".repeat(3 << 20)), "unix:mode", 0600);
        Files.setAttribute(at("data/secret"), "unix:mode", 0700);
        Files.setAttribute(Files.createDirectories(at("existing/secret")), "unix:mode", 0755);
        Set<String> seen = new TreeSet<>();
        try (BackupRepository backups = BackupRepository.open(at("backups"))) {
            Backup backup = backups.backUp(at("data"), BackupOptions.DEFAULTS);
            for (String target : List.of("new", "existing")) {
                backups.restore(backup, "", at(target), true, progress -> {
                    try (Stream<Path> files = Files.walk(at(target + "/secret"))) {
                        for (Path each : files.toList()) {
                            seen.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(each)));
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            }
        }
        assertThat(seen).containsExactly("rw-------", "rwx------");
    }

    @Test
    void restoreToASecond_hasNothingOfThatSecond() {
        Ledger ledger = ledger(start("store"), "main");
        ledger.book("good");
        Instant second = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        await(() -> Instant.now().isAfter(second.plusMillis(20)));
        ledger.book("mistake");
        reknit(0, "backup", store, "--to", repository);

        assertThat(reknit(0, "restore", repository, "--to", at("again"), "--at", second))
                .contains("last restored call");
        assertThat(entries("again", "main")).containsExactly("good");
    }

    @Test
    void dryRuns_listTheChangesAndMakeNone() throws IOException {
        book("main", "one");
        write("store/changed", "old");
        write("store/same", "same");
        reknit(0, "backup", store, "--to", repository);
        book("main", "two");
        write("store/changed", "new");
        write("store/added", "");

        assertThat(reknit(0, "restore", repository, "--to", store, "--replace", "--dry-run")
                        .lines()
                        .filter(each -> each.startsWith("would")))
                .containsExactly(
                        "would replace the store in " + store,
                        "would replace " + at("store/changed"),
                        "would delete " + at("store/added"));
        assertThat(reknit(0, "backup", store, "--to", repository, "--keep", "1 latest", "--dry-run"))
                .contains("would delete backup 1");

        assertThat(named(repository, ".backup")).containsExactly(BackupFile.BACKUP.name(1));
        assertThat(at("store/added")).exists();
        assertThat(entries("store", "main")).hasSize(2);
        reknit(0, "restore", repository, "--to", store, "--replace");
        assertThat(at("store/added")).doesNotExist();
        assertThat(entries("store", "main")).hasSize(1);
    }

    @Test
    void retention_sparesOtherLabelsAndThePredecessorOfADamagedBackup() throws IOException {
        try (BackupRepository backups = Backups.open("" + repository, null)) {
            Backup last = null;
            for (String label : List.of("north", "south", "south")) {
                last = backups.labelSources(label)
                        .backUp(write("file", "" + UUID.randomUUID()), BackupOptions.DEFAULTS);
            }
            String south = last.source();
            repository.replace(BackupFile.PACK.name(3), new byte[1]);
            assertThatThrownBy(() -> backups.keep(Retention.of("1 latest"), south))
                    .hasMessageContaining("No backup was deleted");

            backups.backUp(at("file"), BackupOptions.DEFAULTS);
            assertThat(backups.keep(Retention.of("1 latest"), south))
                    .extracting(Backup::number)
                    .containsExactly(2L, 3L);
        }
    }

    @Test
    void fileThatKeepsChanging_displacesNoConsistentCopy() throws IOException {
        Path file = write("data/file", "x".repeat(2 << 20));
        try (BackupRepository backups = Backups.open("" + repository, null)) {
            backups.backUp(at("data"), BackupOptions.DEFAULTS);
            Backup torn = backups.backUp(
                    at("data"),
                    new BackupOptions(
                            BackupKind.FULL,
                            "",
                            List.of(),
                            progress -> {
                                try {
                                    Files.writeString(file, "more", StandardOpenOption.APPEND);
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                            },
                            problem -> {}));

            assertThat(backups.keep(Retention.of("1 latest"), torn.source())).isEmpty();
        }
        assertThat(reknit(1, "restore", repository, "--to", at("again"))).contains("./file");
        assertThat(at("again/file")).isNotEmptyFile();
    }

    @Test
    void clockSetBack_restoreToATimeTakesNoLaterBackup() throws IOException {
        for (String day : List.of("2026-01-01", "2026-01-05", "1971-01-01", "2026-01-09")) {
            try (BackupRepository backups = BackupRepository.open(
                    DiskFolder.open(at("backups")), null, () -> Instant.parse(day + "T00:00:00Z"))) {
                backups.backUp(write("file", day), BackupOptions.DEFAULTS);
            }
        }

        assertThat(reknit(3, "restore", at("backups"), "--to", at("again"), "--at", "2026-01-03"))
                .contains("backup 3 is dated 1971");
        reknit(0, "restore", at("backups"), "--to", at("again"), "--at", "2026-01-11");
        assertThat(at("again")).hasContent("2026-01-09");
    }
}
