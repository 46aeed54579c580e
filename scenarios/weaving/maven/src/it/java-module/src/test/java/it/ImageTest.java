package it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A runtime image that {@code jlink} builds from the woven module and Reknit's modules runs without a JDK. */
class ImageTest {
    @TempDir
    private Path folder;

    private String run(Path program, String... arguments) throws IOException, InterruptedException {
        List<String> command = new java.util.ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String out = new String(process.getInputStream().readAllBytes());
        assertEquals(0, process.waitFor(), out);
        return out.trim();
    }

    @Test
    void linkedProgram_retriesAndRecovers() throws Exception {
        Path image = folder.resolve("image");
        String modules = System.getProperty("jdk.module.path");
        String unused = run(
                Path.of(System.getProperty("java.home"), "bin", "jlink"),
                "--module-path",
                modules,
                "--add-modules",
                "it",
                "--output",
                image.toString());
        Path java = image.resolve("bin").resolve("java");

        assertEquals("module it: 3 attempts, counted to 1", run(java, "-m", "it/it.Main"));
        assertEquals("module it: 3 attempts, counted to 2", run(java, "-m", "it/it.Main"));
    }
}
