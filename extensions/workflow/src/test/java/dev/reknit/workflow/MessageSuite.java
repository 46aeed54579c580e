package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.workflow.internal.store.RunReader.Activity;
import dev.reknit.workflow.internal.store.RunReader.Summary;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.testing.WorkflowCrashes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The body's clock and messages, on any store. */
public abstract class MessageSuite extends DeskFixture {
    private static final Desk.Approval ANN = new Desk.Approval("ann", 5);

    @Test
    public void clockAfterAnOutage_showsWhenTheRunContinued() {
        resume();
        Workflows.start(() -> desk.offer("late", in(Duration.ofHours(2))));
        Workflows.start(() -> desk.offer("valid", in(Duration.ofHours(4))));
        Instant due = in(Duration.ofHours(5)).plusNanos(1);
        Workflows.start(() -> desk.remind("k", due));
        List.of("late", "valid").forEach(key -> parked("offer", key));
        parked("remind", "k");

        outage(Duration.ofHours(3));
        resume();

        assertThat(find("offer", "late").await(MAX_WAIT)).isEqualTo("expired");
        assertThat(find("offer", "valid").await(MAX_WAIT)).isEqualTo("accepted");
        assertThat(parked("remind", "k").due()).isEqualTo(due.toEpochMilli() + 1);
        advance(Duration.ofHours(2).plusSeconds(1));
        assertThat((Instant) find("remind", "k").await(MAX_WAIT)).isAfterOrEqualTo(due);
    }

    @Test
    public void clock_isRecordedOnceRead_andOtherwiseShowsTheResumption() {
        crash(1, true, () -> desk.stamp("unread"));
        crash(3, false, () -> desk.stamp("read"));
        long before = store.now();
        outage(Duration.ofHours(1));

        assertThat(desk.stamp("unread")).isGreaterThan(before + 3_000_000);
        long read = desk.stamp("read");
        assertThat(read).isLessThanOrEqualTo(before);
        assertThat(desk.calls).filteredOn(("at " + read)::equals).hasSize(2);
        assertThat(kinds("stamp", "read")).containsExactly("START", "RESULT", "CLOCK", "RESULT", "END");
    }

    @Test
    public void waitingRun_holdsNoThread_andIsWokenByItsMessageOnly() {
        resume();
        Workflows.start(() -> desk.approve("k"));
        parked("approve", "k");
        assertThat(summary("approve", "k"))
                .extracting(Summary::activity, Summary::step, Summary::owner)
                .containsExactly(Activity.RECEIVING, "approval", "");
        assertThat(environment.view().methods())
                .filteredOn(each -> each.method().startsWith("approve"))
                .singleElement()
                .satisfies(each -> assertThat(each.numbers().entrySet())
                        .as("a wait is no failed call")
                        .filteredOn(meter -> meter.getKey().contains("exceptionThrown"))
                        .isNotEmpty()
                        .allMatch(meter -> meter.getValue() == 0));
        outage(Duration.ZERO);
        resume();

        Workflows.send("approve", "k", "other", new Desk.Approval("bob", 1));
        Workflows.send("approve", "other", "approval", new Desk.Approval("bob", 1));
        assertThat(Workflows.send("approve", "k", "approval", ANN)).isEqualTo(Delivery.ACCEPTED);

        assertThat(find("approve", "k").await(MAX_WAIT)).isEqualTo("ann");
        assertThat(Workflows.send("approve", "k", "approval", ANN)).isEqualTo(Delivery.RUN_ENDED);
    }

