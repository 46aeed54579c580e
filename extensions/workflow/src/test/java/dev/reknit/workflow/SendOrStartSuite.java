package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link Workflows#sendOrStart}, on any store. */
public abstract class SendOrStartSuite extends VirtualTimeFixture {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Collector collector = new Collector();

    static final class Collector {
        final List<List<Integer>> written = new CopyOnWriteArrayList<>();
        volatile Runnable beforeWrite = () -> {};

        @Workflow(name = "index", keep = "1h")
        void index(@Key String document, int limit) {
            List<Integer> edits = new ArrayList<>();
            for (int i = 0; i < limit && edits.size() == i; i++) {
                Workflows.receive("edit", int.class, MINUTE).ifPresent(edits::add);
            }
            write(edits);
        }

        @Workflow(name = "urgentFirst")
        void urgentFirst(@Key String document) {
            write(List.of(Workflows.receive("urgent", int.class, Duration.ZERO)
                    .or(() -> Workflows.receive("edit", int.class, Duration.ZERO))
                    .orElseThrow()));
        }

        @Workflow(name = "endless")
        void endless(@Key String document) {
            write(List.of(Workflows.receive("edit", int.class, MINUTE).orElseThrow()));
            Workflows.continueWith(() -> endless(document));
        }

        @Workflow(name = "failsAtEnd")
        void failsAtEnd(@Key String document) {
            List<RuntimeException> failures = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                int edit = Workflows.receive("edit", int.class, MINUTE).orElseThrow();
                try {
                    write(List.of(edit));
                } catch (RuntimeException failure) {
                    failures.add(failure);
                }
            }
            if (!failures.isEmpty()) {
                throw failures.get(0);
            }
        }

        @Workflow
        void keyless() {}

