package dev.reknit.jdbc.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.Reknit;
import dev.reknit.jdbc.Wallet;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The backup of a shared store is one copy of one moment, with the runs. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(600)
@Tag("integration")
class SharedBackupTest {
    private static final long SEED = Long.getLong("reknit.seed", 1);
    private static final List<String> OWNERS = List.of("ann", "bob", "cy", "dee");

    private static PostgresServer server;

    private final String shared = server.newSchemaUrl() + "#shared";

    @TempDir
    Path root;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    private static String reknit(int code, Object... arguments) {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed, true);
        int actual =
                Reknit.run(out, out, Stream.of(arguments).map(Object::toString).toArray(String[]::new));
        assertThat(actual).as(printed.toString()).isEqualTo(code);
        return printed.toString();
    }

    private Path backups() {
        return root.resolve("backups");
    }

    private void fill() {
        try (Service service = new Service(shared)) {
            OWNERS.forEach(each -> service.wallet(each).add(100));
        }
    }

    /** Makes transfers and starts runs, which are numbered without gaps. */
    private void work(String name, AtomicBoolean goesOn, Semaphore progress) {
        Random random = new Random(SEED + name.hashCode());
        try (Service service = new Service(shared)) {
            for (int i = 0; goesOn.get(); i++) {
                int first = random.nextInt(OWNERS.size() - 1);
                Wallet.Rich from = service.wallet(OWNERS.get(first));
                Wallet to = service.wallet(OWNERS.get(first + 1));
                long amount = random.nextInt(19) - 9;
                from.atomicallyWith(to, () -> {
                    from.add(-amount);
                    to.add(amount);
                });
                if (i % 10 == 0) {
                    service.expenses().accept(name + i / 10, 70L);
                    progress.release();
                }
            }
        }
    }

    @Test
    void backupsBesideTwoInstances_eachRestoreAStateThatHasExisted() throws Exception {
        fill();
        AtomicBoolean goesOn = new AtomicBoolean(true);
        Map<String, Semaphore> progress = Map.of("one", new Semaphore(0), "two", new Semaphore(0));
        List<CompletableFuture<Void>> instances = progress.entrySet().stream()
                .map(each -> CompletableFuture.runAsync(
                        () -> work(each.getKey(), goesOn, each.getValue()), task -> new Thread(task).start()))
                .toList();
        try {
            for (int i = 1; i <= 4; i++) {
                for (Semaphore each : progress.values()) {
                    assertThat(each.tryAcquire(2, TimeUnit.MINUTES)).isTrue();
                }
                assertThat(reknit(0, "backup", shared, "--to", backups())).startsWith("backup " + i + " of ");
            }
        } finally {
            goesOn.set(false);
            instances.forEach(CompletableFuture::join);
        }

        for (int i = 1; i <= 4; i++) {
            String restored = server.newSchemaUrl() + "#shared";
            assertThat(reknit(0, "restore", backups(), "--backup", i, "--to", restored))
                    .contains("paused");
            try (Service service = new Service(restored)) {
                assertThat(OWNERS.stream()
                                .mapToLong(each -> service.wallet(each).add(0))
                                .sum())
                        .isEqualTo(400);
                var _ = service.expenses();
                for (String each : progress.keySet()) {
                    List<Boolean> exists = IntStream.range(0, 300)
                            .mapToObj(
                                    run -> Workflows.find("expense", each + run).isPresent())
                            .toList();
                    assertThat(exists.subList(0, i)).containsOnly(true);
                    assertThat(exists).isSortedAccordingTo(Comparator.reverseOrder());
                }
            }
        }
    }

    @Test
    void backups_areOneSource_ofWhichATimeSelectsOne() {
        fill();
        reknit(0, "backup", shared, "--to", backups());
        add("ann", 1);
        reknit(0, "backup", shared, "--to", backups());
        Instant between = endOfLast();
        add("ann", 1);

        assertThat(reknit(0, "backup", shared, "--to", backups(), "--keep", "2 latest", "--dry-run"))
                .contains("would delete backup 1")
                .doesNotContain("backup 2");
        assertThat(reknit(0, "backup", shared, "--to", backups(), "--keep", "2 latest"))
                .contains("1 older backup deleted");

        Path folder = root.resolve("restored");
        reknit(0, "restore", backups(), "--at", between, "--to", folder);
        try (Service service = new Service(folder)) {
            assertThat(service.wallet("ann").add(0)).isEqualTo(101);
        }
    }

    private Instant endOfLast() {
        try (BackupRepository repository = BackupRepository.open(backups())) {
            return repository.backups().getLast().ended();
        }
    }

    private void add(String owner, long amount) {
        try (Service service = new Service(shared)) {
            service.wallet(owner).add(amount);
        }
    }

    @Test
    void oneObject_isRestoredIntoItsStore_andNotIntoADatabaseWithoutIt() {
        fill();
        reknit(0, "backup", shared, "--to", backups());
        add("ann", 1);
        reknit(0, "backup", shared, "--to", backups());
        add("ann", 1);
        add("bob", 5);
        String object = "#shared/" + Service.WALLET.getName() + "/ann";

        assertThat(reknit(3, "restore", backups(), "EffectWallet", "ann", "--to", server.newSchemaUrl() + object))
                .contains("a shared store that this database does not have");
        assertThat(reknit(3, "restore", backups(), "--to", shared)).contains("There is something in");
        reknit(
                0,
                "restore",
                backups(),
                "EffectWallet",
                "ann",
                "--to",
                shared.replace("#shared", object),
                "--replace",
                "--alone");

        try (Service service = new Service(shared)) {
            assertThat(List.of(
                            service.wallet("ann").add(0), service.wallet("bob").add(0)))
                    .containsExactly(101L, 105L);
        }
    }

    @Test
    void encryptedStore_needsItsKey_andIsRestoredEncrypted() throws IOException {
        Path key = Files.createTempFile(root, "keys", ""); // Only its owner can read it.
        Files.writeString(key, "one = " + Base64.getEncoder().encodeToString(new byte[32]));
        Path back = root.resolve("back");
        try (Service service = new Service(shared).set("encryption", "file:" + key)) {
            service.wallet("ann").add(7);
        }
        String restored = server.newSchemaUrl() + "#shared";

        assertThat(reknit(3, "backup", shared, "--to", root.resolve("refused"))).contains("--key-file");
        reknit(0, "backup", shared, "--to", backups(), "--key-file", key);
        reknit(0, "restore", backups(), "--to", restored, "--key-file", key);

        try (Service service = new Service(restored)) {
            assertThatThrownBy(() -> service.wallet("ann").add(0)).hasStackTraceContaining("encrypt");
        }
        try (Service service = new Service(restored).set("encryption", "file:" + key)) {
            assertThat(service.wallet("ann").add(0)).isEqualTo(7);
        }
    }
}