    @Test
    public void earlyMessages_areReceivedOnceAndInOrder_whereverTheRunCrashes() throws Exception {
        List<Delivery> deliveries = Stream.of(3, 1, 3, 2)
                .map(each -> Workflows.send("collect", "k", "number", each, "id" + each))
                .toList();
        outage(Duration.ofMinutes(1));

        assertThat(WorkflowCrashes.atEachRecord(() -> desk.collect("k", 3))).containsExactly(3, 1, 2);
        assertThat(deliveries)
                .containsExactly(Delivery.ACCEPTED, Delivery.ACCEPTED, Delivery.DUPLICATE, Delivery.ACCEPTED);
        assertThat(Workflows.send("collect", "k", "number", 1, "id1")).isEqualTo(Delivery.DUPLICATE);
    }

    @Test
    public void messagesThatRaceWithTheirWaits_loseNoWakeUp() {
        resume();
        List<Integer> numbers = IntStream.range(0, SLOW ? 300 : 10).boxed().toList();
        List<CompletableFuture<Object>> runs = Stream.of("a", "b", "c")
                .map(key -> inThread(() -> {
                    WorkflowRun run = Workflows.start(() -> desk.collect(key, numbers.size()));
                    numbers.forEach(each -> Workflows.send("collect", key, "number", each));
                    return run.await(MAX_WAIT);
                }))
                .toList();
        assertThat(runs).map(CompletableFuture::join).containsOnly(numbers);
    }

    @Test
    public void messageAfterTheTimeout_isNotReceivedByThatWait() {
        resume();
        Workflows.start(() -> desk.collect("k", 2));
        Workflows.start(() -> desk.approve("in time"));
        Workflows.start(() -> desk.approve("never"));
        parked("collect", "k");
        List.of("in time", "never").forEach(key -> parked("approve", key));
        outage(Duration.ZERO);
        Workflows.send("approve", "in time", "approval", ANN);
        advance(Duration.ofHours(2));
        Workflows.send("collect", "k", "number", 7);
        resume();

        assertThat(find("collect", "k").await(MAX_WAIT)).isEqualTo(List.of(-1, 7));
        assertThat(find("approve", "in time").await(MAX_WAIT)).isEqualTo("ann");
        assertThatThrownBy(() -> find("approve", "never").await(MAX_WAIT)).hasMessage("No value present");
        assertThat(desk.calls).containsOnlyOnce("release never");
    }

    @Test
    public void deadlineThatPassedInAnOutage_admitsOnlyTheMessagesBeforeIt() {
        resume();
        Workflows.start(() -> desk.bids("k", in(Duration.ofHours(1))));
        parked("bids", "k");
        outage(Duration.ZERO);
        Workflows.send("bids", "k", "bid", 1);
        Workflows.send("bids", "k", "bid", 2);
        advance(Duration.ofHours(2));
        Workflows.send("bids", "k", "bid", 3);
        advance(Duration.ofHours(1));
        resume();

        assertThat(find("bids", "k").await(MAX_WAIT)).isEqualTo(List.of(1, 2));
    }

    @Test
    public void storedMessage_isReceivedWithoutWaiting_althoughItsSendersClockWasAhead() {
        Workflows.send("collect", "k", "number", 7);
        Workflows.start(() -> desk.collect("k", 1));
        RunStore.Message sent = store.inbox().next(store.find("collect", "k"), "number", Long.MAX_VALUE, Set.of());
        long ahead = in(Duration.ofMinutes(10)).toEpochMilli();
        store.inbox()
                .send(new RunStore.Message(
                        UUID.randomUUID(), "answer", "k", "number", ahead, sent.expires(), sent.payload()));

        assertThat(desk.answer("k", Duration.ZERO)).isEqualTo(7);
    }

    @Test
    public void retryOfARunThatFailedByItsTimeout_waitsAgain() {
        resume();
        WorkflowRun run = Workflows.start(() -> desk.answer("k", Desk.HOUR));
        parked("answer", "k");
        advance(Duration.ofHours(2));
        assertThatThrownBy(() -> run.await(MAX_WAIT)).hasMessage("No value present");

        assertThat(Workflows.send("answer", "k", "number", 7)).isEqualTo(Delivery.RUN_ENDED);
        run.retry();

        assertThat(run.await(MAX_WAIT)).isEqualTo(7);
    }

