package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.weaver.ReknitPlugin;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;

/** Builds the last release from the Git history, for processes that run beside those of this build. */
public final class LastRelease {
    /** The exit code of the build script in a checkout without the release's commit. */
    private static final int NO_HISTORY = 3;

    private LastRelease() {}

    /** Returns the jars of the release with its weaver, the classes of these tests, and their libraries. */
    public static String classPath() throws IOException, InterruptedException {
        return classPath("");
    }

    /** Does the same for the release with the given commit, or for the last one if the commit is empty. */
    public static String classPath(String commit) throws IOException, InterruptedException {
        String script = "cd ../.. && . .ci/releases.sh && bash .ci/build-release \"${1:-$(last_release 2)}\"";
        Process build = new ProcessBuilder("bash", "-c", script, "bash", commit)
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

    /**
     * Compiles a source file of these tests, and weaves it with the weaver on a class path, since a release runs only
     * the classes that it has woven. Returns the woven classes, followed by that class path.
     */
    public static String withWoven(String classPath, Path source, Path folder)
            throws IOException, InterruptedException {
        Path plain = Files.createTempDirectory(folder, "plain");
        Path woven = Files.createTempDirectory(folder, "woven");
        String[] options = {
            "-proc:none", "-implicit:none", "-cp", System.getProperty("java.class.path"), "-d", "" + plain, "" + source
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                .isZero();
        Process weaving = ChildJvm.java()
                .classPath(plain + File.pathSeparator + classPath)
                .main(Weaving.class, plain, woven)
                .redirectErrorStream(true)
                .start();
        List<String> output = weaving.inputReader().lines().toList();
        assertThat(weaving.waitFor()).as("%s", output).isZero();
        return woven + File.pathSeparator + classPath;
    }

    static final class Weaving {
        private Weaving() {}

        /** Takes the folders of the plain and of the woven classes. */
        public static void main(String[] folders) throws IOException {
            new Plugin.Engine.Default()
                    .with(ClassFileLocator.ForClassLoader.ofSystemLoader())
                    .apply(new File(folders[0]), new File(folders[1]), new Plugin.Factory.Simple(new ReknitPlugin()));
        }
    }
}
