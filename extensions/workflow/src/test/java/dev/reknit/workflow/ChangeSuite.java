package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.workflow.internal.FailureCodec;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.testing.WorkflowCrashes;
import feign.Feign;
import feign.FeignException;
import feign.RequestLine;
import feign.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Bugs, exceptions, patches and the order of recorded values, on any store. */
public abstract class ChangeSuite extends VirtualTimeFixture {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String SECRET = "s3cr3t";

    private final AtomicReference<String> address = new AtomicReference<>();
    private final List<String> stepKeys = new CopyOnWriteArrayList<>();

    interface Payments {
        @RequestLine("POST /charges?api_key=" + SECRET)
        String charge(String body);
    }

    static final class NotFound extends NoSuchElementException {
        private static final long serialVersionUID = 1;
    }

    record Party(Map<DayOfWeek, Set<String>> guests) {}

    record Copying(Set<String> guests) {
        Copying {
            guests = Set.copyOf(guests);
        }
    }

    record Collecting(Set<String> guests) {
        Collecting {
            guests = Set.of(guests.toArray(String[]::new));
        }
    }

    record Counters(ConcurrentMap<DayOfWeek, Integer> byDay) {}

    private Object ship() throws Exception {
        return script.act(() -> {
            stepKeys.add(Workflows.stepKey());
            return address.get().strip();
        });
    }

    @Test
    public void handlerOfAFeignException_runsInEachExecution_andItsRequestIsNotStored() throws Exception {
        Payments payments = Feign.builder()
                .requestInterceptor(request ->
                        request.header("Authorization", "Bearer " + SECRET).header("X-Signature", SECRET))
                .client((request, options) -> Response.builder()
                        .request(request)
                        .status(404)
                        .headers(Map.of("Request-Id", List.of("5"), "Set-Cookie", List.of("session=" + SECRET)))
                        .body("no such card", StandardCharsets.UTF_8)
                        .build())
                .target(Payments.class, "http://payments.invalid");
        script.code = () -> {
            try {
                return script.act(() -> payments.charge("pin " + SECRET));
            } catch (FeignException.NotFound missing) {
                assertThat(missing.request()).isNull();
                return script.pay(missing.status() + " " + missing.contentUTF8() + " "
                        + missing.responseHeaders().get("REQUEST-ID"));
            }
        };

        assertThat(WorkflowCrashes.atEachRecord(this::run)).isEqualTo("paid 404 no such card [5]");

        String stored =
                FailureCodec.inflated(store.history(store.find("script", "k")).get(1));
        assertThat(stored).contains("no such card", "api_key=***").doesNotContain("Bearer", "pin ", "X-Signature");
    }

    @Test
    public void bugInAStep_blocksWithoutARefund_andARetryRepeatsThatStep() {
        script.code = () -> {
            script.pay("a");
            Workflows.sleep(HOUR);
            return ship();
        };
        WorkflowRun run = Workflows.start(this::run);
        time.advance(Duration.ofDays(2));
        redeploy();
        run = find("script", "k");
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(run.reason()).contains("the step act", "NullPointerException", "String.strip()");
        assertThat(run.progress().name()).isEqualTo("act");

        run.retry();
        settle();
        assertThat(run.state()).as("before the fix").isEqualTo(RunState.BLOCKED);
        address.set(" here ");
        run.retry();

        assertThat(run.await(HOUR)).isEqualTo("here");
        assertThat(script.calls).containsExactly("pay a", "act", "act", "act");
        assertThat(stepKeys).hasSize(3).containsOnly(stepKeys.get(0));
    }

    @Test
    public void bugInABodyThatWasNeverResumed_blocks_andACancellationCompensates() {
        script.code = () -> script.pay("a").substring(99);
        assertThatThrownBy(this::run)
                .isInstanceOf(WorkflowException.class)
                .hasCauseInstanceOf(IndexOutOfBoundsException.class);
        assertThat(script.calls).containsExactly("pay a");

        find("script", "k").cancel();
        settle();
        assertThat(script.calls).containsExactly("pay a", "refund paid a");
    }

    @Test
    public void bugThatAFutureHasWrapped_blocks() {
        script.code = () -> script.act(
                () -> CompletableFuture.supplyAsync(() -> address.get().strip(), Runnable::run)
                        .get());
        assertThat(start(this::run).state()).isEqualTo(RunState.BLOCKED);
    }

    @Test
    public void bugThatTheBodyHandles_isAnOrdinaryOutcome() {
        script.code = () -> {
            try {
                return ship();
            } catch (NullPointerException missing) {
                throw new IllegalArgumentException("no address");
            }
        };
        assertThatThrownBy(this::saga).hasMessage("no address");
        assertThat(script.calls).containsExactly("act", "revert unknown");
    }

    @Test
    public void bugThatAHandlerHasWrapped_blocks_andItsStepIsRepeated() {
        script.code = () -> {
            try {
                return ship();
            } catch (RuntimeException any) {
                throw new IllegalStateException("order failed", any);
            }
        };
        WorkflowRun run = start(this::run);
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        address.set("here");
        run.retry();
        assertThat(run.await(HOUR)).isEqualTo("here");
    }

