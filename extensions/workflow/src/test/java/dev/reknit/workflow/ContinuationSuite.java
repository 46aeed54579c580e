package dev.reknit.workflow;

import static dev.reknit.workflow.Family.HOUR;
import static dev.reknit.workflow.Family.YEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.RefusedCallException;
import dev.reknit.workflow.Family.Quote;
import dev.reknit.workflow.Family.Total;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.RunStore.Message;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Continuations, published values and loops of messages, on any store. */
public abstract class ContinuationSuite extends FamilyFixture {
    private static final Total ZERO = new Total(0, 0);

    private Delivery send(int number, String id) {
        Delivery delivery = Workflows.send("sum", "k", "number", number, id);
        settle();
        return delivery;
    }

    @Test
    public void callerAndHandle_getTheResultOfTheLastHistory_alsoOfAnotherVersion() {
        WorkflowRun run = start(() -> family.plan("k", 3));
        assertThat(run.await(YEAR)).isEqualTo(new Quote("k", 2));
        assertThat(store.find("plan", "k").version()).isEqualTo(2);
        assertThat(family.keys.values()).hasSize(3).doesNotHaveDuplicates();

        List.of(1, 2, 3, -1).forEach(each -> Workflows.send("sum", "k", "number", each));
        assertThat(family.sum("k", 1, ZERO).count()).isEqualTo(3);
    }

    @Test
    public void secondStart_isComparedWithTheFirstArguments() {
        start(() -> family.sum("k", 1, ZERO));
        send(5, "a");
        assertThat(start(() -> family.sum("k", 1, ZERO)).published(Total.class)).contains(new Total(1, 5));
        assertThatThrownBy(() -> start(() -> family.sum("k", 1, new Total(1, 5))))
                .isInstanceOf(RefusedCallException.class);
    }

