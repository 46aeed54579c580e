package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.journal.WorkflowHooks;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a run does when it resumes, on any store. */
public abstract class ResumptionSuite extends VirtualTimeFixture {
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<String> calls = new CopyOnWriteArrayList<>();

    record Request(Set<String> approvers, Map<String, Integer> limits) {
        Request {
            approvers = Set.copyOf(approvers);
            limits = Map.copyOf(limits);
        }
    }

    class Steps {
        @Step
        void note(String call) {
            calls.add(call);
        }

        @Step
        Object load(List<String> names) {
            return inOrder(names);
        }
    }

    final class Unpatched extends Steps {
        @Workflow(name = "order")
        void order(@Key String id, Duration wait) {
            note("reserve");
            Workflows.sleep(wait);
            note("ship");
        }
    }

    final class Patched extends Steps {
        @Workflow(name = "order")
        void order(@Key String id, Duration wait) {
            note("reserve");
            Workflows.sleep(wait);
            screen();
            note("ship");
        }

        private void screen() {
            if (Workflows.patched("screening")) {
                note("screen");
            }
        }
    }

    final class Parent extends Steps {
        @Workflow(name = "order")
        void order(@Key String id) {
            Workflows.startChild(this::child);
            if (Workflows.patched("screening")) {
                note("screen");
            }
        }

        @Workflow
        int child() {
            return 0;
        }
    }

    final class Flagged extends Steps {
        boolean enabled;

        @Workflow(name = "order")
        void order(@Key String id) {
            note("reserve");
            if (enabled && Workflows.patched("screening")) {
                note("screen");
            }
            note("ship");
        }
    }

    final class Switched extends Steps {
        private final boolean enabled;

        Switched(boolean enabled) {
            this.enabled = enabled;
        }

        @Workflow(name = "order")
        void order(@Key String id, Duration wait) {
            note("reserve");
            Workflows.sleep(wait);
            if (Workflows.patched("screening", enabled)) {
                note("screen");
            }
            note("ship");
        }
    }

    /** Replaces the process by one that serves a receiver, and executes nothing by itself. */
    private <T> T deploy(T receiver) {
        restart();
        Engines.register(receiver);
        return receiver;
    }

    /** Stops the call at a record, and leaves the run as a dead owner does: with the reason of its latest record. */
    private void kill(int record, boolean after, Workflows.Call call) {
        AtomicReference<StoredRun> atDeath = new AtomicReference<>();
        Hooks.LISTENERS.add((name, key, index, durable) -> atDeath.set(store.find(name, key)));
        crash(record, after, call);
        StoredRun dead = atDeath.get();
        store.reset(store.find(dead.name(), dead.key()), RunState.RUNNING, 0, dead.reason(), Integer.MAX_VALUE);
    }

    @Test
    public void patch_isTakenAfterAKillAtAnyRecord_andAfterOwnersThatDiedAtOnce() {
        for (int record = 1; record <= 3; record++) {
            String key = "k" + record;
            calls.clear();
            Patched code = deploy(new Patched());
            kill(record, true, () -> code.order(key, Duration.ZERO));
            deploy(code);
            assertThat(store.claim("order", key)).isNotNull();
            assertThat(new Operations(store).find("order", key).run().reason()).isEmpty();

            deploy(code).order(key, Duration.ZERO);
            assertThat(calls).containsExactly("reserve", "screen", "ship");
        }
        assertThat(events.withCode(WorkflowCode.WORKFLOW_PATCH_SKIPPED)).isEmpty();
    }

    @Test
    public void patch_isTakenAfterAKillThatFollowsTheStartOfAChild() {
        Parent code = deploy(new Parent());
        kill(1, true, () -> code.order("k"));

        deploy(code).order("k");
        assertThat(calls).containsExactly("screen");
    }

    @Test
    public void patch_isSkippedIfTheWriterOfTheLastRecordLackedIt() {
        Unpatched old = deploy(new Unpatched());
        kill(3, false, () -> old.order("k", Duration.ZERO));
        deploy(new Patched());
        assertThat(store.claim("order", "k")).isNotNull();

        deploy(new Patched()).order("k", Duration.ZERO);
        assertThat(calls).containsExactly("reserve", "ship", "ship");
    }

