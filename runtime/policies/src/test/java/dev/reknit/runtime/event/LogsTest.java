package dev.reknit.runtime.event;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Environment;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The output of an application without the agent, with each common logging library. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("integration")
class LogsTest {
    /** Where the build puts the logging libraries that are not on the class path. */
    private static final Path OTHERS = Path.of("target", "logs");

    private static final String LINE =
            "gave up retrying code=GAVE_UP method=LogsTest$Program.fetch(String) attempts=4 reason=\"no attempt left\""
                    + " failure=\"java.io.IOException: no route\"";

    @TempDir
    private Path folder;

    /** The main class of the child process. */
    static final class Program {
        private Program() {}

        public static void main(String[] args) {
            Site site = new Site(Program.class, "fetch(String)");
            Environment.system().publish(new Event.GaveUp(site, 4, "no attempt left", new IOException("no route")));
        }
    }

    /** Returns the output of a process with this class path, another logging library, and some files. */
    private List<String> lines(String log, Path... more) throws Exception {
        List<String> path = new ArrayList<>(Stream.of(more).map(Path::toString).toList());
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(each -> !each.matches(".*(logback|slf4j|log4j)[^/\\\\]*\\.jar") || each.contains(log))
                .forEach(path::add);
        if (Files.isDirectory(OTHERS.resolve(log))) {
            try (Stream<Path> jars = Files.list(OTHERS.resolve(log))) {
                jars.map(Path::toString).forEach(path::add);
            }
        }
        Process process = ChildJvm.java()
                .classPath(String.join(File.pathSeparator, path))
                .main(Program.class)
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        List<String> lines = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        assertThat(process.waitFor()).as(lines.toString()).isZero();
        return lines;
    }

    @Test
    void noSlf4j_logsToStderr() throws Exception {
        assertThat(lines("none"))
                .containsExactly(
                        "reknit: WARN gave up retrying code=GAVE_UP method=LogsTest$Program.fetch(String) attempts=4"
                                + " reason=no attempt left failure=java.io.IOException: no route");
    }

    @Test
    void slf4j17_logsToItsProvider() throws Exception {
        assertThat(lines("slf4j-1.7")).singleElement().asString().endsWith("WARN reknit.retry - " + LINE);
    }

    @Test
    void log4j_receivesKeyValuePairs() throws Exception {
        Files.writeString(folder.resolve("log4j2.properties"), """
                appender.out.type = Console
                appender.out.name = out
                appender.out.layout.type = PatternLayout
                appender.out.layout.pattern = %c %X{attempts} %X{reason} %m%n
                rootLogger.level = info
                rootLogger.appenderRef.out.ref = out
                """);
        assertThat(lines("log4j", folder)).containsExactly("reknit.retry 4 no attempt left " + LINE);
    }

    @Test
    void defaultLogback_logsEachValueOnce() throws Exception {
        assertThat(lines("")).singleElement().asString().endsWith("WARN reknit.retry -- " + LINE);
    }

    @Test
    void logbackWithPairsInItsPattern_logsEachValueOnce() throws Exception {
        assertThat(lines("", logback("%kvp %m%n"))).containsExactly(" " + LINE);
    }

    @Test
    void logbackWithStructuredLines_hasThePairs() throws Exception {
        Files.writeString(folder.resolve("logback.xml"), """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder"/>
                  </appender>
                  <root level="info"><appender-ref ref="out"/></root>
                </configuration>
                """);
        assertThat(lines("", folder)).singleElement().asString().contains("{\"reason\":\"no attempt left\"}");
    }

    private Path logback(String pattern) throws IOException {
        Files.writeString(folder.resolve("logback.xml"), """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%s</pattern></encoder>
                  </appender>
                  <root level="info"><appender-ref ref="out"/></root>
                </configuration>
                """.formatted(pattern));
        return folder;
    }
}
