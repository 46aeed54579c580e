package dev.reknit.gradle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The outputs of several compilers are merged into one folder, in which woven classes replace their originals. */
class MergedOutputTest {
    @TempDir
    private Path folder;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.writeString(folder.resolve(name), text);
    }

    private MergedOutput merged() throws Exception {
        return new MergedOutput(
                Stream.of("java", "kotlin", "scala").map(folder::resolve).toList());
    }

    @Test
    void destination_hasExactlyTheFilesOfAllCompilers() throws Exception {
        write("java/a/A.class", "a");
        write("kotlin/a/B.class", "b");
        write("java/META-INF/services/S", "a.A");
        write("kotlin/META-INF/services/S", "a.B");
        write("out/gone/deep/C.class", "c");

        merged().write(folder.resolve("out"), Map.of("a/B.class", new byte[] {'w'}));

        assertThat(merged().classes()).containsOnlyKeys("a/A.class", "a/B.class");
        assertThat(folder.resolve("out/a/A.class")).hasContent("a");
        assertThat(folder.resolve("out/a/B.class")).hasContent("w");
        assertThat(folder.resolve("out/META-INF/services/S")).hasContent("a.A\na.B");
        assertThat(folder.resolve("out/gone")).doesNotExist();
    }

    @Test
    void classOfTwoCompilers_failsTheBuild() throws Exception {
        write("java/a/A.class", "1");
        write("kotlin/a/A.class", "2");
        assertThatThrownBy(this::merged).hasMessageContaining("a/A.class of another compiler");
    }
}
