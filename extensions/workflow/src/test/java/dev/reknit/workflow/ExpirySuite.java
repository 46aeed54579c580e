package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When an ended run frees its key, and for how long failed children are retained. */
public abstract class ExpirySuite extends VirtualTimeFixture {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private final Flows flows = new Flows();

    static final class Declined extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    static final class Flows {
        final List<List<Integer>> written = new CopyOnWriteArrayList<>();
        volatile boolean declines = true;

        @Workflow(name = "index", keep = "1s")
        void index(@Key String document) {
            List<Integer> edits = new ArrayList<>();
            for (Optional<Integer> edit = nextEdit(); edit.isPresent(); edit = nextEdit()) {
                edits.add(edit.get());
            }
            write(edits);
        }

        private Optional<Integer> nextEdit() {
            return Workflows.receive("edit", int.class, SECOND);
        }

        @Step
        void write(List<Integer> edits) {
            written.add(List.copyOf(edits));
        }

        @Workflow(name = "reindex")
        void reindex(String document) {
            var child = Workflows.startChild(() -> index(document));
            Workflows.sleep(HOUR);
            child.await();
        }

        @Workflow(name = "order", keep = "1m", keepFailed = "2h")
        void order(boolean nested) {
            payment(nested).await();
        }

        @Workflow(name = "blocking", keep = "1m", keepFailed = "1m", failOn = IllegalStateException.class)
        void blocking(boolean nested) {
            payment(nested).await();
        }

        @Workflow(name = "lenient", keep = "1m")
        void lenient() {
            try {
                Workflows.startChild(() -> checkout()).await();
            } catch (Declined handled) {
                write(List.of());
            }
        }

        @Workflow(name = "subscription", keep = "1m")
        void subscription() {
            Workflows.startChild(() -> payTwice()).await();
        }

        @Workflow(name = "payTwice", keep = "1m")
        void payTwice() {
            try {
                Workflows.startChild(() -> pay()).await();
            } catch (Declined handled) {
                Workflows.startChild(() -> pay()).await();
            }
        }

        private ChildRun<?> payment(boolean nested) {
            return nested ? Workflows.startChild(() -> checkout()) : Workflows.startChild(() -> pay());
        }

        @Workflow(name = "checkout", keep = "1m")
        void checkout() {
            var first = Workflows.startChild(() -> pay());
            var second = Workflows.startChild(() -> pay());
            Workflows.sleep(SECOND);
            first.await();
            second.await();
        }

        @Workflow(name = "pay", keep = "1m", failOn = Declined.class)
        @Step
        void pay() {
            if (declines) {
                throw new Declined();
            }
        }
    }

    /** Passes the purge at the end of the startup. The next one follows after ten seconds. */
    @BeforeEach
    protected final void serveFlows() {
        Workflows.serve(flows);
        time.advance(Duration.ofSeconds(3));
    }

    private Delivery edit(int number) {
        Delivery delivery = startAndSend(number);
        settle();
        return delivery;
    }

    private StoredRun expiredRun() {
        edit(1);
        time.advance(Duration.ofSeconds(2));
        StoredRun stored = store.find("index", "D");
        assertThat(stored.state()).isEqualTo(RunState.DONE);
        assertThat(stored.due()).isEqualTo(store.now());
        return stored;
    }

    private List<String> storedRuns() {
        return store.list(null, null, "", "", 100).stream().map(StoredRun::name).toList();
    }

