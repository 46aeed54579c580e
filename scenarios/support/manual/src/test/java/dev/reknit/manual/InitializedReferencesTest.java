package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.check.RecoveryCheck;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * A durable object that the initializer of an added field creates is saved with that field. In the source,
 * {@code [[a|b]]} is {@code a} in the first version, and {@code b} in the second.
 */
@Tag("integration")
class InitializedReferencesTest {
    private static final String ACCOUNT = """
            @Checkpointed class Wallet {
                @Key final String id;
                int credit;
                Wallet(String id) { this.id = id; }
                Wallet(String id, int credit) { this.id = id; this.credit = credit; }
                int credit() { return credit; }
            }
            class Profile {
                int visits;
                [[|Wallet wallet = new Wallet(UUID.randomUUID().toString(), 100);]]
            }
            @Checkpointed class Account {
                @Key final String name;
                Profile profile;
                Account(String name) { this.name = name; }
                @Journaled void open() { profile = new Profile(); }
                static Account get() { return Checkpoints.get(Account.class, "ann", Account::new); }
                static void create() { get().open(); }
                [[|@Checkpointed(readOnly = true) Wallet wallet() { return profile.wallet; }
                static Object credit() { return get().wallet().credit(); }]]
            }
            """;

    @Test
    void constructorArguments_surviveACrashAfterTheMigration(
            @TempDir Path folder, @TempDir Path store, @TempDir Path crashed) throws Exception {
        try (RunningBuild old = new RunningBuild(RunningBuild.version(folder, ACCOUNT, 1), store)) {
            old.call("Account", "create");
        }
        Build second = RunningBuild.version(folder, ACCOUNT, 2);
        try (RunningBuild next = new RunningBuild(second, store)) {
            assertThat(next.call("Account", "credit")).isEqualTo(100);
            try (Folder from = RecoveryCheck.pin(store);
                    Folder to = DiskFolder.open(crashed)) {
                StoreCopy.make(from, to);
            }
        }
        try (RunningBuild restarted = new RunningBuild(second, crashed)) {
            assertThat(restarted.call("Account", "credit")).isEqualTo(100);
        }
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void constructorArguments_reachTheNextInstanceOfASharedStore(@TempDir Path folder) throws Exception {
        try (PostgresDatabase database = new PostgresDatabase()) {
            Map<String, String> shared = Map.of("type", "jdbc", "url", database.url(), "shared", "on");
            try (RunningBuild old = new RunningBuild(RunningBuild.version(folder, ACCOUNT, 1), shared)) {
                old.call("Account", "create");
            }
            Build second = RunningBuild.version(folder, ACCOUNT, 2);
            // The instances take turns, because an object that is constructed with "new" is leased to its process.
            for (int i = 0; i < 2; i++) {
                try (RunningBuild next = new RunningBuild(second, shared)) {
                    assertThat(next.call("Account", "credit")).isEqualTo(100);
                }
            }
        }
    }
}