        @Step
        void write(List<Integer> edits) {
            beforeWrite.run();
            written.add(List.copyOf(edits));
        }
    }

    @BeforeEach
    protected final void serveCollector() {
        Workflows.serve(collector);
        time.advance(Duration.ofSeconds(3)); // Passes the sweeps of the startup, which would hide a lost wake-up.
    }

    private Delivery send(int edit, int limit) {
        return Workflows.sendOrStart(() -> collector.index("D", limit), "edit", edit, "id" + edit);
    }

    private void assertWritten(String batches) {
        settle();
        assertThat(collector.written).hasToString("[" + batches + "]");
    }

    @Test
    public void firstMessageStartsTheRun_andTheNextWakesIt_whateverItsArguments() {
        assertThat(send(1, 2)).isEqualTo(Delivery.ACCEPTED);
        assertThat(Workflows.find("index", "D")).isPresent();
        assertWritten("");
        send(2, 9);
        assertWritten("[1, 2]");
    }

    @Test
    public void messageAfterTheLastTimeout_startsTheNextRun_butAPlainOneDoesNotReachIt() {
        collector.beforeWrite = () -> {
            collector.beforeWrite = () -> {};
            Workflows.send("index", "D", "edit", 7);
            send(2, 9);
        };
        send(1, 9);
        time.advance(MINUTE.multipliedBy(2));
        assertWritten("[1], [2]");
    }

    @Test
    public void backlog_isReceivedInOrder_bySuccessiveRuns_afterARestart() {
        store.setPaused(true);
        IntStream.range(0, 60).forEach(each -> send(each, 20));
        assertThat(find("index", "D").progress().unreadMessages()).hasSize(60);
        restart();
        store.setPaused(false);
        serveCollector();
        assertThat(collector.written).hasSize(3);
        assertThat(collector.written.stream().flatMap(List::stream))
                .isEqualTo(IntStream.range(0, 60).boxed().toList());
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_UNREAD)).isEmpty();
    }

    @Test
    public void id_rejectsDuplicatesAcrossRuns_forKeep() {
        send(1, 1);
        send(2, 1);
        assertWritten("[1], [2]");
        time.advance(Duration.ofMinutes(59));
        assertThat(send(1, 1)).isEqualTo(Delivery.DUPLICATE);
        time.advance(Duration.ofMinutes(2));
        assertThat(send(1, 1)).isEqualTo(Delivery.ACCEPTED);
        assertWritten("[1], [2], [1]");
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED)).isEmpty();
    }

    @Test
    public void bothKindsOfMessage_reachARunOfStart_inTheOrderOfTheirTimes() {
        store.setPaused(true);
        start(() -> collector.index("D", 3));
        Workflows.send("index", "D", "edit", 1);
        time.advance(Duration.ofMillis(1));
        send(2, 1);
        Workflows.send("index", "D", "edit", 3);
        store.setPaused(false);
        assertWritten("[1, 2, 3]");
    }

    @Test
    public void transaction_sendsAndStartsOnlyIfItCommits() {
        assertThatThrownBy(() -> Script.commit(() -> {
                    send(1, 1);
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
        settle();
        assertThat(Workflows.find("index", "D")).isEmpty();
        Script.commit(() ->
                assertThat(List.of(send(1, 1), send(1, 1))).containsExactly(Delivery.ACCEPTED, Delivery.DUPLICATE));
        assertWritten("[1]");
    }

    @Test
    public void messageThatNoRunAsksFor_startsOneRun_andIsReportedAndRetained() {
        send(1, 0);
        assertWritten("[]");
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_UNREAD)).isNotEmpty();
        time.advance(Duration.ofDays(100));
        assertThat(new Operations(store).unread("index", "D")).hasSize(1);
        send(2, 1);
        assertWritten("[], [1], [2]");
    }

    @Test
    public void messageWhoseRunTakesAnotherOne_startsASecondRun() {
        store.setPaused(true);
        Workflows.sendOrStart(() -> collector.urgentFirst("D"), "edit", 1);
        Workflows.sendOrStart(() -> collector.urgentFirst("D"), "urgent", 2);
        store.setPaused(false);
        assertWritten("[2], [1]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void failedRun_keepsItsKey_untilItIsRetriedOrDeleted(boolean retries) {
        collector.beforeWrite = () -> {
            throw new IllegalStateException("outage");
        };
        send(1, 1);
        settle();
        collector.beforeWrite = () -> {};
        assertThat(send(2, 1)).isEqualTo(Delivery.ACCEPTED);
        time.advance(Duration.ofDays(2));
        assertWritten("");
        if (retries) {
            find("index", "D").retry();
        } else {
            find("index", "D").delete();
        }
        time.advance(Duration.ofSeconds(10));
        assertWritten(retries ? "[1], [2]" : "[2]");
    }

    @Test
    public void retryOfAnEarlierStep_receivesTheLaterMessagesAgain() {
        collector.beforeWrite = () -> {
            collector.beforeWrite = () -> {};
            throw new NullPointerException("bug");
        };
        List.of(1, 2, 3).forEach(each -> Workflows.sendOrStart(() -> collector.failsAtEnd("D"), "edit", each));
        assertWritten("[2], [3]");
        find("failsAtEnd", "D").forceRetry();
        assertWritten("[2], [3], [1]");
        assertThat(find("failsAtEnd", "D").state()).isEqualTo(RunState.DONE);
    }

    @Test
    public void continuedRun_receivesEachMessageOnce() {
        for (int each : List.of(1, 2, 1, 3)) {
            Workflows.sendOrStart(() -> collector.endless("D"), "edit", each, "id" + each);
            settle();
        }
        assertWritten("[1], [2], [3]");
    }

    @Test
    public void wrongCall_isRejected_andStoresNothing() {
        assertThatThrownBy(() -> Workflows.sendOrStart(collector::keyless, "edit", 1))
                .hasMessageContaining("@Key");
        assertThatThrownBy(() -> Workflows.sendOrStart(() -> {}, "edit", 1))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Workflows.sendOrStart(() -> collector.index("D", 1), "", 1))
                .isInstanceOf(IllegalArgumentException.class);
        time.advance(MINUTE);
        assertThat(store.counts()).isEmpty();
    }
}
