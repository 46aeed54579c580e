package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens the stores in {@code src/test/resources}, each of which is named after the release that wrote it. */
@Tag("integration")
class EarlierStoresTest {
    @TempDir
    Path folder;

    /**
     * The release ran the program {@code earlier} with the argument {@code write}: under its agent, which wove the
     * libraries, and with classes that fell back to replay.
     */
    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void wovenLibraryObjectsAndReplayedCalls_openAndContinue(Program.Way way) throws Exception {
        unpack("a733de17", folder);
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

    /**
     * The release ran the program {@code libraries} with the arguments {@code 0 2 exit} and then {@code 2 3 kill}, so
     * the store has a checkpoint and later records. The program compares each field with a reference model.
     */
    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void serializedFormsOfLibraryObjects_openAndContinue(Program.Way way) throws Exception {
        unpack("965233e2", folder);

        assertThat(new Program(way, folder, "libraries", "dependency").run("Libraries", "3", "4", "exit"))
                .containsExactly("checked 4");
    }

    /**
     * The release ran the program {@code caches} with the argument 200, woven in each way. All commands are pending,
     * and one has saved what its failed nested call left in transient fields.
     */
    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void commandsThatUseTransientFields_replayAsTheyRan(Program.Way way) throws Exception {
        unpack("a7a41f09-caches-" + way.name().toLowerCase(Locale.ROOT), folder);
        Program program = new Program(way, folder, "caches");
        assertThat(program.run("Caches", "300")).containsExactly("13 [cheapest 5, 213 true true]");
        assertThat(program.run("Caches", "300"))
                .containsExactly("26 [cheapest 5, 213 true true, cheapest 5, 26 false false]");
    }

    static void unpack(String release, Path folder) throws IOException {
        try (FileSystem fixture = FileSystems.newFileSystem(Path.of("src/test/resources", release + ".zip"))) {
            Path store = Files.createDirectory(folder.resolve("reknit-store"));
            for (Path each : Program.files(fixture.getPath("/"))) {
                Files.copy(each, store.resolve(each.getFileName().toString()));
            }
        }
    }
}
