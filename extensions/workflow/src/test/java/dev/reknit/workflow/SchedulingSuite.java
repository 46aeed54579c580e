package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Waits, retention and sizes on any store. */
public abstract class SchedulingSuite extends StoreFixture {
    /** More than the runs that a process executes at a time. */
    private static final int MANY = 40;

    /** Advances the store's clock. */
    protected abstract void advance(Duration time);

    /** Returns when that many threads would notice {@link #advance}. */
    protected void awaitSleepers(int threads) throws InterruptedException {}

    @Test
    @Tag("integration")
    public void sleepsUnderFinally_runItOnlyAtTheEnd_andDelayNoOtherRun() throws Exception {
        registration.resume();
        List<WorkflowRun> sleepers = IntStream.range(0, MANY)
                .mapToObj(i -> Workflows.start(script::tidy))
                .toList();
        sleepers.forEach(each ->
                until(() -> store.history(store.find("tidy", each.key())).size() == 2));
        awaitSleepers(MANY);
        assertThat(Workflows.start(this::run).await(MAX_WAIT)).isNull();
        assertThat(script.calls).isEmpty();

        advance(Duration.ofHours(1));
        sleepers.forEach(each -> each.await(MAX_WAIT));
        assertThat(script.calls).hasSize(MANY).containsOnly("finally");
    }

    @Test
    @Tag("integration")
    public void runThatWaitsWithALock_continuesWhileAllOtherThreadsNeedIt() throws Exception {
        ReentrantLock lock = new ReentrantLock();
        AtomicBoolean first = new AtomicBoolean(true);
        script.code = () -> {
            lock.lock();
            try {
                if (first.getAndSet(false)) {
                    Workflows.sleep(Duration.ofHours(1));
                }
                return "unlocked";
            } finally {
                lock.unlock();
            }
        };
        registration.resume();
        List<WorkflowRun> runs = IntStream.range(0, MANY)
                .mapToObj(i -> Workflows.start(() -> script.run("k" + i, 1)))
                .toList();
        until(() -> lock.getQueueLength() == 32);
        awaitSleepers(1);

        advance(Duration.ofHours(1));

        assertThat(runs).map(each -> each.await(MAX_WAIT)).containsOnly("unlocked");
    }

    @Test
    public void stepsThatAwaitOtherRuns_leaveThemAThread() {
        script.code = () -> script.act(
                () -> Workflows.start(() -> script.inputs(Workflows.stepKey())).await(MAX_WAIT));
        List<WorkflowRun> parents = IntStream.range(0, MANY)
                .mapToObj(i -> Workflows.start(() -> script.run("k" + i, 1)))
                .toList();
        registration.resume();
        assertThat(parents)
                .allSatisfy(each -> assertThat(each.await(MAX_WAIT)).asString().endsWith("42"));
    }

    @Test
    public void endedRun_expires() throws Exception {
        run();
        assertThat(store.purge(10)).isZero();
        advance(Duration.ofHours(25));
        until(() -> store.find("script", "k") == null);
    }

    @Test
    public void unknownVersion_isLeftAloneAndReported() {
        StoredRun odd = insert(2);
        registration.resume();
        until(() -> {
            advance(Duration.ofSeconds(1));
            return !events.withCode(WorkflowCode.WORKFLOW_UNSERVED).isEmpty();
        });
        assertThat(store.find("script", "odd")).isEqualTo(odd);
        assertThat(environment.metrics().meters())
                .anyMatch(each -> each.toString().contains("ft.workflow.runs"));
    }

    @Test
    @Timeout(1800)
    public void sleepers_holdNoThread_andWakeOnlyWhenNotPaused() {
        int runs = SLOW ? 100_000 : 100;
        registration.resume();
        IntStream.range(0, runs).forEach(i -> Workflows.start(() -> script.doze("k" + i)));
        IntStream.range(0, runs).forEach(i -> parked("doze", "k" + i));
        store.setPaused(true);
        restart();
        registration.resume();
        advance(Duration.ofHours(1));
        assertThat(store.claim("doze", "k0")).isNull();
        assertThat(store.counts()).extracting(RunStore.Count::state).containsExactly(RunState.WAITING);
        store.setPaused(false);

        assertThat(IntStream.range(0, runs)
                        .mapToObj(i ->
                                Workflows.find("doze", "k" + i).orElseThrow().await(Duration.ofMinutes(20)))
                        .distinct())
                .as("threads")
                .hasSizeBetween(1, 32);
    }

    @Test
    @Timeout(1800)
    @Tag("integration")
    public void longHistory_resumesAtLinearCost() throws Exception {
        int steps = SLOW ? 50_000 : 300;
        long ofATenth = bytesToResume(steps / 10);
        assertThat(bytesToResume(steps)).isLessThan(20 * ofATenth);
    }

    private long bytesToResume(int steps) throws Exception {
        script.code = () -> IntStream.range(0, steps).mapToLong(Script::twice).sum();
        crash(steps, true, () -> script.run("k" + steps, 1));
        restart();
        long before = allocatedBytes();
        assertThat(script.run("k" + steps, 1)).isEqualTo((long) steps * (steps - 1));
        return allocatedBytes() - before;
    }

    /** Measures the work of this thread without a clock. */
    static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }

    @ParameterizedTest
    @ValueSource(ints = {999, 1000})
    public void resumptionsWithinTheLimit_continue(int resumption) throws Exception {
        prepareLoop(resumption);
        assertThat(run()).isEqualTo("paid a");
        assertThat(events.withCode(WorkflowCode.WORKFLOW_REPLAYED_OFTEN)).hasSize(resumption == 1000 ? 1 : 0);
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    public void resumptionsAboveTheLimit_block_andCanBeCancelled() throws Exception {
        prepareLoop(10_001);
        assertThatThrownBy(this::run).hasMessageContainingAll("blocked", "resumed over 10000 times");
        Workflows.find("script", "k").orElseThrow().cancel();
        assertThatThrownBy(this::run).hasMessageContaining("was cancelled");
        assertThat(script.calls).doesNotContain("pay a");
    }

    /** Writes the history of the loop in one commit, because executing it takes quadratic time. */
    private void prepareLoop(int resumption) throws Exception {
        run();
        StoredRun template = store.find("script", "k");
        StoredRecord start = store.history(template).get(0);
        store.delete(template);
        StoredRun run = new StoredRun(
                "script", "k", template.id(), 1, RunState.RUNNING, 0, 0, template.keep(), resumption - 1, 0, false, "");
        store.begin(run, start);
        Script.commit(() -> {
            for (int i = 1; i < resumption; i++) {
                StoredRecord sleep = new StoredRecord(
                        i, i, StoredRecord.Kind.SLEEP, "Workflows.sleep", 0, 0, "", new byte[Long.BYTES]);
                store.record(run, sleep, RunState.RUNNING);
            }
        });
        store.release(run, RunState.WAITING, 0, "", null);
        script.code = () -> {
            for (int i = 1; i < resumption; i++) {
                Workflows.sleep(Duration.ofHours(1));
            }
            return script.pay("a");
        };
    }
}