    @Test
    public void keyAfterKeep_startsANewRun_beforeThePurge() {
        expiredRun();
        assertThat(edit(2)).isEqualTo(Delivery.ACCEPTED);
        time.advance(SECOND);
        assertThat(flows.written).containsExactly(List.of(1), List.of(2));
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED)).isEmpty();
    }

    @Test
    public void keyWithinKeep_staysTaken_andItsUnreadMessageIsReportedOnce() {
        edit(1);
        time.advance(Duration.ofMillis(1999));
        assertThat(edit(2)).isEqualTo(Delivery.RUN_ENDED);
        time.advance(SECOND);
        Workflows.start(() -> flows.index("D"));
        time.advance(HOUR);
        assertThat(flows.written).first().isEqualTo(List.of(1));
        assertThat(flows.written).noneMatch(each -> each.contains(2));
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED)).hasSize(1);
    }

    @Test
    public void purgeOfTheExpiredRun_leavesItsSuccessorAndItsMessages() {
        StoredRun expired = expiredRun();
        store.setPaused(true);
        edit(2);
        assertThat(store.purge(10) + store.inbox().purge(10)).isZero();
        assertThat(store.history(expired)).isEmpty();
        store.setPaused(false);
        time.advance(HOUR);
        assertThat(flows.written).containsExactly(List.of(1), List.of(2));
    }

    @Test
    public void expiredKey_isTakenOnce_byConcurrentStartsAndAPurge() {
        expiredRun();
        List<CompletableFuture<WorkflowRun>> starts = IntStream.range(0, 4)
                .mapToObj(each -> inThread(() -> Workflows.start(() -> flows.index("D"))))
                .toList();
        store.purge(10);
        assertThat(starts.stream().map(CompletableFuture::join).toList())
                .allMatch(each -> !each.state().hasEnded());
        time.advance(HOUR);
        assertThat(flows.written).containsExactly(List.of(1), List.of());
    }

    @Test
    public void expiredKey_isFreedInATransaction_onlyIfThatCommits() {
        StoredRun expired = expiredRun();
        assertThatThrownBy(() -> Script.commit(() -> {
                    assertThat(startAndSend(2)).isEqualTo(Delivery.ACCEPTED);
                    throw new Declined();
                }))
                .isInstanceOf(Declined.class);
        assertThat(store.find("index", "D")).isEqualTo(expired);
        Script.commit(() -> startAndSend(3));
        time.advance(SECOND);
        assertThat(flows.written).containsExactly(List.of(1), List.of(3));
    }

    private Delivery startAndSend(int number) {
        Workflows.start(() -> flows.index("D"));
        return Workflows.send("index", "D", "edit", number);
    }

    @Test
    public void keyOfAnExpiredChild_isFree_whileItsParentStillNeedsItsOutcome() {
        WorkflowRun first = start(() -> flows.reindex("D"));
        time.advance(Duration.ofSeconds(2));
        assertThat(storedRuns()).contains("index");
        WorkflowRun second = start(() -> flows.reindex("D"));
        assertThat(second.state()).isEqualTo(RunState.WAITING);
        time.advance(HOUR);
        assertThat(List.of(first.state(), second.state())).containsOnly(RunState.DONE);
        assertThat(flows.written).hasSize(2);
    }

    @Test
    public void abandonedRun_keepsItsKeyUntilItExpires() {
        start(() -> flows.index("D")).abandon();
        assertThat(start(() -> flows.index("D")).state()).isEqualTo(RunState.CANCELLED);
        time.advance(SECOND);
        assertThat(start(() -> flows.index("D")).state().hasEnded()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void failedDescendants_expireWithTheirParent(boolean nested) {
        start(() -> flows.order(nested));
        time.advance(SECOND);
        time.advance(Duration.ofHours(3));
        assertThat(storedRuns()).isEmpty();
    }

    @Test
    public void childrenOfAHandledFailure_expireWithIt() {
        start(flows::lenient);
        time.advance(SECOND);
        time.advance(HOUR);
        assertThat(storedRuns()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void failedDescendants_areRetriedUntilTheirParentExpires(boolean nested) {
        WorkflowRun run = start(() -> flows.order(nested));
        time.advance(Duration.ofMinutes(119));
        assertThat(run.state()).isEqualTo(RunState.FAILED);
        flows.declines = false;
        run.retry();
        time.advance(SECOND);
        assertThat(run.state()).isEqualTo(RunState.DONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void failedDescendantsOfABlockedParent_areRetainedForTheirKeepFailed(boolean nested) {
        WorkflowRun run = start(() -> flows.blocking(nested));
        time.advance(Duration.ofMinutes(2));
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(store.list("pay", null, "", "", 9))
                .isNotEmpty()
                .allMatch(each -> each.due() > store.now() + Duration.ofDays(29).toMillis());
        flows.declines = false;
        run.retry();
        time.advance(SECOND);
        assertThat(run.state()).isEqualTo(RunState.DONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void retryThatExecutesAfterTheParentsRetention_findsTheFailedDescendants(boolean nested) {
        WorkflowRun run = start(() -> flows.order(nested));
        time.advance(HOUR);
        store.setPaused(true);
        run.retry();
        time.advance(Duration.ofHours(2));
        flows.declines = false;
        store.setPaused(false);
        time.advance(SECOND);
        assertThat(run.state()).isEqualTo(RunState.DONE);
    }

    @Test
    public void grandchildWhoseFailureWasHandled_expiresAfterKeep() {
        start(flows::subscription);
        time.advance(HOUR);
        assertThat(storedRuns()).containsExactlyInAnyOrder("subscription", "payTwice", "pay");
    }
}