    @Test
    public void patch_isSkippedIfALaterOwnerLackedIt() {
        Patched code = deploy(new Patched());
        kill(2, true, () -> code.order("k", Duration.ZERO));
        deploy(new Unpatched());
        assertThat(store.claim("order", "k")).isNotNull();

        deploy(code).order("k", Duration.ZERO);
        assertThat(calls).containsExactly("reserve", "ship");
        assertThat(events.withCode(WorkflowCode.WORKFLOW_PATCH_SKIPPED)).hasSize(1);
    }

    @Test
    public void patch_isSkippedIfTheKilledOwnerHadItsSwitchOff() {
        Switched off = deploy(new Switched(false));
        kill(3, false, () -> off.order("k", Duration.ZERO));

        deploy(new Switched(true)).order("k", Duration.ZERO);
        assertThat(calls).containsExactly("reserve", "ship", "ship");
    }

    @Test
    public void patch_isSkippedIfAConditionHidItFromTheKilledOwner() {
        Flagged code = deploy(new Flagged());
        kill(2, false, () -> code.order("k"));

        code.enabled = true;
        deploy(code).order("k");
        assertThat(calls).containsExactly("reserve", "ship", "ship");
    }

    @Test
    public void patch_isTakenByARunThatRelease965233e2HasPutToSleep() {
        Unpatched old = new Unpatched();
        Workflows.serve(old);
        start(() -> old.order("k", HOUR));
        StoredRun asleep = store.find("order", "k");
        store.reset(asleep, RunState.WAITING, asleep.due(), "", Integer.MAX_VALUE);

        deploy(new Patched()).order("k", HOUR);
        assertThat(calls).containsExactly("reserve", "screen", "ship");
    }

    private static Request request() {
        List<String> names = IntStream.range(0, 12).mapToObj(i -> "n" + i).toList();
        Map<String, Integer> limits = new LinkedHashMap<>();
        names.forEach(each -> limits.put(each, 1));
        return new Request(new LinkedHashSet<>(names), limits);
    }

    /** The JDK's order is the same throughout one JVM, so this method imitates a record of another process. */
    private static Request inOrder(List<String> names) {
        Map<String, Integer> limits = new LinkedHashMap<>();
        names.forEach(each -> limits.put(each, 1));
        boolean before = WorkflowHooks.keepOrder(true);
        try {
            return new Request(new LinkedHashSet<>(names), limits);
        } finally {
            WorkflowHooks.keepOrder(before);
        }
    }

    @Test
    public void copiesOfARecord_haveTheRecordedOrderInTheBody() {
        List<String> order = new ArrayList<>(request().approvers());
        Collections.swap(order, 0, 5);
        script.code = () -> {
            Request copy = (Request) new Steps().load(order);
            return List.of(
                    List.copyOf(copy.approvers()), List.copyOf(copy.limits().keySet()));
        };
        assertThat(start(this::run).await(HOUR)).isEqualTo(List.of(order, order));
        assertThat(events.withCode(WorkflowCode.WORKFLOW_ORDER_NOT_RECORDED)).isEmpty();
        assertThat(request().approvers().getClass())
                .as("outside of a body")
                .isEqualTo(Set.of(1, 2, 3).getClass());
    }

    @Test
    public void loopThatAnEarlierReleaseBeganInTheOrderOfItsProcess_completes() {
        List<String> ofProcess = List.copyOf(request().approvers());
        List<String> recorded = new ArrayList<>(ofProcess);
        Collections.swap(recorded, 0, 5);
        AtomicInteger release = new AtomicInteger();
        script.code = () -> {
            Request copy = (Request) new Steps().load(recorded);
            for (String each : release.get() == 0 ? Set.copyOf(copy.approvers()) : copy.approvers()) {
                script.pay(each);
                Workflows.sleep(HOUR);
            }
            return null;
        };
        WorkflowRun run = start(this::run);
        time.advance(HOUR.multipliedBy(7));
        release.set(1);
        run.await(Duration.ofDays(1));
        assertThat(script.calls).hasSize(12).doesNotHaveDuplicates();
    }
}
