package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The settings of the guide are all that a service with workflows needs to run on PostgreSQL. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
@Timeout(180)
class ScalingOutTest {
    @AutoClose
    private static PostgresDatabase database;

    /** The pool that the service has for its own rows. */
    enum Pool {
        NONE,
        OF_THE_SAME_DATABASE,
        OF_ANOTHER_DATABASE
    }

    @Checkpointed
    static class Seats {
        private final List<String> log = new ArrayList<>();

        @Journaled
        void note(String entry) {
            log.add(entry);
        }

        @Checkpointed(readOnly = true)
        List<String> log() {
            return List.copyOf(log);
        }
    }

    static class Trips {
        @Workflow(name = "trip")
        String trip(@Key String id) {
            confirm(id);
            return "confirmed " + id;
        }

        @Step
        @Atomic
        void confirm(String id) {
            seats().note("confirmed " + id);
        }
    }

    @Atomic
    static WorkflowRun book(Trips trips, String id, boolean isDeclined) {
        seats().note("held " + id);
        WorkflowRun run = Workflows.start(() -> trips.trip(id));
        if (isDeclined) {
            throw new IllegalStateException("declined");
        }
        return run;
    }

    private static Seats seats() {
        return Checkpoints.singleton(Seats.class);
    }

    @BeforeAll
    static void startServer() throws Exception {
        database = new PostgresDatabase();
    }

    @ParameterizedTest
    @EnumSource
    void runThatAnAtomicCallStarts_commitsAndRollsBackWithIt(Pool pool) throws IOException {
        String url = database.newSchemaUrl();
        ApplicationContextRunner service = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                .withBean(Trips.class, Trips::new)
                .withPropertyValues(settingsOfTheGuide(url));
        if (pool != Pool.NONE) {
            service = service.withUserConfiguration(Rows.class);
        }
        if (pool == Pool.OF_THE_SAME_DATABASE) {
            service = service.withPropertyValues("rows.url=" + url);
        }

        service.run(context -> {
            Trips trips = context.getBean(Trips.class);
            assertThatThrownBy(() -> book(trips, "a", true)).hasMessage("declined");
            assertThat(book(trips, "b", false).await(Duration.ofMinutes(1))).isEqualTo("confirmed b");
        });

        service.run(restarted -> {
            assertThat(seats().log()).containsExactly("held b", "confirmed b");
            assertThat(Workflows.find("trip", "a")).isEmpty();
        });
    }

    private static String[] settingsOfTheGuide(String url) throws IOException {
        List<String> settings = Files.readAllLines(Path.of("../../docs/state/scaling-out.md")).stream()
                .filter(each -> each.matches("reknit\\.store\\.default\\.(?!folder).*"))
                .map(each -> each.replace(".store.", ".stores.").replace(" = ", "="))
                .map(each -> each.contains(".url=") ? "reknit.stores.default.url=" + url : each)
                .toList();
        assertThat(settings).hasSize(3);
        return settings.toArray(String[]::new);
    }
}
