package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Senders that wait for replies in real time, and the cost of a reply. */
@Tag("integration")
class FolderReplyTest extends StoreFixture {
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path folder;

    @Override
    protected Environment environment() {
        Environment created = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        created.configuration().set("reknit.store.default.folder", folder.toString());
        return created;
    }

    /** Starts a run that doubles each positive number, and gives no reply to any other. */
    private WorkflowRun doubler() {
        script.code = () -> {
            while (true) {
                int number = Workflows.receive("number", int.class, DAY).orElseThrow();
                if (number > 0) {
                    Workflows.reply("number", 2 * number);
                }
            }
        };
        registration.resume();
        return Workflows.start(this::run);
    }

    @Test
    void concurrentSenders_getTheirOwnReplies_andRepetitionsTheSame() {
        WorkflowRun run = doubler();
        List<CompletableFuture<Optional<Integer>>> replies = IntStream.range(0, 12)
                .map(each -> 1 + each / 2)
                .mapToObj(each -> inThread(() -> run.ask("number", each, "id" + each, int.class, MAX_WAIT)))
                .toList();
        assertThat(replies)
                .map(each -> each.join().orElseThrow())
                .containsExactly(2, 2, 4, 4, 6, 6, 8, 8, 10, 10, 12, 12);
    }

    @Test
    void shutdown_endsTheWait() {
        WorkflowRun run = doubler();
        CompletableFuture<?> sender = inThread(() -> run.ask("number", 0, "id", int.class, DAY));
        until(() -> !store.inbox().list("script", "k").isEmpty());
        Stores.of(environment).close();
        assertThatThrownBy(sender::join).hasCauseInstanceOf(WorkflowException.class);
    }

    @Test
    void reply_takesOneMoreCommitThanAMessage() {
        WorkflowRun run = doubler();
        long ofMessage = commits(() -> Workflows.send("script", "k", "number", 0));
        assertThat(commits(() -> run.ask("number", 1, "id", int.class, MAX_WAIT)))
                .isEqualTo(ofMessage + 1);
    }

    /** Returns the number of journal records from one wait of the run to the next. */
    private long commits(Runnable action) {
        long epoch = parked("script", "k").epoch();
        long before = Stores.of(environment).named("default").durable();
        action.run();
        until(() -> parked("script", "k").epoch() > epoch);
        return Stores.of(environment).named("default").durable() - before;
    }
}
