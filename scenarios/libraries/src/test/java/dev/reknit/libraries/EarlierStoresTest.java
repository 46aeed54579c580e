package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Opens the store in {@code src/test/resources/a733de17.zip}. That release wrote it with the program {@code earlier} and
 * the argument {@code write}: under its agent, which wove the libraries, and with classes that fell back to replay.
 */
@Tag("integration")
class EarlierStoresTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void wovenLibraryObjectsAndReplayedCalls_openAndContinue(Program.Way way) throws Exception {
        try (FileSystem fixture = FileSystems.newFileSystem(Path.of("src/test/resources/a733de17.zip"))) {
            Path store = Files.createDirectory(folder.resolve("reknit-store"));
            for (Path each : Program.files(fixture.getPath("/"))) {
                Files.copy(each, store.resolve(each.getFileName().toString()));
            }
        }
        Program program = new Program(way, folder, "earlier");

        assertThat(program.run("Earlier", "continue"))
                .containsExactly(
                        "EUR 3.00 USD 9.00 {\"n1\":1.10,\"n2\":2.10,\"none\":null} {1,2} 2 {n1=1.0, n2=2.0} (n2, 2) [1..2]",
                        "[a, bb] replayed 2");
        assertThat(program.run("Earlier", "show"))
                .containsExactly(
                        "EUR 6.00 USD 9.00 {\"n1\":1.10,\"n2\":2.10,\"none\":null,\"n3\":3.10} {1,2,3} 3 {n1=1.0, n2=2.0, n3=3.0} (n3, 3) [1..3]",
                        "[a, bb, ccc] replayed 0");
    }
}
