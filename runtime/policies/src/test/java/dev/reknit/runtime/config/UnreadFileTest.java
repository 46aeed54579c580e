package dev.reknit.runtime.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stores and locks do not open while the configuration file in the working directory exists but has never been read
 * successfully.
 */
class UnreadFileTest {
    private static final String MALFORMED = "reknit.store.default.user = corp\\ulla";

    @Test
    void malformedFile_isRejectedUntilItWasReadOnce(@TempDir Path folder) {
        World world = new World(folder);
        world.write(MALFORMED);
        assertThatThrownBy(() -> check(world)).hasMessageContainingAll("store a", world.file.toString(), "line 1");

        for (String each : new String[] {"reknit.store.default.user = ulla", MALFORMED}) {
            world.write(each);
            world.configuration.reload();
            assertThatCode(() -> check(world)).doesNotThrowAnyException();
        }
    }

    @Test
    void directoryInPlaceOfTheFile_isRejectedUntilItIsRemoved(@TempDir Path folder) throws IOException {
        World world = new World(folder);
        Files.createDirectory(world.file);
        assertThatThrownBy(() -> check(world)).hasMessageContaining(world.file.toString());

        Files.delete(world.file);
        world.configuration.reload();
        assertThatCode(() -> check(world)).doesNotThrowAnyException();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
    void danglingLink_isRejected(@TempDir Path folder) throws IOException {
        World world = new World(folder);
        Files.createSymbolicLink(world.file, folder.resolve("unmounted"));
        assertThatThrownBy(() -> check(world)).hasMessageContaining("missing file");
    }

    @Test
    void inaccessibleWorkingDirectory_countsAsNoFile(@TempDir Path folder) throws IOException {
        World world = new World(Files.createFile(folder.resolve("not a directory")));
        assertThatCode(() -> check(world)).doesNotThrowAnyException();
    }

    private static void check(World world) {
        world.configuration.checkKeys("store a", "reknit.store.a.", List.of("folder", "user"), null);
    }
}
