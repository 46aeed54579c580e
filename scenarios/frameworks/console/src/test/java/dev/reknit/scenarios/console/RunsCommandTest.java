package dev.reknit.scenarios.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Checkout;
import com.acme.Refunds;
import dev.reknit.cli.Reknit;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that the workflow page offers, on a real application and its store. */
@Timeout(300)
class RunsCommandTest {
    @TempDir
    Path folder;

    @Test
    void runs_areOperatedInTheProcess_andReadFromItsFolder() throws IOException {
        Files.writeString(folder.resolve("reknit.properties"), "reknit.store.default.folder = runs");
        Path store = folder.resolve("runs");
        try (Jvm shop = Jvm.start(folder, Checkout.class.getName())) {
            long pid = shop.process().pid();
            awaitRuns(shop, pid);
            assertThat(runs(1, pid, "--json")).hasLineCount(4).isEqualTo(runs(1, store, "--json"));
            assertThat(runs(0, pid, "--state failed")).contains("declined").doesNotContain("stuck");
            assertThat(runs(1, store, "show Checkout.place stuck"))
                    .containsPattern("failure +2 +charge .*IllegalStateException: unavailable")
                    .contains("at com.acme.Checkout.failIfBroken")
                    .contains("reknit runs " + store + " retry Checkout.place stuck")
                    .isEqualTo(runs(1, pid, "show Checkout.place stuck").replace("runs " + pid, "runs " + store));

            showsUnread(pid);
            showsUnread(store);
            retries(shop, pid);
            endings(shop, pid);
            bulk(shop, pid);
            restoredCopyIsPaused(store);
            runs(0, store, "pause"); // The command finds the process that has the folder open.
            assertThat(runs(3, pid, "--store other")).contains("--store: default");
        }
        assertThat(runs(0, store, "list Checkout.place"))
                .contains("paused", "done", "abandoned")
                .doesNotContain("preorder-1");
        assertThat(runs(3, store, "resume")).contains("process id");
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void sharedRuns_areOperatedByTheirUrl() throws Exception {
        try (PostgresDatabase database = new PostgresDatabase()) {
            SharedStore encrypted = SharedStore.configure(database, folder, true);
            operate(encrypted);
            assertThat(runs(0, encrypted.url(), "list")).contains("declined");
            assertThat(runs(0, encrypted.url(), "show Checkout.place declined")).contains("done");
            assertThat(runs(0, encrypted.url(), "show Checkout.transfer transfer-0"))
                    .contains("IOException", "--key-file")
                    .doesNotContain("bank");
            assertThat(runs(0, encrypted, "show Checkout.transfer transfer-0")).contains("the bank is down");
            assertThat(runs(
                            3,
                            encrypted.url(),
                            "show Checkout.place declined --key-file " + SharedStore.keyFile(folder, 2)))
                    .contains("k1 does not fit");
            assertThat(runs(3, encrypted.url() + "-other", "pause")).contains("There is no store orders-other");
            if (Boolean.getBoolean("reknit.slow")) {
                operate(SharedStore.configure(database, folder, false));
            }
        }
    }

    private void operate(SharedStore store) throws IOException {
        try (Jvm shop = Jvm.start(folder, Checkout.class.getName())) {
            awaitRuns(shop, store);
            assertThat(runs(1, store, "--json"))
                    .hasLineCount(4)
                    .isEqualTo(runs(1, shop.process().pid(), "--json"));
            assertThat(runs(0, store, "list Checkout.place --state failed"))
                    .contains("declined")
                    .doesNotContain("stuck");
            assertThat(runs(1, store, "show Checkout.place stuck"))
                    .containsPattern("failure +2 +charge .*IllegalStateException");
            showsUnread(store);
            showsUnread(store.url());
            runs(0, store, "pause");
            assertThat(runs(1, shop.process().pid(), "list")).contains("paused");
            runs(0, store, "resume");
            retries(shop, store);
            endings(shop, store);
            bulk(shop, store);
        }
        runs(0, store, "delete Checkout.place stuck");
        assertThat(runs(0, store, "list")).contains("done", "abandoned").doesNotContain("stuck", "paused");
    }

    private static void awaitRuns(Jvm shop, Object place) throws IOException {
        assertThat(shop.ask("stuck")).isEqualTo("BLOCKED");
        Awaitility.await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            assertThat(runs(0, place, "show Checkout.place preorder-1")).contains("waiting: until", "sleep");
            assertThat(runs(0, place, "show Checkout.place preorder-2")).contains("waiting: until", "sleep");
        });
    }

    private static void showsUnread(Object place) {
        assertThat(runs(0, place, "show Checkout.place preorder-2")).contains("UNREAD MESSAGE", "gift wrap");
        assertThat(runs(0, place, "show Checkout.place preorder-2 --json"))
                .contains("\"unread\":[{\"name\":\"gift wrap\"");
        assertThat(runs(0, place, "show Checkout.place preorder-1")).doesNotContain("UNREAD");
        assertThat(runs(3, place, "show Checkout.place never-placed"))
                .contains("no run", "for that key: 1 (gift wrap)");
    }

    private void restoredCopyIsPaused(Path store) {
        String backups = folder.resolve("backups").toString();
        Path restored = folder.resolve("restored");
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        try (BackupRepository repository = BackupRepository.open(Path.of(backups))) {
            repository.backUp(store, BackupOptions.DEFAULTS);
        }

        assertThat(Reknit.run(out, out, "restore", backups, "--to", restored.toString()))
                .as("%s", text)
                .isZero();

        assertThat(text.toString()).contains("Unfinished workflow runs are paused");
        assertThat(runs(0, restored, "list Checkout.place")).contains("paused");
        assertThat(runs(0, store, "list Checkout.place")).doesNotContain("paused");
    }

    private static void retries(Jvm shop, Object place) throws IOException {
        runs(0, place, "retry Checkout.place declined");
        assertThat(shop.ask("declined")).isEqualTo("paid");
        assertThat(runs(3, place, "retry Checkout.place declined")).contains("is done");
        runs(0, place, "retry Checkout.place stuck");
        assertThat(shop.ask("stuck")).isEqualTo("FAILED");
        assertThat(runs(3, place, "retry Checkout.place stuck")).contains("were compensated");
    }

    private static void endings(Jvm shop, Object place) throws IOException {
        assertThat(runs(3, place, "delete Checkout.place preorder-1")).contains("Cancel or abandon");
        runs(0, place, "cancel Checkout.place preorder-1");
        runs(0, place, "abandon Checkout.place preorder-2");
        assertThat(shop.ask("preorder-1")).isEqualTo("CANCELLED");
        assertThat(shop.ask("preorder-2")).isEqualTo("CANCELLED");
        assertThat(runs(0, place, "show Checkout.place preorder-1")).contains("release");
        assertThat(runs(0, place, "show Checkout.place preorder-2")).doesNotContain("release");
        runs(0, place, "delete Checkout.place preorder-1");
        assertThat(runs(3, place, "show Checkout.place preorder-1")).contains("There is no run");
    }

    private static void bulk(Jvm shop, Object place) throws IOException {
        shop.ask("trouble");
        Awaitility.await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            assertThat(runs(0, place, "list Checkout.mail --state failed --since 1h --json"))
                    .hasLineCount(55)
                    .contains("the customer has no address");
            assertThat(runs(0, place, "list Checkout.transfer --state waiting").lines())
                    .filteredOn(each -> each.contains("attempt 1 of transfer has failed"))
                    .hasSize(20);
            assertThat(runs(0, place, "--key-contains hang"))
                    .contains("in label since", "process " + shop.process().pid());
        });
        assertThat(runs(0, place, "list Checkout.mail --key-contains MAIL-54")).contains("No runs");
        assertThat(runs(0, place, "list Checkout.mail --key-contains MAIL-54 --ignore-case"))
                .contains("mail-54");
        assertThat(runs(0, place, "delete --state failed --as-of 2020-01-01T00:00:00Z"))
                .contains("delete 0 runs");
        assertThat(runs(0, place, "delete Checkout.mail --state failed --key-contains l-1"))
                .contains("delete 11 runs");
        assertThat(runs(0, place, "delete Checkout.transfer --state waiting")).contains("0 runs. Skipped 20");
        assertThat(runs(0, place, "retry Checkout.mail --state failed --json")).contains("\"changed\":44");
    }

    @Test
    void runWhoseHandlerHasCalledAStep_isRetriedOnlyWithForce() throws IOException {
        try (Jvm shop = Jvm.start(folder, Refunds.class.getName())) {
            long pid = shop.process().pid();
            assertThat(shop.readLine()).isEqualTo("blocked");

            assertThat(runs(3, pid, "retry order refunded")).contains("has called refund", "--force");
            assertThat(runs(2, pid, "retry order --state blocked --force")).contains("needs a NAME and KEY");
            assertThat(runs(2, pid, "cancel order refunded --force")).contains("only to retry");
            assertThat(runs(0, pid, "retry order --state blocked"))
                    .contains("retry 1 run. Skipped 1", "--force", "order \"refunded\"")
                    .doesNotContain("untouched");
            assertThat(shop.ask("untouched")).isEqualTo("shipped");
            assertThat(runs(0, pid, "retry order --state blocked --json"))
                    .contains("\"changed\":0", "\"needForce\":[{\"name\":\"order\",\"key\":\"refunded\"");

            runs(0, pid, "retry order refunded --force");
            assertThat(shop.ask("refunded")).isEqualTo("shipped");
        }
    }

    @Test
    void argumentsThatDoNotFitTheAction_areRejected() {
        assertThat(runs(2, folder, "cancel Checkout.place")).contains("needs the NAME and KEY");
        assertThat(runs(2, folder, "cancel Checkout.place A --state failed")).contains("cannot be combined");
        assertThat(runs(2, folder, "--since yesterday")).contains("not a duration");
        assertThat(runs(2, folder, "pause Checkout.place")).contains("whole store");
        assertThat(runs(2, folder, "--store other")).contains("only to a process");
    }

    /**
     * Runs {@code reknit runs} on a process id, folder or shared store, checks the exit code, and returns the output.
     * The code is 1 if a blocked run is printed, 2 for wrong arguments, and 3 if the command fails.
     */
    private static String runs(int exitCode, Object place, String arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        String[] where = place instanceof SharedStore store ? store.arguments() : new String[] {place.toString()};
        String[] line = Stream.of(new String[] {"runs"}, where, arguments.split(" "))
                .flatMap(Stream::of)
                .toArray(String[]::new);
        assertThat(Reknit.run(out, out, line)).as("%s", text).isEqualTo(exitCode);
        assertThat(text.toString()).doesNotContain(SharedStore.PASSWORD);
        return text.toString();
    }
}
