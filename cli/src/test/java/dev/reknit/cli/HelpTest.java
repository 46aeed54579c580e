package dev.reknit.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;

class HelpTest {
    private static final List<Help.Entry> ENTRIES =
            Help.GROUPS.stream().flatMap(each -> each.entries().stream()).toList();

    @Test
    void overview_hasEachCommandInOneGroupAndExamples() {
        assertThat(ENTRIES)
                .extracting(Help.Entry::name)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Reknit.class.getAnnotation(Command.class).subcommands())
                                .map(each -> each.getAnnotation(Command.class).name())
                                .toList());
        assertThat(Shelf.run("help")).isEqualTo(Shelf.run("--help"));
        assertThat(Shelf.run("help").out())
                .containsSubsequence("Back up and restore:", "  restore ", "Examples:", "reknit help COMMAND");
    }

    @Test
    void helpOfACommand_hasExamplesAndRefersToNoFileOfTheSources() {
        for (Help.Entry each : ENTRIES) {
            Shelf.Said said = Shelf.run("help", each.name());

            assertThat(said.code()).as(each.name()).isZero();
            assertThat(said.out())
                    .contains("Usage: reknit " + each.name(), "Examples:\n  reknit " + each.name())
                    .doesNotContain("docs/");
        }
        assertThat(Shelf.run("help", "restore").out()).contains("REPOSITORY").doesNotContain("TARGET");
    }

    @Test
    void examples_areValidArguments() {
        for (Help.Entry entry : ENTRIES) {
            // A database URL needs the drivers of the distribution.
            entry.examples().stream().filter(each -> !each.startsWith("jdbc:")).forEach(each -> {
                String[] words = (entry.name() + " " + each).split(" ");
                assertThatCode(() -> Reknit.parser(words).parseArgs(words))
                        .as("%s %s", entry.name(), each)
                        .doesNotThrowAnyException();
            });
        }
    }

    @Test
    void helpOfAnUnknownCommand_isAUsageError() {
        Shelf.Said said = Shelf.run("help", "frobnicate");

        assertThat(said.code()).isEqualTo(2);
        assertThat(said.err()).contains("There is no command frobnicate");
    }
}
