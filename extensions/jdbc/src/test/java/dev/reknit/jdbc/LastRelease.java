package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the last release from the Git history, for processes that run beside those of this build. */
public final class LastRelease {
    /** The exit code of the build script in a checkout without the release's commit. */
    private static final int NO_HISTORY = 3;

    private LastRelease() {}

    /** Returns the jars of the release with its weaver, the classes of these tests, and their libraries. */
    public static String classPath() throws IOException, InterruptedException {
        Process build = new ProcessBuilder(
                        "bash", "-c", "cd ../.. && . .ci/releases.sh && bash .ci/build-release \"$(last_release 2)\"")
                .redirectError(Redirect.INHERIT)
                .start();
        String checkout = build.inputReader().lines().reduce("", (earlier, last) -> last);
        assumeTrue(build.waitFor() != NO_HISTORY);
        assertThat(build.exitValue()).isZero();
        Stream<String> released = Stream.concat(
                        Stream.of("policies", "state", "store", "backup", "shipping", "durable")
                                .map(each -> "runtime/" + each),
                        Stream.of("annotations", "weaver", "extensions/workflow", "extensions/jdbc"))
                .map(module -> checkout + "/" + module + "/target/*");
        Stream<String> others = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(each -> Path.of(each).getFileName().toString().matches("test-classes|(?!reknit).*\\.jar"));
        return Stream.concat(released, others).collect(Collectors.joining(File.pathSeparator));
    }
}
