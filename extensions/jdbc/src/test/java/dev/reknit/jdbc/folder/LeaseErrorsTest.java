package dev.reknit.jdbc.folder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.TestDatabase;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaseErrorsTest {
    private final TestDatabase database = TestDatabase.inMemory();

    @Test
    void errorInARenewal_isReportedAndRenewalsContinue() throws IOException {
        try (Environment.Binding here = database.environment.bind();
                JdbcFolder folder = database.open()) {
            database.wire.beforeCommit(() -> {
                throw new OutOfMemoryError("injected");
            });

            database.time.advance(Duration.ofMillis(TestDatabase.LEASE_MILLIS));

            assertThat(database.events.withCode(RuntimeCode.BACKGROUND_TASK_FAILED))
                    .hasSize(1);
            int messages = database.wire.messages();
            database.time.advance(Duration.ofMillis(TestDatabase.LEASE_MILLIS));
            assertThat(database.wire.messages()).isGreaterThan(messages);
            assertThat(folder.outage()).isNull();
        }
    }
}
