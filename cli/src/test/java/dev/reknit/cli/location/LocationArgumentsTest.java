package dev.reknit.cli.location;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import dev.reknit.cli.Shelf;
import dev.reknit.runtime.durable.backup.BackupTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Arguments that name a file, folder or store are validated before a command changes anything. */
class LocationArgumentsTest {
    @TempDir
    Path folder;

    /** {@code --of} only selects among the sources of existing backups. */
    @Test
    void everyArgumentThatNamesALocation_isConverted() {
        assertThat(new CommandLine(Reknit.class)
                        .getSubcommands().values().stream()
                                .flatMap(each -> each.getCommandSpec().args().stream())
                                .filter(each ->
                                        each.paramLabel().matches("FOLDER|FILE|TARGET|SITE|PLACE|MEMBERS|STORE|URL"))
                                .filter(each -> !(each instanceof OptionSpec option
                                        && option.longestName().equals("--of"))))
                .hasSizeGreaterThan(30)
                .allMatch(each -> each.type() == Path.class
                        || each.type() == BackupTarget.class
                        || Stream.of(each.converters())
                                .anyMatch(converter -> converter.getClass().getNestHost() == LocationArguments.class));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "backup NEW --to BAD",
                "backup BAD --to NEW",
                "restore NEW --to BAD",
                "copy NEW BAD",
                "list NEW --key-file BAD",
                "list NEW BAD",
                "takeover NEW --to NEW --backups BAD"
            })
    void badLocation_isAUsageErrorWithoutSecretsOrEffects(String command) {
        for (String bad : new String[] {"s3://id:hush@bucket/shop", "jdbc:h2:x;password=hush", "", folder + "/${X}"}) {
            Shelf.Said said = Shelf.run(Stream.of(command.split(" "))
                    .map(each -> each.replace("NEW", folder + "/new").replace("BAD", bad))
                    .toArray());

            assertThat(said.code()).as(said.err()).isEqualTo(2);
            assertThat(said.err()).doesNotContain("hush");
            assertThat(folder).isEmptyDirectory();
        }
    }

    @Test
    void fileUrlsAndQuotes_areReadAsMeant() throws IOException {
        Path data = Files.createDirectory(folder.resolve("my data"));
        Files.writeString(data.resolve("a"), "text");

        Shelf.run("backup", data.toUri(), "--to", folder.resolve("backups"));
        Shelf.run(
                "restore",
                "'" + folder + "/backups'",
                "--of",
                data.toUri(),
                "--to",
                folder.resolve("my copy").toUri());

        assertThat(folder.resolve("my copy/a")).hasContent("text");
    }
}
