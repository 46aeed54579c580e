package dev.reknit.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;

/** The command line, in the JVM of the test. */
final class Commands {
    private Commands() {}

    /** Runs a command that must succeed. */
    static void run(Object... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int code = Reknit.run(
                writer, writer, Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(code).as("%s", output).isZero();
    }
}