    @Test
    public void message_commitsWithItsSender() {
        resume();
        Ledger ledger = new Ledger();
        WorkflowRun run = Workflows.start(() -> desk.collect("k", 2));
        assertThatThrownBy(() -> ledger.depositAnd(1, () -> {
                    Workflows.send("collect", "k", "number", 1, "a");
                    throw new IllegalStateException("no");
                }))
                .hasMessage("no");

        ledger.depositAnd(1, () -> {
            assertThat(Workflows.send("collect", "k", "number", 2, "a")).isEqualTo(Delivery.ACCEPTED);
            assertThat(Workflows.send("collect", "k", "number", 3, "a")).isEqualTo(Delivery.DUPLICATE);
            Workflows.send("collect", "k", "number", 4);
            assertThat(inThread(() -> parked("collect", "k")).join().reason()).isEqualTo("message number");
        });

        assertThat(run.await(MAX_WAIT)).isEqualTo(List.of(2, 4));
    }

    @Test
    public void waitThatCannotUnwind_receivesOnItsThread() {
        script.code = () ->
                Workflows.receive("word", String.class, Duration.ofDays(300)).orElse("none");
        resume();
        WorkflowRun run = Workflows.start(this::run);
        until(() -> kinds("script", "k").contains("AWAIT"));
        Workflows.send("script", "k", "word", "hello");
        advance(Duration.ofDays(301));
        assertThat(run.await(MAX_WAIT)).isEqualTo("hello");
    }

    @Test
    public void messageOfAnotherType_blocks_andTheRunCanBeCancelled() {
        Workflows.send("approve", "k", "approval", "yes");
        assertThatThrownBy(() -> desk.approve("k")).hasMessageContainingAll("blocked", "is not a", "Approval");
        find("approve", "k").cancel();
        assertThatThrownBy(() -> desk.approve("k")).hasMessageContaining("was cancelled");
        assertThat(desk.calls).containsExactly("reserve k", "release k");
    }

    @Test
    public void badMessages_areRejected() {
        assertThatThrownBy(() -> Workflows.send("aprove", "k", "approval", ANN)).hasMessageContaining("No workflow");
        assertThatThrownBy(() -> Workflows.send("approve", "k", "", ANN)).hasMessageContaining("1 to 200");
        assertThatThrownBy(() -> Workflows.send("approve", "k", "a\uD800", ANN)).hasMessageContaining("surrogates");
        assertThatThrownBy(() -> Workflows.send("approve", "k", "a", Stream.empty()))
                .isInstanceOf(RuntimeException.class);
        assertThatThrownBy(() -> Workflows.receive("a", String.class, Duration.ZERO))
                .hasMessageContaining("outside");
        script.code = () -> Workflows.send("approve", "k", "approval", ANN);
        assertThatThrownBy(this::run).hasMessageContaining("call it in a step");
    }

    @Test
    public void messages_areDeletedWithTheirRun_orExpireWithoutOne() {
        Workflows.send("collect", "deleted", "number", 1, "a");
        Workflows.send("collect", "deleted", "number", 2, "b");
        desk.collect("deleted", 1);
        find("collect", "deleted").delete();
        assertThat(Workflows.send("collect", "deleted", "number", 3, "b")).isEqualTo(Delivery.ACCEPTED);
        assertThat(desk.collect("deleted", 1)).containsExactly(3);

        Workflows.send("collect", "unstarted", "number", 1, "a");
        Workflows.send("collect", "queued", "number", 1, "a");
        Workflows.start(() -> desk.collect("queued", 1));
        advance(Duration.ofHours(25));
        store.inbox().purge(10);
        until(() -> Workflows.send("collect", "unstarted", "number", 1, "a") == Delivery.ACCEPTED);
        assertThat(desk.collect("queued", 1)).containsExactly(1);
    }
}
