package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.samples.postgres.PostgresDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manual's programs with keyed objects and transactions print the same in a folder and on a shared store. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class SharedExamplesTest {
    private static final Pattern PROGRAM =
            Pattern.compile("(?ms)^```java\\n([^`]*?public class (\\w+)[^`]*?)^```\\s*^```text\\n(.*?)^```$");

    private static PostgresDatabase database;

    @TempDir
    Path folder;

    @BeforeAll
    static void startDatabase() throws Exception {
        database = new PostgresDatabase();
    }

    @AfterAll
    static void stopDatabase() {
        database.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"state/keyed-objects.md", "state/atomic.md", "state/transactions.md"})
    void program_printsWhatThePageShows(String page) throws Exception {
        Matcher program = program(page);
        for (String settings : List.of("", shared())) {
            try (Terminal terminal = new Terminal(folder)) {
                assertThat(run(terminal, program.group(1), program.group(2), settings))
                        .as(settings)
                        .isEqualToNormalizingNewlines(program.group(3));
            }
        }
    }

    @Test
    void objectsFromNew_areLoggedBeforeTheirTransactionIsRejected() throws Exception {
        Matcher program = program("state/atomic.md");
        String withNew = program.group(1).replace("Checkpoints.get(Account.class, ", "new Account(");
        try (Terminal terminal = new Terminal(folder)) {
            assertThatThrownBy(() -> run(terminal, withNew, program.group(2), shared()))
                    .isInstanceOf(AssertionError.class);
            assertThat(terminal.errors())
                    .containsOnlyOnce("SHARED_OBJECT_OWNED")
                    .containsSubsequence("SHARED_OBJECT_OWNED", "RefusedCallException");
        }
    }

    private static Matcher program(String page) {
        Matcher program = PROGRAM.matcher(Page.of(page).text());
        assertThat(program.find()).isTrue();
        return program;
    }

    private static String shared() {
        return """
                reknit.store.default.type = jdbc
                reknit.store.default.url = %s
                reknit.store.default.shared = on
                """.formatted(database.newSchemaUrl());
    }

    private String run(Terminal terminal, String source, String main, String settings) throws Exception {
        Files.writeString(folder.resolve(main + ".java"), source);
        terminal.configure(settings);
        terminal.build();
        return terminal.output(main, List.of());
    }
}
