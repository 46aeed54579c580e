package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.Dispatch;
import dev.reknit.jdbc.Dispatch.Order;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.samples.postgres.PostgresDatabase;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The copy that replaces the list of an element does not count as an unsaved change of that element. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class LostChangeReportTest {
    private static final Class<?> ORDERS = WovenClasses.load("DatedOrders");
    private static PostgresDatabase server;

    private final DataSource database = new DriverManagerDataSource(server.newSchemaUrl());
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);
    private final Dispatch here = (Dispatch) one.call(() -> Checkpoints.get(ORDERS, "north"));
    private final Dispatch there = (Dispatch) other.call(() -> Checkpoints.get(ORDERS, "north"));
    private Order order;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void openOrder() {
        here.open();
        here.addLine("tea");
        here.addLine("milk");
        order = here.orders().get(0);
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @Test
    void reloadAfterACopy_reportsNothing() {
        there.removeLine("tea");
        Checkpoints.checkpoint(here);
        there.addLine("salt");

        assertThat(here.orders().get(0).lines()).containsExactly("milk", "salt");
        assertThat(one.warnings()).isEmpty();
    }

    @Test
    void listOfAnElement_canBeIterated_whileAnotherProcessChangesIt() {
        for (String each : order.lines()) {
            there.addLine("more " + each);
            assertThat(here.orders()).containsExactly(order);
        }
        assertThat(order.lines()).containsExactly("tea", "milk", "more tea", "more milk");
    }
}
