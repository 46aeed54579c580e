package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** A release's constructor values, transactional removals and journal bounds keep their meaning. */
@Tag("integration")
class DirectoryTest {
    @TempDir
    Path folder;

    @Since965233e2
    void store_isContinued(Release release) throws IOException {
        release.unpack("directory", folder);
        String written;
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            assertThat(application.run("reknit verify reknit-store", "directory"))
                    .isEqualTo(release.expected("directory"))
                    .contains("users [user0, zoe]")
                    .doesNotContain("user1 [");
            written = application.run("join al", "directory");
            assertThat(written).contains("[al, zoe, user1]");
        }
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            assertThat(application.run("directory")).isEqualTo(written);
        }
    }

    @Since965233e2
    void lossOfTheNewestSegment_isDetectedByTheBounds(Release release) throws IOException {
        release.unpack("directory", folder);
        List<Path> segments = Freeze.tree(folder.resolve("reknit-store")).stream()
                .filter(each -> each.toString().endsWith(".log"))
                .toList();
        assertThat(segments).hasSizeGreaterThan(1);
        Files.delete(segments.get(segments.size() - 1));

        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            assertThatIOException()
                    .isThrownBy(() -> application.run("directory"))
                    .withMessageContainingAll("StoreCorruptException", ".bounds");
        }
    }
}
