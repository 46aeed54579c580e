package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The stores that a release has restored keep their histories, and with them their right to the site. */
@Tag("integration")
class HistoriesTest {
    @TempDir
    Path folder;

    @Since5b2a88de
    void restoredStore_continuesAtItsSite_andTheOriginalStaysFenced(Release release) throws IOException {
        release.unpack("histories", folder);
        try (Application original = start("original")) {
            assertThatIOException().isThrownBy(() -> original.run("accounts")).withMessageContaining("older copy");
        }
        try (Application application = start("restored")) {
            assertThat(application.run("accounts")).isEqualTo("[ann 1, cy 3]");
            application.run("deposit dan 4", "backup");
        }
        try (Application application = start("standby")) {
            application.run("reknit verify backups", "reknit restore backups --to newest");
            assertThat(application.run("reknit export newest"))
                    .contains("\"ann\"", "\"cy\"", "\"dan\"")
                    .doesNotContain("\"bob\"");
            assertThat(application.run("reknit takeover site --to standby", "accounts"))
                    .isEqualTo("[ann 1, cy 3, dan 4]");
        }
    }

    @Since5b2a88de
    void restoredStoreThatHasNeverRun_takesTheSite(Release release) throws IOException {
        release.unpack("histories", folder);
        try (Application application = start("unstarted")) {
            assertThat(application.run("deposit dan 4", "accounts")).isEqualTo("[ann 1, cy 3, dan 4]");
            assertThat(application.run("reknit standby site --to shipped --once", "reknit export shipped"))
                    .contains("\"dan\"");
        }
    }

    private Application start(String store) throws IOException {
        return new Application(Release.THIS_BUILD, folder, Setup.shippedAndBackedUp(store));
    }
}
