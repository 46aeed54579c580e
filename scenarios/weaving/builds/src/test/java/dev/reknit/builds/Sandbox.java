package dev.reknit.builds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A shell in a network namespace that has only a loopback interface. Gradle binds to all addresses, so it must not run
 * outside of one. All builds are offline, and share one daemon that stops when the shell's input ends.
 */
final class Sandbox implements AutoCloseable {
    static final String VERSION = System.getProperty("builds.version");
    static final Path STAGED = Path.of("target/repository").toAbsolutePath();
    static final Path LOCAL = Path.of(System.getProperty("builds.localRepository"));

    private static final String JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private final Path log = Path.of("target/build.log").toAbsolutePath();
    private final Process shell;
    private final Writer commands;
    private final BufferedReader statuses;

    /** The exit status and output of a build. */
    record Build(boolean succeeded, String output) {
        String success() {
            assertThat(succeeded).as(output).isTrue();
            return output;
        }

        String failure() {
            assertThat(succeeded).as(output).isFalse();
            return output;
        }
    }

    Sandbox() throws Exception {
        Path home = Path.of("target/gradle-home").toAbsolutePath();
        write(home.resolve("gradle.properties"), """
                org.gradle.jvmargs=-Xmx2g -XX:ReservedCodeCacheSize=256m %s
                org.gradle.workers.max=1
                org.gradle.caching=true
                org.gradle.configuration-cache=true
                org.gradle.vfs.watch=false
                kotlin.compiler.execution.strategy=in-process
                """.formatted(JVM));
        ProcessBuilder builder = new ProcessBuilder(
                        "unshare",
                        "--map-root-user",
                        "--net",
                        "sh",
                        "-c",
                        "ip link set lo up || exit; sh; \"$GRADLE\" --offline --stop >/dev/null")
                .redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of(
                        "GRADLE",
                        Path.of(System.getProperty("gradle.home"), "bin", "gradle")
                                .toString(),
                        "GRADLE_USER_HOME",
                        home.toString(),
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "JAVA_TOOL_OPTIONS",
                        JVM));
        shell = builder.start();
        commands = shell.outputWriter();
        statuses = shell.inputReader();
    }

    Build gradle(Path project, String arguments) throws IOException {
        return run(project, "\"$GRADLE\" --offline --console=plain " + arguments);
    }

    Build maven(Path project, String arguments) throws IOException {
        Path settings = log.resolveSibling("settings.xml");
        write(
                settings,
                "<settings><mirrors><mirror><id>machine</id><mirrorOf>*</mirrorOf><url>" + LOCAL.toUri()
                        + "</url></mirror></mirrors></settings>");
        return run(
                project,
                "mvn -B -q -nsu -s " + quoted(settings) + " -gs " + quoted(settings) + " -Dmaven.repo.local="
                        + quoted(STAGED) + " " + arguments);
    }

    private Build run(Path project, String command) throws IOException {
        commands.write("cd " + quoted(project) + " && timeout 900 " + command + " </dev/null >" + quoted(log)
                + " 2>&1; echo $?\n");
        commands.flush();
        String status = statuses.readLine();
        assertThat(status).as("the shell in the network namespace").matches("\\d+");
        return new Build(status.equals("0"), Files.readString(log));
    }

    private static String quoted(Path path) {
        return "'" + path.toString().replace("'", "'\\''") + "'";
    }

    /** Writes Gradle's settings, with the staged repositories and a build cache beside the project. */
    static void settings(Path project, String more) throws IOException {
        String repositories =
                "repositories { maven { url = '%s' }; maven { url = '%s' } }".formatted(STAGED.toUri(), LOCAL.toUri());
        write(project.resolve("settings.gradle"), """
                pluginManagement { %s; plugins { id 'dev.reknit' version '%s' } }
                dependencyResolutionManagement { %s }
                buildCache { local { directory = new File(rootDir, '../cache') } }
                rootProject.name = 'shop'
                %s
                """.formatted(repositories, VERSION, repositories, more));
    }

    /** Writes a file if its text differs; empty text deletes it. */
    static void write(Path file, String text) throws IOException {
        if (text.isEmpty()) {
            Files.deleteIfExists(file);
        } else if (!Files.exists(file) || !Files.readString(file).equals(text)) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
        }
    }

    @Override
    public void close() throws Exception {
        commands.close();
        assertThat(shell.waitFor(2, TimeUnit.MINUTES))
                .as("the daemon has stopped")
                .isTrue();
    }
}
