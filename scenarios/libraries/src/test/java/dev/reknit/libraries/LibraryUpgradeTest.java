package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * State that old releases of the libraries have written is read by current ones. The POM lists the releases. The
 * program compares each field with a twin.
 */
@Tag("integration")
class LibraryUpgradeTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void valuesOfOlderReleases_areRecoveredAndChanged(Program.Way way) throws Exception {
        Program older = Program.withOlderLibraries(way, folder, "upgrade");
        Program newer = new Program(way, folder, "upgrade");

        assertThat(older.run("Upgrade", "write")).containsExactly("88 values");
        assertThat(newer.run("Upgrade", "read")).containsExactly("88 values");
        assertThat(newer.log()).doesNotContain("RECOVERY_");
    }

    /** Its library objects are also in final fields, and contain objects of the application. */
    @Test
    void objectGraphOfOlderReleases_opensAndContinues() throws Exception {
        Program older = Program.withOlderLibraries(Program.Way.BUILD, folder, "libraries", "dependency");
        Program newer = new Program(Program.Way.BUILD, folder, "libraries", "dependency");

        assertThat(older.run("Libraries", "0", "2", "kill")).containsExactly("checked 2");
        assertThat(newer.run("Libraries", "2", "3", "kill")).containsExactly("checked 3");
        assertThat(newer.log()).doesNotContain("RECOVERY_");
    }
}
