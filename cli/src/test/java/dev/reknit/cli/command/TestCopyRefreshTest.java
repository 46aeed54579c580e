package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.Shop;
import dev.reknit.cli.Shops;
import dev.reknit.runtime.backup.BackupRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The advice of a restore that replaces a test copy. */
@Tag("integration")
class TestCopyRefreshTest {
    private static void sell(Path store) {
        ConfiguredStore.in(store).run(() -> new Shop("york").sell("tea", 1));
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.sorted().toList();
        }
    }

    @Test
    void adviceBeginsWithDiscard_onlyForACopy(@TempDir Path root) throws IOException {
        Path production = root.resolve("production");
        Path backups = root.resolve("backups");
        Path staging = root.resolve("staging");
        sell(production);
        Shops.run(0, "backup", production, "--to", backups);
        Shops.run(0, "restore", backups, "--to", staging);

        sell(staging);
        try (BackupRepository locked = BackupRepository.open(backups)) {
            assertThat(Shops.run(3, "restore", backups, "--to", staging, "--replace", "--lock-wait", 0))
                    .containsSubsequence("test copy, add --discard", "" + locked);
        }
        List<Path> before = files(backups);
        Shops.run(0, "restore", backups, "--to", staging, "--replace", "--discard");
        assertThat(files(backups)).isEqualTo(before);

        sell(staging);
        assertThat(Shops.run(0, "restore", backups, "--to", staging, "--replace"))
                .containsSubsequence("is kept as backup", "test copy, add --discard", "--backup");
        sell(production);
        assertThat(Shops.run(0, "restore", backups, "--to", production, "--replace"))
                .contains("is kept as backup")
                .doesNotContain("--discard");
    }
}
