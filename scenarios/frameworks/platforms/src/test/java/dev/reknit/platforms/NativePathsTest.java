package dev.reknit.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.text.Texts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command line accepts and prints paths as the operating system writes them. */
class NativePathsTest {
    private static final List<String> FILES = List.of("conf/keys", "conf/other", "confkeys", "[draft]");

    @TempDir
    Path folder;

    private Path data;
    private Path backups;

    @BeforeEach
    void createFiles() throws IOException {
        data = folder.toRealPath().resolve("private/data");
        backups = folder.resolve("backups");
        Files.createDirectories(data.resolve("conf"));
        for (String each : FILES) {
            Files.writeString(data.resolve(each), each);
        }
    }

    /** In a pattern, {@code |} stands for the separator of the platform, and {@code DATA} for the absolute folder. */
    @ParameterizedTest
    @ValueSource(strings = {"conf|keys", "conf/keys", ".|conf|keys|", "conf|*ys", "**|keys", "DATA|conf|keys"})
    void exclusionWithSeparators_applies(String pattern) {
        assertThat(excludedBy(pattern.replace("|", File.separator).replace("DATA", data.toString())))
                .containsExactly("conf/keys");
    }

    @Test
    void escapedBrackets_areLiteral() {
        assertThat(excludedBy("\\[draft\\]")).containsExactly("[draft]");
    }

    @Test
    void backslashBeforeALetter_separatesOnlyOnWindows() {
        assertThat(excludedBy("conf\\keys")).containsExactly(OS.WINDOWS.isCurrentOs() ? "conf/keys" : "confkeys");
    }

    @Test
    @EnabledOnOs(value = OS.WINDOWS, disabledReason = "Patterns ignore case only on Windows")
    void absoluteExclusionInAnotherCase_applies() {
        assertThat(excludedBy(data.resolve("conf/keys").toString().toUpperCase(Locale.ROOT)))
                .containsExactly("conf/keys");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Creating a symbolic link needs a privilege")
    void lostSourceBelowALink_isFound() throws IOException {
        Path linked = Files.createSymbolicLink(folder.resolve("var"), data.getParent())
                .resolve("data");
        Commands.run("backup", linked, "--to", backups);
        Files.move(data, folder.resolve("lost"));

        Commands.run("restore", backups, "--of", linked, "--to", linked);

        assertThat(data.resolve("conf/keys")).hasContent("conf/keys");
    }

    @Test
    void endOfASourceWithSlashes_isFound() {
        Commands.run("backup", data, "--to", backups);

        Commands.run("restore", backups, "--of", "private/data" + File.separator, "--to", folder.resolve("copy"));

        assertThat(folder.resolve("copy/conf/keys")).hasContent("conf/keys");
    }

    @Test
    void readOnlyFiles_areReplacedAndDeletedByARestore() throws IOException {
        Commands.run("backup", data, "--to", backups);
        for (String each : List.of("conf/keys", "new")) {
            assertThat(Files.writeString(data.resolve(each), "later").toFile().setReadOnly())
                    .isTrue();
        }

        Commands.run("restore", backups, "--to", data, "--replace");

        assertThat(data.resolve("conf/keys")).hasContent("conf/keys");
        assertThat(data.resolve("new")).doesNotExist();
    }

    @Test
    @EnabledOnOs(value = OS.WINDOWS, disabledReason = "Other shells use single quotes")
    void suggestedArguments_areQuotedForWindows() {
        assertThat(Texts.argument("C:\\data")).isEqualTo("C:\\data");
        assertThat(Texts.argument("C:\\my data\\")).isEqualTo("\"C:\\my data\\\\\"");
    }

    private List<String> excludedBy(String pattern) {
        Path copy = folder.resolve("copy");
        Commands.run("backup", data, "--to", backups, "--exclude", pattern);
        Commands.run("restore", backups, "--to", copy);
        return FILES.stream().filter(each -> !Files.exists(copy.resolve(each))).toList();
    }
}