    @Test
    public void ownSubclass_translatedInputErrorAndTimeout_failTheRun() {
        List<Callable<Object>> bodies = List.of(
                () -> {
                    throw new NotFound();
                },
                () -> {
                    throw new IllegalArgumentException("no amount", new NumberFormatException());
                },
                () -> {
                    Optional<String> answer = Workflows.receive("answer", String.class, Duration.ZERO);
                    return Workflows.patched("trim") ? answer.orElseThrow().trim() : answer.orElseThrow();
                });
        for (Callable<Object> each : bodies) {
            script.code = each;
            assertThat(start(() -> script.run("k" + bodies.indexOf(each), 1)).state())
                    .isEqualTo(RunState.FAILED);
        }
    }

    @Test
    public void patch_isTakenByARunThatABugHasBlockedBeforeIt() {
        script.code = () -> script.pay("a").substring(99);
        start(this::run);
        time.advance(HOUR);
        script.code = () -> script.pay("a") + (Workflows.patched("fix") ? script.pay("b") : "");
        redeploy();
        assertThat(find("script", "k").await(Duration.ZERO)).isEqualTo("paid apaid b");
    }

    @Test
    public void stepsAfterTheBug_areNotRepeatedByTheRetry_andNewStepsGetNewKeys() throws Exception {
        script.code = () -> {
            try {
                return ship() + script.pay("receipt");
            } catch (RuntimeException failure) {
                script.pay("alarm");
                throw failure;
            } finally {
                script.pay("cleanup");
            }
        };
        WorkflowRun run = start(this::run);
        assertThat(script.calls).containsExactly("act", "pay alarm", "pay cleanup");
        assertThat(run.reason()).contains("after which the body has called pay");
        address.set("here ");
        AtomicBoolean crashed = new AtomicBoolean();
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            if (durable && script.calls.contains("pay receipt") && !crashed.getAndSet(true)) {
                throw new Crash();
            }
        });
        run.forceRetry();

        assertThat(run.await(HOUR)).isEqualTo("herepaid receipt");
        assertThat(crashed).isTrue();
        assertThat(script.calls).containsExactly("act", "pay alarm", "pay cleanup", "act", "pay receipt");
        assertThat(script.keys).hasSize(4);
    }

    @Test
    public void runThatAnEarlierReleaseBeganToCompensate_endsAsRecorded() {
        script.code = () -> script.pay("a") + ship();
        start(this::run);
        StoredRun blocked = store.find("script", "k");
        store.setPaused(true);
        store.reset(blocked, RunState.WAITING, 0, "", 3);
        restart();
        store.setPaused(false);
        StoredRun owned = store.claim("script", "k");
        StoredRecord undo = new StoredRecord(3, 0, StoredRecord.Kind.UNDO, "the compensation", 0, 0, "", new byte[0]);
        store.release(owned, RunState.UNDOING, 0, "", undo);

        assertThatThrownBy(this::run).isInstanceOf(NullPointerException.class);
        assertThat(script.calls).endsWith("revert unknown", "refund paid a");
    }

    private Callable<Object> order(boolean hasPatch, boolean enabled) {
        return () -> {
            script.pay("reserve");
            Workflows.sleep(HOUR);
            if (hasPatch && Workflows.patched("screening", enabled)) {
                script.pay("screen");
            }
            script.pay("charge " + UUID.randomUUID());
            Workflows.sleep(HOUR);
            return hasPatch && Workflows.patched("screening");
        };
    }

    @Test
    public void patch_isTakenByTheRunsThatHaveNotPassedIt_andOutlastsItsSwitch() {
        script.code = order(false, false);
        Workflows.start(() -> script.run("passed", 1));
        time.advance(Duration.ofMinutes(70));
        start(() -> script.run("before", 1));
        script.code = order(true, true);
        redeploy();
        Workflows.start(() -> script.run("new", 1));
        time.advance(Duration.ofMinutes(70));
        script.code = order(true, false);
        Workflows.start(() -> script.run("rolled back", 1));
        time.advance(Duration.ofHours(2));

        assertThat(Stream.of("passed", "before", "new", "rolled back")
                        .map(key -> find("script", key).await(Duration.ZERO)))
                .containsExactly(false, true, true, false);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_BLOCKED)).isEmpty();
    }

    @Test
    public void patch_isTakenWhereverItsRunCrashes() throws Exception {
        script.code = order(true, true);
        assertThat(WorkflowCrashes.atEachRecord(this::run)).isEqualTo(true);
    }

    @Test
    public void patch_isNotTakenIfOlderCodeMayHaveBegunTheNextStep() throws Exception {
        restart();
        script.code = () -> script.pay("charge");
        crash(1, false, this::run);
        script.code = () -> (Workflows.patched("screening") ? script.pay("screen") : "") + script.pay("charge");

        assertThat(run()).isEqualTo("paid charge");
        assertThat(events.withCode(WorkflowCode.WORKFLOW_PATCH_SKIPPED)).hasSize(1);
        assertThat(script.keys).hasSize(1);
    }

    @Test
    public void codeWithoutThePatch_leavesItsRunsAlone_untilThePatchIsBack() {
        script.code = order(true, true);
        WorkflowRun run = Workflows.start(this::run);
        time.advance(HOUR);
        script.code = order(false, false);
        time.advance(HOUR.plusSeconds(5));
        assertThat(run.state()).isEqualTo(store.isShared() ? RunState.WAITING : RunState.BLOCKED);
        store.setPaused(true); // Skips the attempts of that minute.
        time.advance(Duration.ofSeconds(60));
        store.setPaused(false);
        settle();
        assertThat(run.reason()).contains("the patch screening, which the code lacks");

        script.code = order(true, false);
        redeploy();

        assertThat(find("script", "k").await(Duration.ZERO)).isEqualTo(true);
        assertThat(script.calls).hasSize(3);
    }

    @Test
    public void setsAndMaps_iterateInTheirRecordedOrder() {
        Map<DayOfWeek, Set<String>> byDay = new HashMap<>();
        Map<DayOfWeek, Integer> concurrent = new ConcurrentHashMap<>();
        Set<DayOfWeek> keys = ConcurrentHashMap.newKeySet();
        Set<Integer> sparse = new HashSet<>(1024);
        for (DayOfWeek each : DayOfWeek.values()) {
            byDay.put(each, Set.of("ann", "bob", "cy", each.name()));
            concurrent.put(each, 1);
            keys.add(each);
            sparse.add(each.ordinal() * 37);
        }
        List<Object> values = List.of(
                Set.of("a", "b"),
                Map.copyOf(byDay),
                new Party(byDay),
                concurrent,
                keys,
                sparse,
                new Hashtable<>(concurrent),
                Set.copyOf(byDay.values()),
                Collections.unmodifiableMap(byDay));
        for (int i = 0; i < values.size(); i++) {
            Object copy = office.invite("k" + i, values.get(i));
            assertThat(copy).isEqualTo(values.get(i)).hasToString(values.get(i).toString());
        }
        assertThatThrownBy(((Set<?>) office.invite("fixed", Set.of(1, 2)))::clear)
                .isInstanceOf(UnsupportedOperationException.class);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_ORDER_NOT_RECORDED)).isEmpty();
    }

    /** The test changes the order as another process would. */
    @Test
    public void completedLoopOverATableWithoutOrder_replaysInAnyOrder_withItsKeysTimesAndCompensation() {
        List<String> order = new ArrayList<>(List.of("ann", "bob", "cy", "dee"));
        script.code = () -> {
            Set<String> guests = ((Copying) script.act(() -> new Copying(Set.copyOf(order)))).guests();
            order.stream()
                    .filter(guests::contains)
                    .forEach(each -> assertThat(script.pay(each)).isEqualTo("paid " + each));
            Script.twice(UUID.randomUUID().hashCode());
            Workflows.sleep(HOUR);
            throw new IOException("cancelled party");
        };
        WorkflowRun run = start(this::saga);
        Set<String> keys = Set.copyOf(script.keys);
        Collections.rotate(order, 1);

        assertThatThrownBy(() -> run.await(HOUR)).hasMessage("cancelled party");

        assertThat(script.calls.subList(1, 9))
                .containsExactly(
                        "pay ann",
                        "pay bob",
                        "pay cy",
                        "pay dee",
                        "refund paid dee",
                        "refund paid cy",
                        "refund paid bob",
                        "refund paid ann");
        assertThat(script.keys).isEqualTo(keys);
    }

    @Test
    public void otherOrderOfSteps_blocksARunWhoseValuesAreAllOrdered() {
        List<String> order = new ArrayList<>(List.of("ann", "bob"));
        script.code = () -> {
            script.act(() -> Set.of("a", "b"));
            order.forEach(script::pay);
            Workflows.sleep(HOUR);
            return null;
        };
        WorkflowRun run = start(this::run);
        Collections.reverse(order);
        time.advance(HOUR);

        assertThat(run.reason()).contains("pay with other arguments");
    }

    @Test
    public void tableWhoseOrderCannotBeRestored_keepsItsType_andIsReported() {
        List<Object> values = List.of(
                new Collecting(Set.of("a", "b")),
                new Counters(new ConcurrentHashMap<>(Map.of(DayOfWeek.MONDAY, 1, DayOfWeek.FRIDAY, 2))));
        for (Object each : values) {
            script.code =
                    () -> Workflows.receive("value", each.getClass(), HOUR).isPresent();
            String key = each.getClass().getSimpleName();
            Workflows.send("script", key, "value", each);
            assertThat(start(() -> script.run(key, 1)).await(Duration.ZERO)).isEqualTo(true);
        }
        assertThat(events.withCode(WorkflowCode.WORKFLOW_ORDER_NOT_RECORDED)).hasSize(2);
    }
}
