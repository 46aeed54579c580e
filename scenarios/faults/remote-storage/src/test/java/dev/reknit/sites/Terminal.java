package dev.reknit.sites;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;

public final class Terminal {
    private Terminal() {}

    /** Runs a command, checks its exit code, and returns its output. */
    public static String reknit(int code, Object... arguments) {
        StringWriter said = new StringWriter();
        int ended = Reknit.run(
                new PrintWriter(said),
                new PrintWriter(said),
                Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(ended).as(said.toString()).isEqualTo(code);
        return said.toString();
    }
}
