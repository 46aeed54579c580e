package dev.reknit.cli.command;

import static dev.reknit.cli.Shops.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.PackedStore;
import dev.reknit.cli.ShippedShops;
import dev.reknit.cli.Shops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The keys that backups and sites need, before and after a rotation.
 *
 * <p>The store is written with the key k1. Each test begins with the keys k1 and k2, of which k2 is current. A number
 * before the arguments of a command is its expected exit code: 0 for success, 1 if it has found a problem, and 3 if it
 * has failed.
 */
@Tag("integration")
@Timeout(300)
class KeyRotationTest {
    private ShippedShops service;
    private Map<String, Integer> first;

    /** The first run ends with a backup. */
    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        service = new ShippedShops(root);
        service.serve(() -> {
            service.shops.sellInAll(30);
            Shops.compact();
        });
        first = service.mark().sales();
        service.useKeys("k1", "k2");
    }

    private List<String> listedKeys() {
        return service.listBackups().stream()
                .map(each -> each.get("keys").toString().replace("\"", ""))
                .toList();
    }

    @Test
    void rotation_leavesEveryBackupAndMomentReadableWithTheNewKeyAlone() throws IOException {
        List<ShippedShops.Moment> moment = new ArrayList<>();
        assertThat(service.reknit(1, "rekey", service.folder))
                .contains("'k1' is still needed by backup 1", "by generation");
        service.serve(() -> {
            service.shops.sell(1);
            moment.add(service.mark());
            service.shops.sell(2);
            Shops.backUp();
        });
        assertThat(listedKeys()).containsExactly("[k1]", "[k2]");
        service.reknit(
                0, "restore", service.backups, "--verify", "--at", moment.get(0).time());

        service.reknit(1, "rekey", service.backups, "--dry-run");
        assertThat(service.reknit(0, "rekey", service.backups)).contains("encrypted backups [1]");
        assertThat(service.reknit(0, "rekey", service.backups)).contains("encrypted backups []");

        service.useKeys("k2");
        assertThat(listedKeys()).containsExactly("[k2]", "[k2]");
        assertThat(service.reknit(0, "verify", service.backups)).contains("Nothing is wrong");
        Path restored = service.newFolder();
        service.reknit(0, "restore", service.backups, "--backup", 1, "--to", restored);
        assertThat(ShippedShops.salesIn(restored, service.keys)).isEqualTo(first);
        service.reknit(
                0,
                "restore",
                service.backups,
                "--to",
                restored,
                "--replace",
                "--at",
                moment.get(0).time());
        assertThat(ShippedShops.salesIn(restored, service.keys))
                .isEqualTo(moment.get(0).sales());
    }

    @Test
    void backupOfAStoreWithAFormerKey_needsThatKey_andVerifyAndRekeyReportIt() throws IOException {
        service.reknit(0, "backup", service.folder, "--to", service.backups, "--keep", "1 latest");
        assertThat(listedKeys()).containsExactly("[k1,k2]");
        assertThat(service.reknit(0, "verify", service.backups))
                .contains("'k1' is still needed")
                .doesNotContain("Nothing is wrong");

        service.useKeys("k2");

        assertThat(service.reknit(1, "backups", service.backups)).contains("k1,k2", "needs key 'k1'");
        assertThat(service.reknit(1, "verify", service.backups)).contains("needs key 'k1'");
        assertThat(service.reknit(1, "rekey", service.backups)).contains("'k1' is still needed by backup 2");
    }

    @Test
    void site_needsTheFormerKey_untilItsGenerationsExpire() throws IOException {
        Path newOnly = service.keyFile("k2");
        service.reknit(1, "rekey", service.folder);
        service.reknit(0, "rekey", service.backups);
        service.load();

        assertThat(service.reknit(0, "generations", service.site)).contains(" k1", " k2");
        assertThat(service.reknit(1, "rekey", service.site)).contains("'k1' is still needed by generation 1-");
        assertThat(run(1, "verify", service.site, "--key-file", newOnly)).contains("needs key 'k1'");

        service.with("ship.grace", "0s").load();

        service.reknit(0, "rekey", service.site);
        service.reknit(0, "rekey", service.folder);
        assertThat(run(0, "verify", service.site, "--key-file", newOnly)).contains("Nothing is wrong");
    }

    @Test
    void backupFromBeforeTheRotation_repairsTheStore() throws IOException {
        service.reknit(1, "rekey", service.folder);
        service.reknit(0, "rekey", service.backups);
        service.useKeys("k2");
        PackedStore.damage(PackedStore.files(service.folder, ".snapshot").get(0), 300);
        PackedStore.damage(PackedStore.files(service.folder, ".log").get(0), 300);

        service.reknit(0, "repair", service.folder, "--from", service.backups, "--yes");

        assertThat(service.load()).isEqualTo(first);
    }

    @Test
    void backupsThatShareAFile_stillShareIt() throws IOException {
        service.useKeys("k1");
        for (int i = 0; i < 3; i++) {
            service.serve(Shops::backUp);
        }
        long before = bytes();
        service.useKeys("k1", "k2");

        service.reknit(0, "rekey", service.backups);

        assertThat(bytes()).isLessThan(before + before / 4);
    }

    private long bytes() throws IOException {
        long bytes = 0;
        for (Path each : PackedStore.files(service.backups, ".pack")) {
            bytes += Files.size(each);
        }
        return bytes;
    }
}
