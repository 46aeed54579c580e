package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Shelf;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.runtime.backup.BackupProgress;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.KeyRing;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The command line backs up, lists, verifies and restores plain folders and stores. */
@Timeout(300)
@Tag("integration")
class BackupTest {
    @TempDir
    Path above;

    private Path data;
    private Path target;

    @BeforeEach
    void fill() throws IOException {
        data = above.resolve("data");
        target = above.resolve("backups");
        Files.createDirectories(data.resolve("reports"));
        Files.writeString(data.resolve("reports/may"), "old");
    }

    private static JsonNode json(Shelf.Said said) throws IOException {
        assertThat(said.err()).isEmpty();
        return new ObjectMapper().readTree(said.out());
    }

    @Test
    void folder_isBackedUpListedAndRestoredByName() throws IOException {
        assertThat(Shelf.run("backup", data, "--to", target, "--name", "first").out())
                .matches("backup 1 of .*/data: 3 files, 3 B; 3 B read, \\d+ B new; [0-9.]+ s\n");
        Files.writeString(data.resolve("reports/may"), "newer");
        JsonNode second = json(Shelf.run("backup", data, "--to", target, "--json"));
        assertThat(second.get("kind").asString()).isEqualTo("incremental");
        assertThat(second.get("problems")).isEmpty();
        assertThat(Shelf.run("backups", target).out())
                .startsWith("BACKUP  ENDED                     KIND         FILES  SIZE")
                .contains("     1  2026-11-21T21:00:00.000Z  full             3   3 B")
                .contains("  first  ");
        assertThat(Shelf.run("restore", target, "reports/may", "--to", above.resolve("may"), "--backup", "first")
                        .out())
                .matches("backup 1 of .*: 1 files, 3 B restored in [0-9.]+ s\n");
        assertThat(above.resolve("may")).hasContent("old");
        assertThat(Shelf.run("restore", target, "--to", data).err()).contains("Name another one");
        Files.delete(data.resolve("reports/may"));
        assertThat(Shelf.run("restore", target, "--to", data, "--replace").code())
                .isZero();
        assertThat(data.resolve("reports/may")).hasContent("newer");
        assertThat(json(Shelf.run("restore", target, "--verify", "--json"))
                        .get("files")
                        .asInt())
                .isEqualTo(3);
    }

    @Test
    void replace_sparesTheBackupsAndExcludedFiles() throws IOException {
        Path within = data.resolve("kept/backups");
        Files.writeString(data.resolve("scratch.tmp"), "mine");
        Files.createLink(data.resolve("first"), data.resolve("reports/may"));
        Shelf.run("backup", data, "--to", within, "--exclude", data + "/*.tmp");
        Files.writeString(data.resolve("new"), "");
        Path link = Files.createSymbolicLink(above.resolve("link"), data);
        assertThat(Shelf.run("restore", within, "--to", link, "--replace").err())
                .isEmpty();
        assertThat(data.resolve("new")).doesNotExist();
        assertThat(data.resolve("scratch.tmp")).exists();
        assertThat(Shelf.run("restore", within, "./reports/", "--to", above + "/./part")
                        .err())
                .isEmpty();
        assertThat(above.resolve("part/may")).hasContent("old");
    }

