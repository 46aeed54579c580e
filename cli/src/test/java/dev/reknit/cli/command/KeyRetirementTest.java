package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.files;
import static dev.reknit.cli.PackedStore.town;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.Shop;
import dev.reknit.runtime.durable.Checkpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that no longer needs its former key. */
@Tag("integration")
class KeyRetirementTest {
    private static final int SHOPS = 40;

    @TempDir
    Path root;

    private Path folder;
    private Path both;
    private Path newOnly;

    @BeforeEach
    void fillUnderTheOldKey() throws IOException {
        folder = root.resolve("store");
        both = ConfiguredStore.keys(root, "old", "new");
        newOnly = ConfiguredStore.keys(root, "new");
        store(ConfiguredStore.keys(root, "old")).run(() -> {
            for (int i = 0; i < SHOPS; i++) {
                sell(i);
            }
            PackedStore.compact();
        });
    }

    private ConfiguredStore store(Path keys) {
        return ConfiguredStore.in(folder).with("encryption", "file:" + keys);
    }

    private static void sell(int number) {
        Shop shop = new Shop(town(number));
        shop.sell("tea", 1);
        Checkpoints.release(shop);
    }

    private void assertReadableWithTheNewKeyAlone() {
        assertThat(Shelf.run("verify", folder, "--key-file", newOnly).code()).isZero();
        store(newOnly).run(() -> {
            Map<String, Integer> sales = PackedStore.load();
            assertThat(sales).hasSize(SHOPS).containsEntry(town(0), 2).containsEntry(town(1), 1);
        });
    }

    @Test
    void nextCompaction_replacesAnUntouchedPack() {
        store(both).run(() -> {
            sell(0);
            PackedStore.compact();
        });

        assertReadableWithTheNewKeyAlone();
    }

    @Test
    void rekey_changesPacksCheckpointsAndSegments() throws IOException {
        store(ConfiguredStore.keys(root, "old")).run(() -> {
            Checkpoints.checkpoint(new Shop(town(2)));
            sell(0);
        });
        assertThat(Shelf.run("rekey", folder, "--key-file", both, "--dry-run").out())
                .startsWith("would encrypt");
        assertThat(Shelf.run("verify", folder, "--key-file", both).out()).contains("Keys in use: old");

        Shelf.Said said = Shelf.run("rekey", folder, "--key-file", both);

        assertThat(said.code()).as("%s", said).isZero();
        assertThat(Shelf.run("verify", folder, "--key-file", both).out())
                .contains("Keys in use: new")
                .doesNotContain("old");
        assertThat(Shelf.run("rekey", folder, "--key-file", both).out()).startsWith("encrypted 0 files");
        assertReadableWithTheNewKeyAlone();
    }

    @Test
    void rekey_ofADamagedOrOpenStore_changesNothing() throws IOException {
        store(both).run(() -> {
            sell(0);
            assertThat(Shelf.run("rekey", folder, "--key-file", both).code()).isEqualTo(3);
        });
        Path pack = files(folder, ".snapshot").get(0);
        PackedStore.damage(pack, 200);
        byte[] before = Files.readAllBytes(pack);

        assertThat(Shelf.run("rekey", folder, "--key-file", both).err()).contains("is damaged");
        assertThat(pack).hasBinaryContent(before);
    }
}
