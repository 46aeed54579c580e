package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A deletion that a release has logged keeps its time, which a restore needs. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the fixtures record paths under /proc/self/cwd")
class TimedDeletionTest {
    private static final Instant BEFORE_THE_FIRST_FIXTURE = Instant.parse("2027-01-01T00:00:00Z");

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withDeletion")
    void store_hasTheTimeOfTheDeletion_andTheOtherObjects(Release release, @TempDir Path folder) throws IOException {
        release.unpack("deletion", folder);

        assertThat(timesOfDeletions(folder.resolve("reknit-store")))
                .singleElement()
                .matches(BEFORE_THE_FIRST_FIXTURE::isBefore);
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            assertThat(application.run("reknit verify reknit-store", "state"))
                    .isEqualTo(release.expected("deletion"))
                    .contains("ann", "bob")
                    .doesNotContain("eve");
        }
    }

    private static List<Instant> timesOfDeletions(Path folder) {
        List<Instant> times = new ArrayList<>();
        try (Store store = FolderStore.open(folder, FolderStoreSettings.DEFAULTS)) {
            store.read(store.first(), JournalRecord.reader(record -> {
                if (record instanceof JournalRecord.Erasure erasure) {
                    times.add(Instant.ofEpochMilli(erasure.deletedMillis()));
                }
            }));
        }
        return times;
    }
}
