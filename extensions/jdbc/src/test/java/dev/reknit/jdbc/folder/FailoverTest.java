package dev.reknit.jdbc.folder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.StoreUser;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.postgresql.ds.PGSimpleDataSource;

/** The server fails while it is written to, and a synchronous standby takes over. */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Timeout(300)
@Tag("integration")
class FailoverTest {
    /** The number of acknowledged writes; the failover begins after half of them. */
    private static final int ENOUGH = 200;

    private PostgresServer primary;
    private PostgresServer standby;

    @BeforeEach
    void startServers() throws Exception {
        primary = new PostgresServer();
        standby = primary.startSynchronousStandby();
    }

    @AfterEach
    void stopServers() throws Exception {
        standby.close();
        primary.close();
    }

    private void failOver() {
        try {
            primary.kill();
            standby.promote();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void storeInTheDatabase_losesNothingAcknowledged() {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        StoreUser.configure(environment, primary.urlWith(standby), "failed-over", "2s");
        try (Environment.Binding bound = environment.bind();
                Stores stores = Stores.of(environment)) {
            Store store = stores.named("default");
            List<Integer> acknowledged = new ArrayList<>();
            CompletableFuture<Void> failover = null;
            for (int i = 0; i < ENOUGH; i++) {
                int number = i;
                if (i == ENOUGH / 2) {
                    failover = CompletableFuture.runAsync(this::failOver, task -> new Thread(task).start());
                }
                long unused = store.append(1, buffer -> buffer.putInt(number), Durability.SYNC);
                acknowledged.add(number);
            }
            failover.join();
            List<Integer> found = new ArrayList<>();
            store.read(store.first(), (position, type, data) -> found.add(data.getInt()));
            assertThat(found).isEqualTo(acknowledged);
        }
    }

    @Test
    void rowsAndObjects_agree() {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(primary.urlWith(standby));
        Program.createLedger(database);
        try (Program program = new Program(new SimulatedDisk().open(), database)) {
            CompletableFuture<Void> failover = null;
            long acknowledged = 0;
            while (acknowledged < ENOUGH) {
                if (acknowledged == ENOUGH / 2 && failover == null) {
                    failover = CompletableFuture.runAsync(this::failOver, task -> new Thread(task).start());
                }
                try {
                    program.till.atomically(() -> {
                        program.till.deposit(1);
                        program.enter(1);
                    });
                    acknowledged++;
                } catch (StoreException | IllegalStateException nothingHappened) {
                    assertThat(nothingHappened).hasMessageNotContaining("not known");
                }
            }
            failover.join();
            assertThat(program.till.balance()).isEqualTo(acknowledged);
            assertThat(Program.sum(database)).isEqualTo(acknowledged);
        }
    }
}
