package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calendars, classes, blocking queues and other JDK data as state, and comparators in constants. */
@Tag("integration")
class JdkDataTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void failuresKillsAndShutdowns_leaveEveryTypeEqualToTheModel(Way way) throws Exception {
        Program program = new Program(way, folder, "jdk");

        assertThat(program.problems()).isEmpty();
        assertThat(program.run("Data", "0", "2", "kill")).containsExactly("checked 2, replayed 0");
        assertThat(program.run("Data", "2", "4", "exit")).containsExactly("checked 4, replayed 0");
        assertThat(program.run("Data", "4", "5", "kill")).containsExactly("checked 5, replayed 0");
    }

    /** Release 965233e2 ran the program {@code replayed} once. Both of its classes logged calls then. */
    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void classesThatWorkedByReplay_recoverTheirStore(Way way) throws Exception {
        try (FileSystem fixture = FileSystems.newFileSystem(Path.of("src/test/resources/965233e2-replayed.zip"))) {
            Path store = Files.createDirectory(folder.resolve("reknit-store"));
            for (Path each : Program.files(fixture.getPath("/"))) {
                Files.copy(each, store.resolve(each.getFileName().toString()));
            }
        }
        String source = Files.readString(Path.of("src/test/resources/programs/replayed/Replayed.java"));
        Project unchanged = new Project(way, folder).module(source);
        assertThatThrownBy(() -> unchanged.runDespiteErrors("com.acme.Replayed"))
                .hasMessageContainingAll("StateRecoveryException", "Mixed.last", "journal = JournalMode.CALLS");

        Project program = new Project(way, folder)
                .module(source.replace(
                        "@Checkpointed\n    static", "@Checkpointed(journal = JournalMode.CALLS)\n    static"));
        assertThat(program.problems()).isEmpty();
        assertThat(program.runDespiteErrors("com.acme.Replayed"))
                .containsExactly("recovered 2 [a, b] {class java.lang.String=2} true", "mixed 2 b");
        assertThat(program.runDespiteErrors("com.acme.Replayed"))
                .containsExactly("recovered 4 [a, b, a, b] {class java.lang.String=4} true", "mixed 4 b");
        assertThat(program.log().lines().filter(each -> each.contains("ERROR")))
                .allMatch(each -> each.contains("Mixed.last"));
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void secureRandomThatIsNullBetweenCalls_failsNoBuild_whereverItIsReset(Way way) throws Exception {
        Project project = new Project(way, folder).unverified().module("""
                package com.acme;
                @Checkpointed
                public class Dice {
                    private java.security.SecureRandom random = null;
                    private int rolls;

                    static class Cleaner { static void clear(Dice dice) { dice.random = null; } }

                    @Journaled int roll() {
                        random = new java.security.SecureRandom();
                        rolls += 1 + random.nextInt(1);
                        Cleaner.clear(this);
                        return rolls;
                    }

                    public static void main(String[] arguments) {
                        System.out.println(new Dice().roll());
                        Runtime.getRuntime().halt(0);
                    }
                }""");

        assertThat(project.problems()).noneMatch(each -> each.startsWith("ERROR"));
        assertThat(project.run("com.acme.Dice")).containsExactly("1");
        assertThat(project.run("com.acme.Dice")).containsExactly("2");
    }
}
