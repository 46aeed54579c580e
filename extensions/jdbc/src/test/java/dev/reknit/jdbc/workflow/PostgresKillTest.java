package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.runtime.Environment;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.KillSuite;
import dev.reknit.workflow.NodeProcess;
import dev.reknit.workflow.WorkflowNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.core.JdbcTemplate;

/** Kills and freezes processes that share their runs. A lease takes an hour of virtual time. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresKillTest extends KillSuite {
    private static PostgresDatabase server;

    private final VirtualTimeSchema schema = new VirtualTimeSchema(server);

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    /** A process whose atomic steps also insert rows. */
    static final class Node {
        private Node() {}

        public static void main(String[] arguments) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(arguments[0]);
            pool.setMaximumPoolSize(20);
            OrderNode.share(Environment.system(), pool, "1h");
            JdbcTemplate sql = new JdbcTemplate(AtomicDataSource.of(pool));
            WorkflowNode.serve((key, cents) -> sql.update("insert into booking values (?, ?)", key, cents));
        }
    }

    @BeforeEach
    void createTable() {
        schema.sql.execute("create table booking (key varchar, cents bigint)");
    }

    @Override
    protected List<String> arguments() {
        return List.of(Node.class.getName(), schema.url);
    }

    @Override
    protected void outliveLease() {
        schema.advance(Duration.ofHours(1));
    }

    @Override
    protected void assertRows(String key, List<Long> amounts) {
        assertThat(schema.sql.queryForList("select cents from booking where key = ?", Long.class, key))
                .as("rows of %s", key)
                .containsExactlyInAnyOrderElementsOf(amounts);
    }

    @Test
    void twoProcesses_shareOneRunForAKey_andTheSurvivorTakesOverAfterOneLease() throws Exception {
        NodeProcess first = launch();
        NodeProcess second = launch();
        for (int thread = 0; thread < 16; thread++) {
            (thread % 2 == 0 ? first : second).send("call a 5");
        }
        List<String> outcomes = Stream.of(first, second)
                .flatMap(each -> each.await("outcome a ", 8).stream())
                .toList();
        assertThat(effects("charge", "a")).hasSize(1).hasSameElementsAs(outcomes);
        assertThat(second.ask("call a 6")).contains("other arguments");
        assertRows("a", List.of(5L));

        second.send("resume");
        first.send("stop b after1", "call b 5");
        first.await("stopped", 1);
        first.kill();
        outliveLease();
        second.await("charge b", 1);
        assertThat(second.ask("await b")).isIn(effects("charge", "b"));
        assertRows("b", List.of(5L));
    }

    /** The new owner has recorded nothing yet, so only the epoch stops the old one. */
    @Test
    void ownerFrozenPastItsLease_recordsNothingAndCommitsNoRow() throws Exception {
        NodeProcess frozen = launch();
        frozen.send("stop a body", "call a 5");
        frozen.await("stopped", 1);
        outliveLease();
        NodeProcess successor = launch();
        successor.send("stop a body", "resume");
        successor.await("stopped", 1);

        frozen.send("continue");
        frozen.await("left a", 1);
        assertRows("a", List.of());
        assertThat(schema.sql.queryForList("select kind from reknit_step", String.class))
                .containsExactly("START");

        successor.send("continue");
        assertThat(frozen.await("outcome a ", 1)).isEqualTo(successor.await("charge a ", 1));
        assertRows("a", List.of(5L));
    }

    @Test
    void seededDefectWithoutFencing_isDetected() throws Exception {
        seedDefect(PostgresRunStore.class.getName(), "epoch = ? and owner <> ''", "epoch >= ?");
        assertThatThrownBy(this::ownerFrozenPastItsLease_recordsNothingAndCommitsNoRow)
                .hasMessageStartingWith("[rows of");
    }
}
