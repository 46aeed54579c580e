package dev.reknit.workflow;

import static dev.reknit.workflow.Family.HOUR;
import static dev.reknit.workflow.Family.YEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.workflow.Family.Quote;
import dev.reknit.workflow.Family.SoldOut;
import dev.reknit.workflow.RunProgress.Activity;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.testing.WorkflowCrashes;
import dev.reknit.workflow.testing.WorkflowHistories;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Child runs, on any store. */
public abstract class ChildRunSuite extends FamilyFixture {
    @Test
    public void children_runInParallel_andTheirOutcomesOutliveThem() {
        WorkflowRun run = startBody(() -> {
            var children = IntStream.of(3, 1, 2)
                    .mapToObj(hours -> Workflows.startChild(() -> family.quote("s" + hours, hours)))
                    .toList();
            var mail = Workflows.startChild(() -> family.mail("ann"));
            Workflows.sleep(HOUR.multipliedBy(4));
            mail.await();
            return children.stream().map(ChildRun::await).map(Quote::seller).toList();
        });
        assertThat(family.calls).containsExactlyInAnyOrder("hold s3", "hold s1", "hold s2", "mail ann");
        time.advance(HOUR.multipliedBy(3).plusMinutes(1));
        restartAll();
        assertThat(Workflows.runs().named("quote").list(10)).as("expired").isEmpty();
        assertThat(run(run).progress().unreadMessages()).isEmpty();

        assertThat(run(run).await(HOUR)).isEqualTo(List.of("s3", "s1", "s2"));
        assertThat(family.calls).hasSize(4);
        assertThat(Workflows.runs().named("mail").list(10)).hasSize(1);
    }

    private static WorkflowRun run(WorkflowRun beforeRestart) {
        return find(beforeRestart.name(), beforeRestart.key());
    }

    @Test
    public void waitingParent_freesItsThread() {
        WorkflowRun run =
                startBody(() -> Workflows.startChild(() -> family.keyed("c")).await());
        assertThat(run.state()).isEqualTo(RunState.WAITING);
        assertThat(run.progress())
                .extracting(RunProgress::activity, RunProgress::name)
                .containsExactly(Activity.RECEIVING, "");
        Workflows.send("keyed", "c", "number", 7);
        settle();
        assertThat(run.await(Duration.ZERO)).isEqualTo(7);
    }

