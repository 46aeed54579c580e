package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * A release's compacted store is recovered completely, also from its backups and its site, and takes further writes.
 */
@Tag("integration")
class PacksTest {
    @TempDir
    Path folder;

    @SinceFormat4
    @SlowExcept(1)
    void store_isRecoveredAndContinued(Release release) throws IOException {
        release.unpack("packs", folder);
        String written;
        try (Application application = new Application(Release.THIS_BUILD, folder, Setup.compacted())) {
            assertThat(application.run("reknit verify reknit-store", "carts")).isEqualTo(release.expected("packs"));
            written = application.run("fill 100 " + "egg".repeat(500), "remove user9", "backup", "carts");
            assertThat(written).contains("user99 [tea, egg", "user90 2 ").doesNotContain("user9 ");
        }
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            assertThat(application.run("reknit verify backups", "reknit verify reknit-store", "carts"))
                    .isEqualTo(written);
        }
    }

    @SinceFormat4
    void backups_areRestored(Release release) throws IOException {
        recoverBy("reknit restore backups --to reknit-store", release);
    }

    @SinceFormat4
    void site_isTakenOver(Release release) throws IOException {
        recoverBy("reknit takeover site --to reknit-store", release, Setup.shipped());
    }

    private void recoverBy(String command, Release release, String... settings) throws IOException {
        release.unpack("packs", folder);
        Freeze.delete(folder.resolve("reknit-store"));
        try (Application application = new Application(Release.THIS_BUILD, folder, settings)) {
            assertThat(application.run(command, "carts")).isEqualTo(release.expected("packs"));
        }
    }
}