    @Test
    void replace_isRejectedWhereItWouldDestroyMoreThanIntended() throws IOException {
        Shelf.fill(data.resolve("store"));
        Shelf.run("backup", data, "--to", target);
        for (String each : List.of("reports", "reports/may")) {
            assertThat(Shelf.run("restore", target, each, "--to", data, "--replace")
                            .err())
                    .contains("such as " + data.resolve(each));
        }
        Files.writeString(data.resolve("new"), "");
        try (DiskFolder inUse = DiskFolder.open(data.resolve("store"))) {
            assertThat(Shelf.run("restore", target, "--to", data, "--replace").code())
                    .isEqualTo(3);
        }
        assertThat(data.resolve("new")).exists();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void incompleteBackups_displaceNoGoodOnes_andDeleteNothingThatTheyMissed() throws IOException {
        Shelf.run("backup", data, "--to", target);
        Shelf.fill(data.resolve("store"));
        Path odd = data.resolve("store/00000000000000000099.log");
        Files.createFile(odd);
        assertThat(Shelf.run("backup", data, "--to", target, "--keep", "1 latest")
                        .out())
                .contains("cannot be read")
                .doesNotContain("deleted");
        assertThat(Shelf.run("backups", target).out()).contains("INCOMPLETE");
        Files.move(odd, data.resolve("store/readable now"));
        assertThat(Shelf.run("restore", target, "--to", data, "--replace").code())
                .isEqualTo(1);
        assertThat(data.resolve("store/readable now")).exists();
        Files.delete(data.resolve("reports/may"));
        Shelf.run("backup", data, "--to", target, "--keep", "1 latest");
        assertThat(Shelf.run("restore", target, "reports/may", "--verify", "--backup", "2")
                        .code())
                .isZero();
    }

    @Test
    void damagedChunk_losesOneFileAndIsNotReusedByAFullBackup() throws IOException {
        Files.writeString(data.resolve("whole"), "other");
        Shelf.run("backup", data, "--to", target);
        try (RandomAccessFile pack =
                new RandomAccessFile(target.resolve("00000000000000000001.pack").toFile(), "rw")) {
            pack.seek(153);
            int there = pack.read();
            pack.seek(153);
            pack.write(~there);
        }
        assertThat(Shelf.run("restore", target, "--to", above.resolve("again")).err())
                .contains("but 1 of the files, such as reports/may");
        assertThat(above.resolve("again/whole")).hasContent("other");
        Shelf.run("backup", data, "--to", target, "--kind", "full");
        assertThat(Shelf.run("restore", target, "--verify").code()).isZero();
    }

    @Test
    void severalFolders_mustBeNamed() throws IOException {
        Path other = Files.createDirectory(above.resolve("other"));
        Shelf.run("backup", data, "--to", target);
        Shelf.run("backup", other, "--to", target);
        assertThat(Shelf.run("restore", target, "--verify").err())
                .startsWith("reknit: There are backups of several folders; select one with --of: ");
        assertThat(Shelf.run("restore", target, "--verify", "--of", "data").out())
                .contains(": 3 files, ");
        assertThat(Shelf.run("restore", target, "--verify", "--of", "data", "--at", "1999-12-31")
                        .err())
                .contains("There is no such backup. To list them, run: reknit backups ");
    }

    @Test
    void invalidArguments_areRejectedBeforeAnythingIsDone() throws IOException {
        assertThat(Shelf.run("backup", data, "--to", target, "--keep", "7 days"))
                .satisfies(said -> assertThat(said.code()).isEqualTo(2))
                .satisfies(said -> assertThat(said.err()).contains("allowed: rules such as 24 hourly"));
        assertThat(Shelf.run("restore", target, "--to", above.resolve("x")).err())
                .isEqualTo("reknit: There is no folder " + target + ".\n");
        assertThat(Shelf.run("restore", target).err()).contains("Give --to FOLDER, or --verify");
        assertThat(Shelf.run("backup", above.resolve("none"), "--to", target).err())
                .contains("There is no ");
        assertThat(Shelf.run("backup", data, "--to", data).err()).contains("has other files than backups");
        assertThat(target).doesNotExist();
    }

    @Test
    void encryptedBackups_needTheirKey() throws IOException {
        Path keys = above.resolve("keys");
        Files.writeString(keys, "first = " + "A".repeat(43) + "=");
        boolean unused =
                keys.toFile().setReadable(false, false) && keys.toFile().setReadable(true, true);
        assertThat(Shelf.run("backup", data, "--to", target, "--key-file", keys).code())
                .isZero();
        assertThat(Shelf.run("restore", target, "--verify").err()).contains("encrypted with key 'first'");
        assertThat(Shelf.run("restore", target, "--verify", "--key-file", keys).code())
                .isZero();
    }

    @Test
    void store_isRestoredToABackupOrAPosition() throws IOException {
        Path store = above.resolve("store");
        Shelf.fill(store);
        assertThat(Shelf.run("backup", store, "--to", target).out()).startsWith("backup 1 of ");
        Path again = above.resolve("again");
        assertThat(Shelf.run("restore", target, "--to", again).out())
                .matches("store of .*/store at position \\d+ restored and verified in [0-9.]+ s\n");
        assertThat(Shelf.run("export", again).out())
                .isEqualTo(Shelf.run("export", store).out());
        assertThat(Shelf.run("restore", target, "--to", again).err()).contains("or give --replace");
        assertThat(Shelf.run("restore", target, "--to", again, "--replace", "--at", "12")
                        .err())
                .isEmpty();
        assertThat(Shelf.run("log", again).out())
                .contains("number = 13", "\n12  ")
                .doesNotContain("number = 14");
        assertThat(Shelf.run("restore", target, "--verify").out()).contains(" can be restored in ");
        assertThat(Shelf.run("restore", target, "--to", data, "--replace").err())
                .contains("There is something in ");
    }

    @Test
    void oneObject_isRestoredWithoutAffectingTheOthers() throws IOException {
        Path store = above.resolve("store");
        Shelf.fill(store);
        Shelf.run("backup", store, "--to", target);
        String spare = Shelf.run("show", store, "OrderBook", "spare").out();
        assertThat(Shelf.run("restore", target, "OrderBook", "--to", store, "--replace")
                        .err())
                .contains("name one of ");
        assertThat(Shelf.run("restore", target, "OrderBook", "main", "--to", store, "--replace", "--at", "15")
                        .out())
                .contains("\"main\" restored and verified in ");
        assertThat(Shelf.run("show", store, "OrderBook", "spare").out()).isEqualTo(spare);
        assertThat(Shelf.run("show", store, "OrderBook", "main").out())
                .contains("salt")
                .doesNotContain("number = 14");
        assertThat(Shelf.run("log", store).out()).contains("reknit.restore");
        String latest = Shelf.run("show", store, "OrderBook", "main").out();
        assertThat(Shelf.run("restore", target, "--to", store, "--replace", "--at", "2100-01-01")
                        .err())
                .contains("is in the future");
        assertThat(Shelf.run("show", store, "OrderBook", "main").out()).isEqualTo(latest);
        Path alone = above.resolve("alone");
        assertThat(json(Shelf.run("restore", target, "OrderBook", "spare", "--to", alone, "--json"))
                        .get("objects"))
                .hasSize(1);
        assertThat(Shelf.run("list", alone).out()).contains("spare").doesNotContain("main");
    }

    @Test
    void encryptedStore_isRestoredToAnyMomentWithItsKey() throws IOException {
        Path keys = above.resolve("keys");
        Files.writeString(keys, "first = " + "A".repeat(43) + "=");
        Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
        Path store = above.resolve("store");
        Shelf.fill(store, Shelf.SETTINGS.withKeys(KeyRing.ofFile(keys)).withCompression(true));
        assertThat(Shelf.run("backup", store, "--to", target).code()).isZero();
        Path again = above.resolve("again");
        Shelf.Said unchecked = Shelf.run("restore", target, "--to", again);
        assertThat(unchecked.code()).isOne();
        assertThat(unchecked.out()).contains("the objects were not checked");
        assertThat(Shelf.run("export", again, "--key-file", keys).out())
                .isEqualTo(Shelf.run("export", store, "--key-file", keys).out());
        assertThat(Shelf.run("restore", target, "--to", above.resolve("other"), "--at", "2100-01-01")
                        .err())
                .isEmpty();
        Path early = above.resolve("early");
        assertThat(Shelf.run("restore", target, "--to", early, "--at", "12", "--key-file", keys)
                        .err())
                .isEmpty();
        assertThat(Shelf.run("log", early, "--key-file", keys).out())
                .contains("number = 13", "\n12  ")
                .doesNotContain("number = 14");
    }

    @Test
    void damagedStore_isRepairedFromABackup() throws IOException {
        Path store = above.resolve("store");
        Shelf.fill(store);
        String before = Shelf.run("export", store).out();
        String log = Shelf.run("log", store).out();
        Shelf.run("backup", store, "--to", target);
        for (String name : List.of("00000000000000000001.log", "00000000000000000006.snapshot")) {
            byte[] bytes = Files.readAllBytes(store.resolve(name));
            bytes[300] ^= 1;
            Files.write(store.resolve(name), bytes);
        }
        Files.delete(store.resolve("00000000000000000004.snapshot"));
        assertThat(Shelf.run("verify", store).code()).isEqualTo(1);
        assertThat(Shelf.run("verify", store, "--from", target).out())
                .contains("00000000000000000001.log is rewritten", "nothing is lost", "To do that: reknit repair ");
        assertThat(Shelf.run("repair", store, "--from", target, "--yes").out())
                .contains("00000000000000000001.log is rewritten with its intact records, and those in backup 1")
                .contains("00000000000000000004.snapshot is intact in backup 1")
                .contains("Repaired without loss");
        assertThat(Shelf.run("export", store).out()).isEqualTo(before);
        assertThat(Shelf.run("log", store).out()).isEqualTo(log);
    }

    @Test
    void damagedBackups_areFoundAndStoredAgain() throws IOException {
        Shelf.run("backup", data, "--to", target);
        assertThat(Shelf.run("verify", target).out()).isEqualTo("1 backup\nNothing is wrong.\n");
        Path pack = target.resolve("00000000000000000001.pack");
        byte[] bytes = Files.readAllBytes(pack);
        bytes[153] ^= 1;
        Files.write(pack, bytes);
        assertThat(Shelf.run("verify", target))
                .satisfies(said -> assertThat(said.code()).isEqualTo(1))
                .satisfies(said -> assertThat(said.out()).contains("lacks part of reports/may"));
        assertThat(Shelf.run("repair", target).code()).isEqualTo(1);
        Shelf.run("backup", data, "--to", target);
        assertThat(Shelf.run("verify", target).out()).isEqualTo("2 backups\nNothing is wrong.\n");
        assertThat(Shelf.run("restore", target, "--verify", "--backup", "1").code())
                .isZero();
    }

    @Test
    void progress_hasABarWithAnEstimateOrLines() {
        StringWriter terminal = new StringWriter();
        StringWriter log = new StringWriter();
        AtomicLong nanos = new AtomicLong();
        try (WorkProgress bar = new WorkProgress(new PrintWriter(terminal), true, nanos::get);
                WorkProgress lines = new WorkProgress(new PrintWriter(log), false, nanos::get)) {
            for (int i = 0; i < 30; i++) {
                nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
                BackupProgress progress = new BackupProgress(i, (i + 1L) << 20, 60 << 20);
                bar.accept(progress);
                lines.accept(progress);
            }
        }
        assertThat(terminal.toString())
                .contains("\r[" + "#".repeat(5) + " ".repeat(5) + "]  30 MiB of 60 MiB, 30 s left");
        assertThat(log.toString().lines())
                .containsExactly(
                        "10 MiB of 60 MiB, 50 s left", "20 MiB of 60 MiB, 40 s left", "30 MiB of 60 MiB, 30 s left");
    }
}
