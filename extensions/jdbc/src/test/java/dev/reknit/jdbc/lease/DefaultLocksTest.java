package dev.reknit.jdbc.lease;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.LeaderOnly;
import dev.reknit.jdbc.JdbcStore;
import dev.reknit.jdbc.StoreUser;
import dev.reknit.jdbc.folder.JdbcStoreContractTest;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.Stores;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** Processes that configure nothing for their locks. */
@Timeout(300)
class DefaultLocksTest {
    @TempDir
    Path folder;

    /**
     * Sets system properties, and answers each line with its token as the leader, 0, or the message of a refusal. On 1
     * it binds a store first.
     */
    static final class Job {
        private Job() {}

        public static void main(String[] properties) {
            for (String each : properties) {
                System.setProperty(each.split("=", 2)[0], each.split("=", 2)[1]);
            }
            Guard job = Guard.of("job", policy(LeaderOnly.class).with(LeaderOnly::value, "job"));
            for (Scanner lines = new Scanner(System.in); lines.hasNextInt(); ) {
                try {
                    if (lines.nextInt() == 1) {
                        PGSimpleDataSource database = new PGSimpleDataSource();
                        database.setUrl(System.getProperty("url"));
                        String name = System.getProperty("store", "orders");
                        Stores.of(Environment.system())
                                .bind(name, JdbcStore.open(database, name, JdbcStoreContractTest.PLAIN));
                    }
                    AtomicLong token = new AtomicLong();
                    job.run(() -> token.set(Lease.token()));
                    System.out.println(token);
                } catch (IllegalStateException refused) {
                    System.out.println(refused.getMessage());
                }
            }
        }
    }

    /** Starts a {@code Job} with the given home and temporary folders. Its {@code append} sends one line. */
    private StoreUser start(String home, String temporary, String... properties) throws IOException {
        List<String> all = new ArrayList<>(List.of(properties));
        all.add("user.home=" + Files.createDirectories(folder.resolve(home)));
        all.add("java.io.tmpdir=" + Files.createDirectories(folder.resolve(temporary)));
        return StoreUser.start(Job.class, all.toArray(String[]::new));
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    @Tag("integration")
    void containersThatShareAStore_haveOneLeader() throws Exception {
        try (PostgresServer server = new PostgresServer();
                StoreUser configured =
                        start("a", "a", "reknit.store.orders.type=jdbc", "reknit.store.orders.url=" + server.url());
                StoreUser binding = start("b", "b", "url=" + server.url())) {
            assertThat(configured.append(0)).matches("[0-9]{13}");
            assertThat(binding.append(0)).as("before it has a store").contains("reknit.locks.type");
            assertThat(binding.append(1)).isEqualTo("0");
        }
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    @Tag("integration")
    void stagingAndProductionOnOneMachine_bothLead_andKeepTheirLockStore() throws Exception {
        String type = "reknit.store.orders.type=jdbc";
        try (PostgresServer one = new PostgresServer();
                PostgresServer other = new PostgresServer();
                StoreUser staging = start("home", "tmp", type, "reknit.store.orders.url=" + one.url());
                StoreUser production = start(
                        "home",
                        "tmp",
                        type,
                        "reknit.store.orders.url=" + other.url(),
                        "url=" + other.url(),
                        "store=default")) {
            assertThat(staging.append(0)).matches("[0-9]{13}");
            assertThat(production.append(0)).matches("[0-9]{13}");
            assertThat(production.append(1)).contains("Bind it before the first call");
        }
    }

    @Test
    @Tag("integration")
    void withoutASetting_theJobIsRefused_andWithTheTypeFolder_oneProcessLeads() throws Exception {
        try (StoreUser unset = start("home", "tmp");
                StoreUser leader = start("home", "tmp", "reknit.locks.type=folder");
                StoreUser other = start("home", "other tmp", "reknit.locks.type=folder")) {
            assertThat(unset.append(0)).contains("reknit.locks.type = jdbc", "reknit.locks.type = folder");
            assertThat(folder.resolve("home")).isEmptyDirectory();

            assertThat(leader.append(0)).matches("[0-9]{13}");
            assertThat(other.append(0)).isEqualTo("0");
        }
    }
}
