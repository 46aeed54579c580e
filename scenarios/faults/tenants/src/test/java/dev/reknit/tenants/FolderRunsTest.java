package dev.reknit.tenants;

import static dev.reknit.tenants.Request.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.reknit.RateLimit;
import dev.reknit.Step;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.Workflow;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.FolderRunStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a folder, and the messages of an outbox. */
class FolderRunsTest extends RunsSuite {
    private final Queue<String> sent = new ConcurrentLinkedQueue<>();

    @TempDir
    Path folder;

    @Override
    Map<String, String> settings() {
        return Map.of("folder", place());
    }

    @Override
    String place() {
        return folder.toString();
    }

    @Test
    void applicationWithoutATenant_loadsNoClassForTenants(@TempDir Path other) throws Exception {
        Process process = ChildJvm.java()
                .options("-verbose:class", "-Dreknit.store.default.folder=" + other)
                .main(Plain.class)
                .redirectErrorStream(true)
                .start();

        assertThat(process.inputReader().lines().toList())
                .contains("answer 42")
                .noneMatch(each -> each.matches(".*\\.\\w*(Tenant|FairShares|ContextHooks)\\w* source.*"));
    }

    static final class Plain {
        private Plain() {}

        public static void main(String[] arguments) {
            Workflows.serve(Plain.class);
            System.out.println("answer " + Workflows.start(Plain::answer).await(Duration.ofMinutes(1)));
        }

        @Workflow
        @Step
        @RateLimit
        @Timeout(value = 60_000, mode = TimeoutMode.ABANDON)
        static int answer() {
            return 42;
        }
    }

    @Test
    void archivedRun_keepsItsTenant() {
        ((FolderRunStore) Engines.stores().get("default")).archiveAt(1);
        as("acme", () -> Workflows.sendOrStart(() -> orders.approval("k"), "go", true));
        assertThat(as("acme", () -> orders.approval("k"))).isEqualTo("true acme");
        restart();

        assertThat(Workflows.runs().ofTenant("acme").list(9)).hasSize(1);
        assertThat(as("globex", () -> Workflows.find("approval", "k"))).isEmpty();
    }

    @Test
    void messageOfAnOutbox_keepsItsTenant_alsoAsADeadLetter() {
        Mailer down = new Mailer(sent, true);
        as("acme", () -> down.send("invoice"));
        down.send("report");
        await().until(() -> down.mails.deadLetters().size() == 2);
        restart();
        Mailer mailer = new Mailer(sent, false);
        assertThat(mailer.mails.deadLetters())
                .extracting(Outbox.DeadLetter::message)
                .containsExactly("invoice", "report");

        mailer.mails.deadLetters().forEach(each -> as("operator", () -> mailer.mails.retry(each.id())));
        as("globex", () -> mailer.send("reminder"));

        await().until(() -> sent.size() == 3);
        assertThat(sent).containsExactly("invoice for acme", "report for none", "reminder for globex");
    }

    @Test
    void loggedCall_cannotAddAMessageForATenant_untilItIsAtomic() {
        Mailer.LoggingCalls mailer = new Mailer.LoggingCalls(sent);

        assertThatThrownBy(() -> as("acme", () -> mailer.send("lost"))).hasMessageContaining("@Atomic");
        as("acme", () -> mailer.sendAtomically("invoice"));

        await().until(() -> !sent.isEmpty());
        assertThat(sent).containsExactly("invoice for acme");
    }
}
