package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Shelf;
import dev.reknit.runtime.store.DiskFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Deleting backups from the command line. The first backup has a file that the second lacks. */
@Timeout(300)
class ForgetTest {
    @TempDir
    Path above;

    private Path data;
    private Path target;

    @BeforeEach
    void backUpTwice() throws IOException {
        data = Files.createDirectory(above.toRealPath().resolve("data"));
        target = above.resolve("backups");
        byte[] bytes = new byte[20 << 10];
        new Random(1).nextBytes(bytes);
        Files.write(data.resolve("gone"), bytes);
        Files.writeString(
                data.resolve("kept"),
                new Random(2).ints(20_000, 0, 100).mapToObj(Integer::toString).collect(Collectors.joining(",")));
        Shelf.run("backup", data, "--to", target, "--name", "first");
        Files.delete(data.resolve("gone"));
        Shelf.run("backup", data, "--to", target);
    }

    @Test
    void namedBackup_isDeletedAndTheOtherStaysIntact() throws IOException {
        String which = " backup 1 (first) of " + data + ", 2026-11-21T21:00:00.000Z\n";
        assertThat(Shelf.run("forget", target, "first", "--dry-run").out())
                .isEqualTo("would delete" + which + "Nothing has been changed.\n");
        assertThat(Shelf.run("forget", target, "first", 1))
                .isEqualTo(new Shelf.Said(0, "deleted" + which + "20 KiB freed\n", ""));
        assertThat(Shelf.run("verify", target).out()).isEqualTo("1 backup\nNothing is wrong.\n");
        Shelf.run("restore", target, "--to", above.resolve("again"));
        assertThat(above.resolve("again/kept")).hasSameBinaryContentAs(data.resolve("kept"));
        assertThat(Shelf.run("forget", target).out()).isEqualTo("0 B freed\n");
    }

    @Test
    void targetWhoseBackupsAreAllDeleted_takesNewOnes() {
        assertThat(Shelf.run("forget", target, 2, 1, "--json").out())
                .matches("\\{\"deleted\":\\[1,2],\"freed\":\\d{5},\"damage\":\\[],\"dryRun\":false}\n");
        assertThat(Shelf.run("backups", target, "--json").out()).isEqualTo("{\"backups\":[]}\n");
        assertThat(Shelf.run("restore", target, "--verify").err()).contains("There is no such backup.");
        assertThat(Shelf.run("backup", data, "--to", target).out()).startsWith("backup 3 of ");
    }

    @Test
    void damagedBackup_retainsDiskSpaceUntilItIsDeleted() throws IOException {
        Files.writeString(target.resolve("00000000000000000002.backup"), "damaged");
        assertThat(Shelf.run("forget", target, 1))
                .satisfies(said -> assertThat(said.code()).isEqualTo(1))
                .satisfies(said -> assertThat(said.out())
                        .contains("00000000000000000002.backup", "Delete that, too: reknit forget "));
        assertThat(Shelf.run("forget", target, 2).out())
                .matches("deleted backup 2, damaged or not finished\n\\d+ KiB freed\n");
    }

    @Test
    void invalidRequest_deletesNothing() throws IOException {
        assertThat(Shelf.run("forget", target, 1, "second"))
                .isEqualTo(new Shelf.Said(
                        3,
                        "",
                        "reknit: There is no backup second in " + target + ". To list them, run: reknit backups "
                                + target + "\n"));
        assertThat(Shelf.run("forget", data, 1).err()).isEqualTo("reknit: There are no backups in " + data + ".\n");
        assertThat(Shelf.run("forget", above.resolve("none"), 1).err()).contains("There is no folder ");
        try (DiskFolder inUse = DiskFolder.open(target)) {
            assertThat(Shelf.run("forget", target, 1, "--lock-wait", 0).code()).isEqualTo(3);
        }
        assertThat(Shelf.run("verify", target).out()).startsWith("2 backups\n");
    }

    @Test
    void encryptedBackup_needsItsKey() throws IOException {
        Path keys = Files.writeString(above.resolve("keys"), "first = " + "A".repeat(43) + "=");
        if (!OS.WINDOWS.isCurrentOs()) {
            Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
        }
        Path secret = above.resolve("secret");
        Shelf.run("backup", data, "--to", secret, "--key-file", keys);
        assertThat(Shelf.run("forget", secret, 1).err()).contains("encrypted with key 'first'", "--key-file FILE");
        assertThat(Shelf.run("forget", secret, 1, "--key-file", keys).out()).startsWith("deleted backup 1 of ");
    }
}
