package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.shared.CustomerProcess.cities;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.jdbc.Customer;
import dev.reknit.jdbc.LastRelease;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Processes of two versions change the same objects. */
@Timeout(1_800)
@Tag("integration")
class SharedRollingUpdateTest {
    @Test
    void fieldOfAnotherVersion_isLoggedOnce() {
        DataSource database = TestDatabase.emptyInMemory();
        Class<?> changed = WovenClasses.load("PlainCustomer", bytes -> bytes.replace("movesSoFar", "movesToday"));
        String customer = SharedNode.CUSTOMER.getName();
        try (SharedNode old = new SharedNode(database).set("acceptLoss", customer + ".movesToday");
                SharedNode updated = new SharedNode(database).set("acceptLoss", customer + ".movesSoFar")) {
            for (int i = 0; i < 6; i++) {
                updated.customer(changed, "c" + i % 2).open("Bath");
                assertThat(old.customer(SharedNode.CUSTOMER, "c" + i % 2).branches())
                        .hasSize(i / 2 + 1);
            }
            assertThat(old.events.of(RecoveryEvent.UnknownFields.class)).hasSize(1);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void processOfTheLastRelease_worksBesideANewOne() throws Exception {
        assumeTrue(PostgresServer.isExpected());
        String classPath = LastRelease.classPath();
        try (PostgresDatabase server = new PostgresDatabase()) {
            String url = server.newSchemaUrl();
            Process old = ChildJvm.java()
                    .classPath(classPath)
                    .main(CustomerProcess.class, url)
                    .redirectError(Redirect.INHERIT)
                    .start();
            List<String> expected;
            try (SharedNode updated = new SharedNode(new DriverManagerDataSource(url))) {
                createByCheckpoints(old, updated);
                expected = changeInTurn(old, updated.customer(SharedNode.CUSTOMER, "dora"));
                assertThat(updated.warnings()).isEmpty();
            } finally {
                old.destroyForcibly().waitFor();
            }
            try (SharedNode successor = new SharedNode(new DriverManagerDataSource(url))) {
                assertThat(cities(successor.customer(SharedNode.CUSTOMER, "dora")))
                        .isEqualTo(expected);
                assertThat(cities(successor.customer(SharedNode.CUSTOMER, "ann")))
                        .containsExactly("York", "Bath", "Ely");
            }
        }
    }

    private static void createByCheckpoints(Process old, SharedNode updated) throws IOException {
        ask(old, "checkpoint ann");
        ask(old, "open ann Bath");
        updated.customer(SharedNode.CUSTOMER, "ann").open("Ely");

        ask(old, "checkpoint bob");
        Checkpoints.checkpoint(updated.customer(SharedNode.CUSTOMER, "cem"));
        for (String key : List.of("bob", "cem")) {
            updated.customer(SharedNode.CUSTOMER, key).open("Bath");
            assertThat(ask(old, "open " + key + " Ely")).isEqualTo("[York, Bath, Ely]");
        }
    }

    private static List<String> changeInTurn(Process old, Customer updated) throws IOException {
        List<String> expected = new ArrayList<>(List.of("York"));
        for (int i = 0; i < 100; i++) {
            updated.open("new" + i);
            if (i % 17 == 3) {
                Checkpoints.checkpoint(updated);
            }
            ask(old, i % 13 == 5 ? "checkpoint dora" : "move dora York");
            expected.addAll(List.of("new" + i, "old" + i));
            assertThat(ask(old, "open dora old" + i)).isEqualTo(expected.toString());
            assertThat(cities(updated)).isEqualTo(expected);
        }
        return expected;
    }

    private static String ask(Process process, String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
        return process.inputReader().readLine();
    }
}