    @Test
    public void messageThatArrivesDuringTheContinuation_isReceivedAfterIt() {
        WorkflowRun run = start(() -> family.sum("k", 1, ZERO));
        AtomicBoolean sent = new AtomicBoolean();
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            // The records are the start, the wait, the message and the published value.
            if (index == 4 && !sent.getAndSet(true)) {
                assertThat(inThread(() -> Workflows.send("sum", "k", "number", -1))
                                .join())
                        .isEqualTo(Delivery.ACCEPTED);
            }
        });
        send(5, "a");
        assertThat(run.await(Duration.ZERO)).isEqualTo(new Total(1, 5));
    }

    @Test
    public void idOfAReceivedMessage_isRetainedForKeep_orUntilItsRunIsDeleted() {
        WorkflowRun run = start(() -> family.sum("k", 1, ZERO));
        send(1, "a");
        send(2, "b");
        time.advance(Duration.ofMinutes(59));
        restartAll();
        assertThat(send(1, "a")).isEqualTo(Delivery.DUPLICATE);
        time.advance(Duration.ofMinutes(2));
        assertThat(send(1, "a")).isEqualTo(Delivery.ACCEPTED);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED)).isEmpty();

        run = find("sum", "k");
        assertThat(run.published(Total.class).orElseThrow().count()).isEqualTo(3);
        run.abandon();
        run.delete();
        assertThat(send(1, "a")).isEqualTo(Delivery.ACCEPTED);
    }

    @Test
    public void cancellation_compensatesOnlyTheCurrentHistory() {
        WorkflowRun run = start(() -> family.plan("k", 3));
        time.advance(Duration.ofMinutes(90));
        run.cancel();
        settle();
        assertThat(family.calls).containsExactly("hold plan 3", "hold plan 2", "release plan 2");
    }

    @Test
    public void cancellationBeforeTheCall_preventsTheContinuation() {
        WorkflowRun run = startBody(() -> {
            script.act(StoreFixture::cancel);
            return Workflows.continueWith(() -> script.run("k", 2));
        });
        assertThat(run.state()).isEqualTo(RunState.CANCELLED);
        assertThat(script.calls).containsExactly("act", "revert result");
    }

    @Test
    public void childrenOfAnEarlierHistory_goOn_andTheirOutcomesAreDropped() {
        WorkflowRun run = startBody(() -> {
            Workflows.startChild(() -> family.quote("left", 2));
            int hours = (Integer) script.act(() -> family.rounds.incrementAndGet());
            Quote own = Workflows.startChild(() -> family.quote("own", 1)).await();
            return hours == 6 ? own.seller() : Workflows.continueWith(() -> script.run("k", hours));
        });
        assertThat(run.await(YEAR)).isEqualTo("own");
        assertThat(family.calls).hasSize(12).noneMatch(each -> each.startsWith("release"));
        assertThat(store.inbox().list("script", "k")).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    public void continuationWithAnotherKey_orBeforeAStep_blocksTheRunUntilItIsFixed() {
        WorkflowRun run = startBody(() -> Workflows.continueWith(() -> script.run("other", 2)));
        assertThat(run.reason()).contains("continues with another workflow or key");

        script.code = () -> {
            try {
                return Workflows.continueWith(() -> script.run("k", 2));
            } finally {
                family.note("finally");
            }
        };
        time.advance(Duration.ofMinutes(10));
        assertThat(run.reason()).contains("goes on after Workflows.continueWith");

        script.code = () -> "fixed";
        time.advance(Duration.ofMinutes(10));
        assertThat(run.await(Duration.ZERO)).isEqualTo("fixed");
    }

    @Test
    public void retryAfterAContinuation_repeatsTheStepWithTheNewArguments() {
        WorkflowRun run = start(() -> family.plan("k", 2));
        family.hasBug = true;
        time.advance(HOUR);
        family.hasBug = false;
        run.retry();
        assertThat(run.await(YEAR)).isEqualTo(new Quote("k", 2));
        assertThat(family.calls).containsExactly("hold plan 2", "hold plan 1", "hold plan 1");
        assertThat(family.keys.get("hold plan 1")).hasSize(1);
    }

    @Test
    public void publishedValue_isTheLatest_afterARestartAContinuationAndTheEnd() {
        assertThat(start(() -> family.sum("k", 2, ZERO)).published(Total.class)).isEmpty();
        List.of(1, 2, 3).forEach(each -> send(each, "m" + each));
        restartAll();
        WorkflowRun run = find("sum", "k");
        assertThat(run.published(Total.class)).contains(new Total(2, 33));
        assertThat(Operations.published(new Operations(store).report("sum", "k")))
                .isEqualTo("Total[count=2, sum=33]");
        assertThatThrownBy(() -> run.published(String.class)).hasMessageContaining("is not a java.lang.String");

        send(4, "m4");
        send(-1, "end");
        assertThat(run.state()).isEqualTo(RunState.DONE);
        assertThat(run.published(Total.class).orElseThrow().count()).isEqualTo(4);
    }

    @Test
    public void valuePublishedByAHandler_doesNotHinderTheRetryOfItsStep() {
        AtomicInteger attempts = new AtomicInteger();
        WorkflowRun run = startBody(() -> {
            try {
                Script.commit(() -> {
                    if (attempts.incrementAndGet() == 1) {
                        throw new IllegalStateException("declined");
                    }
                });
                return "paid";
            } catch (IllegalStateException failure) {
                Workflows.publish("see https://ann:secret@example.org/");
                throw failure;
            }
        });
        assertThat(run.published(String.class).orElseThrow()).contains("secret");
        assertThat(Operations.published(new Operations(store).report("script", "k")))
                .doesNotContain("secret");
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo("paid");
    }

    @Test
    public void valueThatCannotBeSaved_blocksTheRun() {
        WorkflowRun run = startBody(() -> {
            Workflows.publish(Thread.currentThread());
            return null;
        });
        assertThat(run.reason()).contains("published value cannot be saved");
    }

    @Test
    public void loopOfMessagesInAHelper_isReplayedOnlyInItsFirstRounds_andFreesItsThreadWhenIdle() {
        WorkflowRun run = start(() -> family.sum("k", 1000, ZERO));
        for (int i = 0; i < 200; i++) {
            Workflows.send("sum", "k", "number", 0);
            time.advance(Duration.ofSeconds(10));
        }
        assertThat(family.rounds).hasValue(201 + (1 + 2 + 3 + 4 + 5));
        assertThat(run.state()).isEqualTo(RunState.WAITING);
        assertThat(Workflows.runs().inState(RunState.WAITING).list(10)).hasSize(1);
        assertThat(Workflows.runs().inState(RunState.RUNNING).list(10)).isEmpty();
        assertThat(store.counts()).singleElement().satisfies(count -> {
            assertThat(count.state()).isEqualTo(RunState.WAITING);
            assertThat(count.oldestDue()).as("not overdue").isGreaterThan(store.now());
        });

        store.setPaused(true);
        send(0, "paused");
        assertThat(run.progress().unreadMessages()).hasSize(1);
        store.setPaused(false);
        time.advance(HOUR);
        assertThat(run.state()).isEqualTo(RunState.WAITING);
        send(-1, "end");
        assertThat(run.await(HOUR)).isEqualTo(new Total(201, 0));
    }

    @Test
    public void loopThatKeepsItsThread_isRetriedAndCancelledAsAWaitingRun() {
        WorkflowRun run = start(() -> family.sum("k", 1000, ZERO));
        for (int i = 0; i < 8; i++) {
            send(0, "m" + i);
        }
        assertThat(Workflows.runs().inState(RunState.WAITING).retry()).isOne();
        send(0, "after the retry");
        assertThat(run.progress().unreadMessages()).isEmpty();
        assertThat(Workflows.runs().inState(RunState.WAITING).cancel()).isOne();
        settle();
        assertThat(run.state()).isEqualTo(RunState.CANCELLED);
    }

    /** Of each hundred messages, ten arrive singly and the others in tens. Their ids are retained for an hour. */
    @Test
    @Timeout(1_800)
    public void subscriptionThatContinuesEveryHundredMessages_costsLinearWorkAndBoundedStorage() {
        int messages = SLOW ? 10_000 : 1_000;
        AtomicInteger written = new AtomicInteger();
        Hooks.LISTENERS.add((name, key, index, durable) -> written.addAndGet(durable ? 1 : 0));
        WorkflowRun run = start(() -> family.sum("k", 100, ZERO));
        long sum = 0;
        int mostStored = 0;
        for (int i = 0; i < messages; i++) {
            Workflows.send("sum", "k", "number", i, "m" + i);
            sum = 31 * sum + i;
            if (i % 100 < 10 || i % 10 == 9) {
                time.advance(Duration.ofSeconds(45));
            }
            if (i % 100 == 89) {
                mostStored = Math.max(mostStored, stored());
            }
        }
        send(-1, "end");

        assertThat(run.await(HOUR)).isEqualTo(new Total(messages, sum));
        System.out.println(messages + " messages: " + family.rounds + " rounds, " + written + " records, at most "
                + mostStored + " rows");
        assertThat(family.rounds).hasValue(messages / 100 * 115 + 2);
        assertThat(written).hasValueBetween(messages, messages / 100 * 202 + 3);
        // Two records and one message for each of 100 messages, and the ids of five histories.
        assertThat(mostStored).isLessThan(3 * 100 + 5 * 100);
    }

    private int stored() {
        return store.history(store.find("sum", "k")).size()
                + store.inbox().list("sum", "k").size()
                + store.inbox().list("sum" + Message.RETIRED, "k").size();
    }
}
