package dev.reknit.sites;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The shell script and the layout. The tests that start PostgreSQL, S3 and SFTP servers run the launcher too. */
@Timeout(120)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs a POSIX shell script")
class LauncherTest {
    @TempDir
    Path folder;

    private Path copyOfScript() throws Exception {
        Path bin = Files.createDirectories(folder.resolve("my tools/bin"));
        return Files.copy(
                Launcher.HOME.resolve("bin/reknit"), bin.resolve("reknit"), StandardCopyOption.COPY_ATTRIBUTES);
    }

    @Test
    void linksSpacesAndJavaOptions_reachTheCommand() throws Exception {
        Files.createSymbolicLink(folder.resolve("relative"), folder.relativize(copyOfScript()));
        Files.createSymbolicLink(folder.resolve("my tools/lib"), Launcher.HOME.resolve("lib"));
        Path link = Files.createSymbolicLink(folder.resolve("a link"), folder.resolve("relative"));
        Path java = Files.createSymbolicLink(folder.resolve("my java"), Path.of(System.getProperty("java.home")));
        Files.writeString(folder.resolve("my * file"), "text");

        new Launcher(link, folder, Map.of("JAVA_HOME", java.toString(), "JAVA_OPTS", "-Xmx256m -Duser.home=" + folder))
                .run(0, "backup", "my * file", "--to", "~/my backups");

        assertThat(folder.resolve("my backups")).isDirectoryContaining("glob:**.backup");
    }

    @Test
    void copiedScript_asksForALink() throws Exception {
        assertThat(new Launcher(copyOfScript(), folder, Map.of()).run(3)).contains("my tools/lib/reknit.jar", "Link");
    }

    @Test
    void javaMissingOrOld_isReportedWithTheRemedy() throws Exception {
        Launcher byHome = Launcher.in(folder).with(Map.of("JAVA_HOME", folder.toString()));
        Launcher byPath = Launcher.in(folder).with(Map.of("JAVA_HOME", "", "PATH", folder.toString()));
        assertThat(byHome.run(3)).contains("JAVA_HOME is " + folder, "Java 25");
        assertThat(byPath.run(3)).contains("PATH", "Java 25");

        for (String version : List.of("1.8.0_402-b06", "17.0.15+6", "24+36")) {
            Path java = Files.writeString(
                    folder.resolve("java"), "#!/bin/sh\necho 'openjdk full version \"" + version + "\"' >&2\n");
            assertThat(java.toFile().setExecutable(true)).isTrue();
            assertThat(byPath.run(3)).contains("is Java " + version, "Java 25");
        }
    }

    @Test
    void distribution_hasAgentLicenseAndEachClassOnce() throws Exception {
        assertThat(Launcher.HOME.resolve("agent/reknit-agent.jar")).isNotEmptyFile();
        assertThat(Launcher.HOME.resolve("LICENSE")).isNotEmptyFile();
        List<String> classes = new ArrayList<>();
        for (var each : Launcher.HOME.resolve("lib").toFile().listFiles()) {
            try (ZipFile jar = new ZipFile(each)) {
                jar.stream()
                        .map(ZipEntry::getName)
                        .filter(name -> name.matches("[^-]+\\.class"))
                        .forEach(classes::add);
            }
        }
        assertThat(classes).contains("org/postgresql/Driver.class").doesNotHaveDuplicates();
    }
}
