package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.Instance;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.CollectorNode;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Counts the runs that PostgreSQL looks up for the polls of one run, beside the backlog of another process. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresBacklogTest {
    @AutoClose
    private static PostgresServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @Test
    void claimForATenant_readsNoBacklogOfAnother() {
        String url = server.newSchemaUrl();
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        RelayNode.share(environment, url + "&ApplicationName=claims");
        try (Environment.Binding here = environment.bind()) {
            Engines.register(CollectorNode.class).close();
            RunStore store = Engines.stores().get("default");
            sql.execute("insert into reknit_run select id, 'job', n, gen_random_uuid(), -1, 'WAITING', 0, n, 0, 0, 0,"
                    + " false, '', '', 0, case when n > 50000 then 'quiet' else 'noisy' end"
                    + " from reknit_run_store, generate_series(1, 50020) n; analyze reknit_run");
            for (int i = 0; i < 20; i++) {
                assertThat(store.dueTenants(Set.of("job#1"), "noisy", 5)).containsExactly("quiet", "noisy");
                assertThat(store.claim(Set.of("job#1"), "quiet", 1, true))
                        .extracting(StoredRun::tenant)
                        .containsExactly("quiet");
            }
        } finally {
            Stores.of(environment).close();
            LeaseRegistry.of(environment).close();
        }
        Instance.await(() -> sql.queryForList("select 1 from pg_stat_activity where application_name = 'claims'")
                .isEmpty());

        // The upkeep may count all runs once, and the close releases those that it owns.
        String rows =
                "select seq_tup_read + idx_tup_fetch from pg_stat_user_tables where relid = 'reknit_run'::regclass";
        assertThat(sql.queryForObject(rows, Long.class)).isBetween(20L, 5 * 50_000L);
    }

    @Test
    void poll_looksUpNoRunOfAnotherProcess() {
        String url = server.newSchemaUrl();
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        RelayNode.share(environment, url + "&ApplicationName=polls");
        try (Environment.Binding here = environment.bind()) {
            Engines.register(CollectorNode.class).close(); // Opens the store, and leaves its upkeep idle.
            RunStore store = Engines.stores().get("default");
            StoredRun run = store.begin(
                    new StoredRun("own", "k", UUID.randomUUID(), 1, RunState.RUNNING, 0, 0, 1000, 1, 1, false, ""),
                    new StoredRecord(0, 0, StoredRecord.Kind.START, "", 0, 0, "", new byte[1]));
            try (RunStore.Feed feed = store.inbox().open(run)) {
                assertThat(feed.poll()).isEmpty();
                sql.execute("insert into reknit_message select id, gen_random_uuid(), 'other', n, 'topic', 0, "
                        + Long.MAX_VALUE + ", true, '', '' from reknit_run_store, generate_series(1, 3000) n");
                for (int i = 0; i < 10; i++) {
                    UUID id = UUID.randomUUID();
                    store.inbox().send(new RunStore.Message(id, "own", "k", "topic", 0, Long.MAX_VALUE, new byte[1]));
                    assertThat(feed.poll()).extracting(RunStore.Message::id).containsExactly(id);
                }
            }
        } finally {
            Stores.of(environment).close();
            LeaseRegistry.of(environment).close();
        }
        // A session reports its statistics when it ends.
        Instance.await(() -> sql.queryForList("select 1 from pg_stat_activity where application_name = 'polls'")
                .isEmpty());
        String lookups = "select seq_scan + idx_scan from pg_stat_user_tables where relid = 'reknit_run'::regclass";
        assertThat(sql.queryForObject(lookups, Long.class)).isBetween(10L, 10_000L);
    }
}
