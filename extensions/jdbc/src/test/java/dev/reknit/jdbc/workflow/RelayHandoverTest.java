package dev.reknit.jdbc.workflow;

import static dev.reknit.jdbc.Instance.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.engine.Registration;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Child runs and continued runs survive a move of their store.
 *
 * <p>The fixture {@code Relay} has three workflows. {@code relay} starts the child {@code leg}, and waits for it.
 * {@code leg} waits for a message with the topic {@code baton}. {@code laps} receives such a message, publishes a
 * value, and continues as a run that receives a second one.
 */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(1_800)
@Tag("integration")
class RelayHandoverTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    private static PostgresDatabase database;

    private final String url = database.newSchemaUrl();

    @BeforeAll
    static void startServer() throws Exception {
        database = new PostgresDatabase();
    }

    @AfterAll
    static void stopServer() {
        database.close();
    }

    /** The new application, which executes nothing until it is resumed. */
    private static final class Application implements AutoCloseable {
        final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        final Environment.Binding binding = environment.bind();
        final Consumer<String> relay = RelayNode.make("Relay");
        final Registration registration;

        Application(Object place) {
            if (place instanceof Path) {
                environment.configuration().set("reknit.store.default.folder", place.toString());
            } else {
                RelayNode.share(environment, place.toString());
            }
            registration = Engines.register(relay);
        }

        @Override
        public void close() {
            try (binding) {
                Stores.of(environment).close();
                LeaseRegistry.of(environment).close();
            }
        }
    }

    private static WorkflowRun find(String name, String key) {
        return Workflows.find(name, key).orElseThrow();
    }

    /** Leaves a parent that waits for its child, and a run that has continued once. */
    private static void fill(Object place) {
        try (Application application = new Application(place)) {
            application.relay.accept("k");
            Workflows.send("laps", "k", "baton", "first", "1");
            application.registration.resume();
            await(() -> Workflows.find("leg", "k").isPresent()
                    && find("laps", "k").published(String.class).isPresent()
                    && Stream.of("relay", "leg", "laps")
                            .map(each -> find(each, "k"))
                            .allMatch(each -> each.progress().until().isPresent() && each.state() == RunState.WAITING));
        }
    }

    private static void sendBatons() {
        assertThat(Workflows.send("laps", "k", "baton", "first", "1")).isEqualTo(Delivery.DUPLICATE);
        Workflows.send("laps", "k", "baton", "second", "2");
        Workflows.send("leg", "k", "baton", "child");
    }

    private static void checkOutcomes() {
        assertThat(find("relay", "k").await(MAX_WAIT)).isEqualTo("relay of child (new)");
        assertThat(find("laps", "k").await(MAX_WAIT)).isEqualTo("second (new)");
    }

    private static String reknit(Object... arguments) {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed, true);
        String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
        assertThat(Reknit.run(out, out, words)).as("%s", printed).isZero();
        return printed.toString();
    }

    @Test
    void runs_areShownAndCompleted_afterTheirStoreHasMovedToADatabaseAndBack(@TempDir Path root) {
        Path first = root.resolve("first");
        Path last = root.resolve("last");
        String shared = url + "#shared";
        fill(first);
        reknit("copy", first, shared, "--shared", "--move");
        checkShown(shared);
        reknit("copy", shared, last, "--move");
        checkShown(last);
        try (Application application = new Application(last)) {
            sendBatons();
            application.registration.resume();
            checkOutcomes();
        }
    }

    private static void checkShown(Object place) {
        assertThat(reknit("runs", place, "show", "laps", "k"))
                .contains("Published: after first (new)", "continuation")
                .doesNotContain("UNREAD");
        assertThat(reknit("runs", place, "show", "laps", "k", "--json"))
                .contains("\"published\":\"after first (new)\"");
        assertThat(reknit("runs", place, "show", "relay", "k")).contains("waiting: for a child run", "leg \"k\"\n");
        assertThat(reknit("runs", place, "show", "leg", "k"))
                .contains("parent relay")
                .doesNotContain("undo");
    }

    @Test
    void childThatTheCommandLineAbandons_endsTheWaitOfItsParent() {
        fill(url);
        reknit("runs", url + "#shared", "abandon", "leg", "k");
        try (Application application = new Application(url)) {
            application.registration.resume();
            await(() -> find("relay", "k").state() == RunState.FAILED);
            assertThat(find("relay", "k").reason()).contains("The child k of leg was cancelled or abandoned");
        }
    }
}
