package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.spi.ToolProvider;

/** Compiles sources that a test has written. */
final class Javac {
    private Javac() {}

    /** Writes the classes below the folder of their source. */
    static void compile(Path source, String classPath) {
        String[] arguments = {
            "-proc:none", "-cp", classPath, "-d", source.getParent().toString(), source.toString()
        };
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }
}
