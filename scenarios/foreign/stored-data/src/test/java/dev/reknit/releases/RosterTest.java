package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.journal.records.Declaration;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build reads the constants with data and the split index of a pack that a release stored, and replays its command
 * with a failed nested call.
 */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the fixtures record paths under /proc/self/cwd")
class RosterTest {
    /** The type of a record that begins the next one in a pack. */
    private static final int PART = 18;

    @TempDir
    Path folder;

    static void write(Path folder) throws IOException {
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            application.run("roster write");
        }
    }

    @Test
    void storeOfThisBuild_isContinued() throws IOException {
        write(folder);
        check();
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withRoster")
    void store_isContinued(Release release) throws IOException {
        release.unpack("roster", folder);
        check();
    }

    private void check() throws IOException {
        checkRecords(folder.resolve("reknit-store"));

        Files.createFile(folder.resolve("raised"));
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            assertThat(application.run("reknit verify reknit-store", "roster bob"))
                    .isEqualTo("north [ann clerk 12, bob clerk 15] [nobody] 50");
        }
    }

    private static void checkRecords(Path folder) throws IOException {
        assertThat(Freeze.contents(folder).contains("com.acme.released.Roster$Roles.CLERK"))
                .as("has the qualified name of a constant")
                .isTrue();
        List<Integer> parts = new ArrayList<>();
        List<Declaration> declarations = new ArrayList<>();
        List<JournalRecord> journal = new ArrayList<>();
        try (Store store = FolderStore.open(folder, FolderStoreSettings.DEFAULTS)) {
            store.snapshots()
                    .forEach(each -> store.readSnapshot(each, (number, type, data) -> {
                        if (type == PART) {
                            parts.add(data.remaining() >> 10);
                        }
                    }));
            store.read(store.first(), JournalRecord.reader(record -> {
                if (record instanceof JournalRecord.Declared declared) {
                    declarations.add(declared.declaration());
                }
                journal.add(record);
            }));
        }
        assertThat(parts)
                .as("KiB in the leading records of the index")
                .hasSizeGreaterThan(1)
                .containsOnly(16);
        assertThat(declarations)
                .filteredOn(each -> each.name().equals("roster"))
                .last()
                .matches(Declaration::restoresTransients);
        assertThat(journal).last().as("the pending command").isInstanceOf(JournalRecord.Call.class);
    }
}