    @Test
    public void awaitFirst_returnsTheChildrenInTheOrderOfTheirEnds_andNothingAfterItsTimeout() {
        WorkflowRun run = startBody(() -> {
            List<ChildRun<Quote>> open = new ArrayList<>();
            for (int hours : List.of(9, 2, -1, 3)) {
                open.add(Workflows.startChild(() -> family.quote("s" + hours, hours)));
            }
            // The end of another child must not extend the timeout.
            List<String> seen = new ArrayList<>();
            seen.add("in time: "
                    + Workflows.awaitFirst(open.subList(3, 4), Duration.ofMinutes(150))
                            .isPresent());
            while (open.size() > 1) {
                var first = Workflows.awaitFirst(open, YEAR).orElseThrow();
                open.remove(first);
                try {
                    seen.add(first.await().seller());
                } catch (SoldOut failure) {
                    seen.add("sold out " + failure.seller);
                }
            }
            return seen;
        });
        assertThat(run.await(HOUR.multipliedBy(3))).isEqualTo(List.of("in time: false", "sold out s-1", "s2", "s3"));

        time.advance(Duration.ofDays(2));
        assertThat(family.calls).as("the last child goes on").doesNotContain("release s9");
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED)).isEmpty();
    }

    @Test
    public void outcomeThatIsNeverAwaited_isNotReportedAsAnUnreadMessage() {
        WorkflowRun run = startBody(() -> {
            Workflows.startChild(() -> family.quote("s", 1));
            Workflows.sleep(HOUR.multipliedBy(2));
            return "done";
        });
        assertThat(run.await(YEAR)).isEqualTo("done");
        time.advance(Duration.ofDays(2));
        assertThat(store.inbox().list("script", "k")).isEmpty();
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_UNREAD)).isEmpty();
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED)).isEmpty();
    }

    @Test
    public void failureOfAChild_failsItsParent_whichCancelsTheOthers() {
        script.code = () -> {
            var done = Workflows.startChild(() -> family.quote("done", 0));
            Workflows.startChild(() -> family.quote("slow", 5));
            done.await();
            return Workflows.startChild(() -> family.keyed("c")).await();
        };
        WorkflowRun run = start(this::saga);
        Workflows.send("keyed", "c", "number", -1);
        assertThatThrownBy(() -> run.await(HOUR)).isInstanceOf(SoldOut.class);
        settle();
        assertThat(family.calls).containsExactlyInAnyOrder("hold done", "hold slow", "keyed c", "release slow");

        assertThatThrownBy(run::retry).hasMessageContaining("compensated");
        assertThatThrownBy(find("keyed", "c")::retry).hasMessageContaining("It is a child");
        assertThat(Workflows.runs().inState(RunState.FAILED).retry()).isZero();
    }

    @Test
    public void cancellationOfAParent_reachesItsChildren_alsoBlockedOnesAndThoseThatHaveContinued() {
        WorkflowRun run = startBody(() -> {
            var plan = Workflows.startChild(() -> family.plan("p", 5));
            Workflows.sleep(Duration.ofMinutes(90));
            Workflows.startChild(() -> family.quote("blocked", 1));
            return plan.await();
        });
        time.advance(Duration.ofMinutes(70));
        family.hasBug = true;
        time.advance(Duration.ofMinutes(30));
        assertThat(Workflows.runs().named("quote").inState(RunState.BLOCKED).list(2))
                .hasSize(1);

        run.cancel();
        settle();
        assertThat(run.state()).isEqualTo(RunState.CANCELLED);
        assertThat(find("plan", "p").state()).isEqualTo(RunState.CANCELLED);
        assertThat(family.calls)
                .containsExactlyInAnyOrder(
                        "hold plan 5", "hold plan 4", "hold blocked", "release plan 4", "release blocked");
    }

    @Test
    public void blockedChild_keepsItsParentWaitingUntilItIsRetried() {
        family.hasBug = true;
        WorkflowRun run = startBody(
                () -> Workflows.startChild(() -> family.quote("s", 1)).await().seller());
        time.advance(Duration.ofDays(3));
        assertThat(run.state()).isEqualTo(RunState.WAITING);

        family.hasBug = false;
        assertThat(Workflows.runs().inState(RunState.BLOCKED).retry()).isOne();
        assertThat(run.await(YEAR)).isEqualTo("s");
    }

    @Test
    public void cancelledOrAbandonedChild_endsTheWaitOfItsParent() {
        WorkflowRun run = startBody(() -> {
            List<String> seen = new ArrayList<>();
            for (String key : List.of("a", "b")) {
                try {
                    Workflows.startChild(() -> family.keyed(key)).await();
                } catch (WorkflowException failure) {
                    seen.add(failure.getMessage());
                }
            }
            return seen;
        });
        find("keyed", "a").cancel();
        settle();
        find("keyed", "b").abandon();
        assertThat(run.await(HOUR))
                .isEqualTo(List.of(
                        "The child a of keyed was cancelled or abandoned",
                        "The child b of keyed was cancelled or abandoned"));
    }

    @Test
    public void keyInUse_blocksTheParentUntilItIsFree() {
        WorkflowRun other = start(() -> family.keyed("c"));
        WorkflowRun run =
                startBody(() -> Workflows.startChild(() -> family.keyed("c")).await());
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(run.reason()).contains("the key c of its child keyed is in use");

        other.cancel();
        settle();
        run.retry();
        settle();
        Workflows.send("keyed", "c", "number", 3);
        assertThat(run.await(HOUR)).isEqualTo(3);
    }

    @Test
    public void childOfAHandler_isNotStartedAgainByARetry() {
        family.hasBug = true;
        WorkflowRun run = startBody(() -> {
            ChildRun<Integer> child;
            try {
                family.hold("parent");
            } finally {
                child = Workflows.startChild(() -> family.keyed("c"));
            }
            return child.await();
        });
        family.hasBug = false;
        assertThatThrownBy(run::retry).hasMessageContaining("has called child keyed");
        run.forceRetry();
        Workflows.send("keyed", "c", "number", 3);
        assertThat(run.await(HOUR)).isEqualTo(3);
        assertThat(family.calls).containsOnlyOnce("keyed c");
    }

    @Test
    public void parentsThatKeepTheirThreads_leaveTheOnlySlotToTheirChildren() {
        assertThat(start(() -> family.tree(2)).await(HOUR)).isEqualTo(4);
        assertThat(family.rounds).hasValue(3);
    }

    @Test
    public void misuse_blocksTheParent_andStartsNothing() {
        List<Workflows.Call> mistakes = List.of(
                () -> Workflows.startChild(() -> "no workflow"),
                () -> Workflows.startChild(() -> family.keyed("c") + 1),
                () -> Workflows.startChild(() -> family.keyed("c") + family.keyed("d")),
                () -> Workflows.startChild(() -> family.keyed(null)),
                () -> Workflows.awaitFirst(List.<ChildRun<?>>of(), HOUR),
                () -> family.keyed("c"));
        for (Workflows.Call each : mistakes) {
            WorkflowRun run = startBody(() -> {
                each.run();
                return null;
            });
            assertThat(run.state()).isEqualTo(RunState.BLOCKED);
            run.abandon();
            run.delete();
        }
        assertThat(Workflows.runs().list(10)).isEmpty();
        assertThatThrownBy(() -> Workflows.startChild(() -> family.keyed("c")))
                .hasMessageContaining("outside of a workflow's body");

        WorkflowRun run = startBody(() -> script.act(Workflows.startChild(() -> family.keyed("c"))::await));
        assertThat(run.reason()).contains("awaited outside of the body");
    }

    @Test
    public void changedArgumentsOfAChild_blockTheParent() {
        WorkflowRun run =
                startBody(() -> Workflows.startChild(() -> family.quote("a", 1)).await());
        script.code = () -> Workflows.startChild(() -> family.quote("b", 1)).await();
        time.advance(HOUR);
        assertThat(run.reason()).contains("child quote with other arguments");
    }

    @Test
    public void writesTogether_areRolledBackIfOneFails() {
        StoredRun parent = insert(99);
        assertThatThrownBy(() -> store.together(() -> {
                    store.cancel(parent);
                    throw new IllegalStateException("second write");
                }))
                .hasMessage("second write");
        assertThat(store.find("script", "odd").cancelled()).isFalse();
    }

    @Test
    public void testingApi_crashesAndReplaysEachHistory(@TempDir Path folder) throws Exception {
        Workflows.send("season", "k", "word", "one");
        Workflows.send("season", "k", "word", "two");
        assertThatThrownBy(() -> WorkflowCrashes.atEachRecord(() -> family.season("k", 1, List.of())))
                .isInstanceOf(SoldOut.class);
        settle();
        assertThat(family.calls)
                .filteredOn(each -> each.startsWith("round"))
                .containsExactly("round 1", "round 1", "round 2", "round 2");

        Workflows.send("season", "m", "word", "one");
        WorkflowRun waiting = start(() -> family.season("m", 1, List.of()));
        time.advance(HOUR.multipliedBy(4));
        int calls = family.calls.size();
        for (WorkflowRun each : List.of(
                find("season", "k"),
                waiting,
                Workflows.runs().named("quote").list(1).get(0))) {
            WorkflowHistories.save(each, folder.resolve("history"));
            WorkflowHistories.replay(folder.resolve("history"));
        }
        settle();
        assertThat(family.calls).hasSize(calls);
    }
}
