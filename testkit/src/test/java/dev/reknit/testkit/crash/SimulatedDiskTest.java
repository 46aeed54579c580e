package dev.reknit.testkit.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreLockedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a simulated disk keeps and loses. */
class SimulatedDiskTest {
    // Seeds of a crash. A seed selects one of six patterns of loss, by its remainder.
    private static final long NOTHING_KEPT = 0;
    private static final long ALL_KEPT = 1;
    private static final long PROCESS_ONLY = 2;
    private static final long BY_COIN = 3;

    private final SimulatedDisk disk = new SimulatedDisk(2);

    private static void write(DataFile file, int at, String text) throws IOException {
        file.write(at, ByteBuffer.wrap(text.getBytes()));
    }

    private String content(String name) {
        return new String(disk.files().get(name));
    }

    /** Returns a folder with a file whose durable content is "abcd" and whose current content is "ABCDef". */
    private Folder changed() throws IOException {
        Folder folder = disk.open();
        DataFile file = folder.create("file");
        write(file, 0, "abcd");
        file.force();
        folder.sync();
        write(file, 0, "ABCDef");
        return folder;
    }

    @Test
    void unsyncedData_isLostOrKeptSectorBySector() throws IOException {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            SimulatedDiskTest each = new SimulatedDiskTest();
            each.changed();
            each.disk.crash(BY_COIN + 6L * i);
            seen.add(each.content("file"));
        }
        assertThat(seen).contains("abcd", "ABcd", "abCD", "ABCD", "ABCDef", "abcdef", "abcd\0\0");
        assertThat(seen).allMatch(each -> each.matches("(ab|AB)(cd|CD)(ef|\0\0)?"));
    }

    @Test
    void crash_keepsNothingEverythingOrThePageCache() throws IOException {
        changed();
        disk.crash(PROCESS_ONLY);
        assertThat(content("file")).isEqualTo("ABCDef");
        disk.crash(NOTHING_KEPT);
        assertThat(content("file")).isEqualTo("abcd");
        write(disk.open().open("file"), 1, "x");
        disk.crash(ALL_KEPT);
        assertThat(content("file")).isEqualTo("axcd");
    }

    @Test
    void namesThatWereNotSynced_areLost() throws IOException {
        Folder folder = changed();
        folder.rename("file", "renamed");
        folder.create("created").close();
        assertThat(folder.list()).containsExactly("created", "renamed");
        disk.crash(NOTHING_KEPT);
        assertThat(disk.files()).containsOnlyKeys("file");
        disk.open().delete("file");
        disk.crash(NOTHING_KEPT);
        assertThat(disk.files()).containsOnlyKeys("file");
    }

    @Test
    void failedFsync_losesDataThatStaysReadableUntilACrash() throws IOException {
        Folder folder = changed();
        disk.failAt(disk.operations() + 2, Fault.EIO);
        DataFile file = folder.open("file");
        assertThatThrownBy(file::force).hasMessage("Input/output error");
        file.force();
        assertThat(content("file")).isEqualTo("ABCDef");
        disk.crash(NOTHING_KEPT);
        assertThat(content("file")).isEqualTo("abcd");
    }

    @Test
    void shortWrite_writesHalfTheBytes() throws IOException {
        Folder folder = changed();
        DataFile file = folder.open("file");
        disk.failAt(disk.operations() + 1, Fault.SHORT_WRITE);
        assertThatThrownBy(() -> write(file, 0, "1234")).hasMessage("No space left on device");
        assertThat(content("file")).isEqualTo("12CDef");
    }

    @Test
    void crashedProcess_canNoLongerAccessTheDisk() throws IOException {
        Folder folder = changed();
        disk.crashAt(disk.operations() + 1);
        assertThatThrownBy(folder::sync).hasMessage("the simulated process is not there any more");
        assertThat(disk.isStruck()).isTrue();
        disk.crash(ALL_KEPT);
        assertThatThrownBy(() -> folder.delete("file")).isInstanceOf(IOException.class);
        assertThat(disk.files()).containsOnlyKeys("file");
    }

    @Test
    void folder_cannotBeOpenedTwice() {
        disk.open();
        assertThatThrownBy(disk::open).isInstanceOf(StoreLockedException.class);
    }
}
