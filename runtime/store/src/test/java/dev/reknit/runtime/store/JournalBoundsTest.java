package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The loss of a journal's oldest or newest segment. {@link LogCrashTest} shows that no crash looks like one.
 *
 * <p>The name of a <i>bounds</i> file, such as {@code journal-1-15.bounds}, has the first positions of these two
 * segments.
 */
class JournalBoundsTest {
    /** Seven records fit in a segment. */
    private static final LogSettings SETTINGS = LogSettings.DEFAULTS.withSegmentBytes(576);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final Folder folder = disk.open();

    private static Log open(Folder folder) {
        return Log.open(folder, SETTINGS, 0, RecordSelection.NOTHING, Runnable::run);
    }

    private static void append(Log log, int records) {
        for (int i = 0; i < records; i++) {
            log.append(1, ByteBuffer.allocate(40), Durability.SYNC);
        }
    }

    private void fill(int records) {
        try (Log log = open(folder)) {
            append(log, records);
        }
    }

    private static List<String> bounds(Folder folder) throws IOException {
        return folder.list().stream().filter(StoreLayout::isBounds).toList();
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "17, 1", "17, 15"})
    void lostEnd_isRejectedByOpenVerifyAndCopyUntilRepaired(int records, long lost) throws IOException {
        fill(records);
        String name = Segments.name(lost);
        folder.delete(name);
        var files = disk.files();

        assertThatThrownBy(() -> open(folder))
                .isInstanceOfSatisfying(
                        StoreCorruptException.class, e -> assertThat(e.file()).isEqualTo(name));
        assertThat(StoreVerification.of(folder).flaws())
                .contains(StoreLayout.checkBounds(folder).get(0));
        assertThatThrownBy(() -> StoreCopy.make(folder, new SimulatedDisk().open()))
                .isInstanceOf(StoreCorruptException.class);
        assertThat(disk.files()).containsExactlyEntriesOf(files);

        Repair.of(folder);
        fill(1);
    }

    @Test
    void bounds_followNewSegmentsAndPruning() throws IOException {
        try (Log log = open(folder)) {
            append(log, 17);
            assertThat(bounds(folder)).containsExactly("journal-1-15.bounds");
            log.prune(10);
            assertThat(bounds(folder)).containsExactly("journal-8-15.bounds");
        }
    }

    @Test
    void folderWithoutBounds_opensAndGetsThem() throws IOException {
        fill(17);
        folder.delete("journal-1-15.bounds");

        assertThat(StoreVerification.of(folder).flaws()).isEmpty();
        try (Log log = open(folder)) {
            assertThat(bounds(folder)).containsExactly("journal-1-15.bounds");
            folder.delete("journal-1-15.bounds");
            append(log, 7);
            assertThat(bounds(folder)).containsExactly("journal-1-22.bounds");
        }
    }

    @Test
    void copy_hasBoundsBeforeItIsOpened() throws IOException {
        fill(17);
        Folder copy = new SimulatedDisk().open();

        StoreCopy.make(folder, copy);

        assertThat(bounds(copy)).containsExactly("journal-1-15.bounds");
    }

    @Test
    void pruningBetweenTwoListings_isNoLoss() throws IOException {
        try (Log log = open(folder)) {
            append(log, 17);
            Folder busy = new ForwardingFolder(folder) {
                @Override
                public List<String> list() throws IOException {
                    List<String> names = super.list();
                    log.prune(15);
                    return names;
                }
            };

            assertThat(StoreLayout.checkBounds(busy)).isEmpty();
        }
    }
}
