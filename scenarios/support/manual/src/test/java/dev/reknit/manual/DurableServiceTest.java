package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.samples.postgres.PostgresDatabase;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide to a durable service, and the one that continues it. */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class DurableServiceTest {
    @TempDir
    Path folder;

    @Test
    void everyCommand_printsWhatThePageShows() throws Exception {
        try (Terminal terminal = new Terminal(folder)) {
            assertThat(terminal.follow(Page.of("state/durable-service.md").text()))
                    .isGreaterThan(8);
        }
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void service_goesToThreeInstancesAndBack() throws Exception {
        try (PostgresDatabase database = new PostgresDatabase();
                Terminal terminal = new Terminal(folder)) {
            terminal.follow(Page.of("state/durable-service.md").text());
            String guide = Page.of("state/scaling-out.md")
                    .text()
                    .replace("jdbc:postgresql://localhost/stock?user=stock", database.url());
            assertThat(terminal.follow(guide)).isGreaterThan(15);
            assertThat(terminal.errors()).doesNotContain("SHARED_OBJECT_OWNED", "ERROR");
        }
    }
}
