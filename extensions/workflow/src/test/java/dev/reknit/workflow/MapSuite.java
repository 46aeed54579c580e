package dev.reknit.workflow;

import static dev.reknit.workflow.Family.HOUR;
import static dev.reknit.workflow.Importer.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.journal.WorkflowHooks;
import dev.reknit.workflow.Family.SoldOut;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.testing.WorkflowCrashes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link Workflows#map} and {@link Workflows#forEach}, on any store. */
public abstract class MapSuite extends FamilyFixture {
    private final Importer importer = new Importer();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 500})
    public void resultsAreInOrder_andEachItemHasItsOwnKey(int size) throws Exception {
        script.code = () -> Workflows.map(range(size), 16, importer::square);

        assertThat(run())
                .isEqualTo(range(size).stream().map(each -> each * each).toList());
        assertThat(importer.calls).hasSize(size);
        assertThat(importer.keys.values().stream().flatMap(Set::stream).distinct())
                .hasSize(size);
    }

    @Test
    public void exactlyAsManyItemsAsRequested_runAtATime_onVirtualThreads() throws Exception {
        Phaser together = new Phaser(3);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        importer.inStep = _ -> {
            threads.add(Thread.currentThread());
            together.arriveAndAwaitAdvance();
        };
        script.code = () -> Workflows.map(range(12), 3, importer::square);

        run();

        assertThat(threads).hasSize(3).allMatch(Thread::isVirtual);
    }

    @Test
    public void nullItems_andFunctionsWithoutAStep_surviveCrashes() throws Exception {
        script.code = () -> Workflows.map(
                        Arrays.asList(2, null, 3), 2, each -> each == null ? null : importer.square(each) + 1)
                .toString();

        assertThat(WorkflowCrashes.atEachRecord(this::run)).isEqualTo("[5, null, 10]");
    }

    @Test
    public void timeAndRandomValuesOfAFunction_areTheSameInEachReplay() {
        Workflows.serve(importer);

        Object stamps = start(() -> importer.stamps("k")).await(HOUR.multipliedBy(2));

        assertThat(importer.stampsOfReplays).containsExactly(stamps, stamps);
        assertThat((List<?>) stamps).doesNotHaveDuplicates();
    }

    @Test
    public void changesOfAStepToItsItem_areReplayed() {
        startBody(() -> {
            List<Parcel> parcels = Stream.generate(Parcel::new).limit(3).toList();
            Workflows.forEach(parcels, 2, importer::label);
            Workflows.sleep(HOUR);
            return parcels.stream().map(each -> each.articles).toList().toString();
        });
        restartAll();

        assertThat(find("script", "k").await(HOUR.multipliedBy(2))).isEqualTo("[[label], [label], [label]]");
        assertThat(importer.calls).hasSize(3);
    }

    @Test
    public void replayAfterAWait_omitsOnlyTheCallsOfAReferenceToAStep() {
        Workflows.serve(importer);

        assertThat(start(() -> importer.sumOfSquares("k", 300)).await(HOUR.multipliedBy(2)))
                .isEqualTo(299 * 300 * 599 / 6);
        assertThat(importer.calls).hasSize(300);
        assertThat(start(() -> importer.collect("k")).await(HOUR.multipliedBy(2)))
                .isEqualTo("[0, 1, 4]");
        assertThat(importer.functions().stream().map(WorkflowHooks::isStepReference))
                .containsExactly(true, false);
    }

    @Test
    public void changesToASharedArgument_areReplayed_ifOneItemRunsAtATime() {
        WorkflowRun run = startBody(() -> {
            Parcel shared = new Parcel();
            Workflows.forEach(range(3), 1, _ -> importer.label(shared));
            Workflows.sleep(HOUR);
            return shared.articles.toString();
        });

        assertThat(run.await(HOUR.multipliedBy(2))).isEqualTo("[label, label, label]");
    }

    // ---- Failures

    @Test
    public void failure_startsNoFurtherItem_waitsForTheRunningOnes_andCompensatesThem() {
        AtomicReference<Thread> failing = new AtomicReference<>();
        importer.inStep = item -> {
            if (item == 1) {
                failing.set(Thread.currentThread());
            }
            until(() -> item == 1
                    ? importer.calls.size() == 3
                    : failing.get() != null && !failing.get().isAlive());
        };
        script.code = () -> Workflows.map(range(50), 3, each -> importer.reserve(each, each == 1));

        assertThatThrownBy(this::saga)
                .isInstanceOfSatisfying(
                        SoldOut.class, each -> assertThat(each.seller).isEqualTo("item 1"));
        assertThat(importer.calls.stream().filter(each -> each.startsWith("release")))
                .containsExactly("release 2", "release 1", "release 0");
        assertThat(importer.calls).hasSize(6);
        assertThat(importer.keys.get("release 2")).isEqualTo(importer.keys.get("reserve 2"));
    }

    @Test
    public void failureThatTheFunctionHandles_stopsNothing() throws Exception {
        script.code = () -> Workflows.map(range(4), 2, each -> {
                    try {
                        return importer.reserve(each, each % 2 == 1);
                    } catch (SoldOut failure) {
                        return "no " + failure.seller;
                    }
                })
                .toString();

        assertThat(WorkflowCrashes.atEachRecord(this::saga)).isEqualTo("[seat 0, no item 1, seat 2, no item 3]");
    }

    @Test
    public void retryAfterABug_repeatsOnlyTheFailedItem_withItsKey() {
        importer.inStep = item -> {
            if (item == 2) {
                throw new NullPointerException("a bug");
            }
        };
        WorkflowRun run = startBody(() -> Workflows.map(range(5), 1, importer::square));
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(importer.calls).hasSize(3);

        importer.inStep = _ -> {};
        run.retry();

        assertThat(run.await(HOUR)).isEqualTo(List.of(0, 1, 4, 9, 16));
        assertThat(importer.calls).hasSize(6);
        assertThat(importer.keys.get("square 2")).hasSize(1);
    }

    @Test
    public void retryDelays_passInVirtualTime_andSurviveARestart() {
        Instant start = time.instant();
        startBody(() -> Workflows.map(range(3), 3, importer::fetch));
        time.advance(HOUR.plusMinutes(30));
        assertThat(importer.calls).hasSize(1 + 2 + 2);
        assertThat(find("script", "k").progress().name()).isEqualTo("2 of 3 items");

        restartAll();

        assertThat(find("script", "k").await(HOUR)).isEqualTo(range(3));
        assertThat(importer.calls).hasSize(1 + 2 + 3);
        assertThat(Duration.between(start, time.instant())).isLessThan(HOUR.multipliedBy(3));
    }

    @Test
    public void checkedExceptionOfTheLastAttempt_reachesTheBody() {
        WorkflowRun run = startBody(() -> {
            try {
                return Workflows.map(List.of(0, 7), 2, importer::fetch);
            } catch (IOException failure) {
                return failure.getMessage();
            }
        });

        assertThat(run.await(HOUR.multipliedBy(3))).isEqualTo("busy 7");
    }

    @Test
    public void nonIdempotentItem_isNotRepeatedAfterACrash_untilAnOperatorCompletesIt() {
        AtomicBoolean crashes = new AtomicBoolean(true);
        Hooks.LISTENERS.add((_, _, _, _) -> {
            if (importer.count("charge 1") == 1 && crashes.getAndSet(false)) {
                throw new Crash();
            }
        });
        startBody(() -> Workflows.map(range(3), 1, importer::charge));
        restartAll();
        time.advance(HOUR);
        WorkflowRun run = find("script", "k");
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(run.reason()).contains("charge", "index 1 of a map");

        assertThatThrownBy(() -> run.complete("charge:0", "by hand")).hasMessageContaining("charge:1");
        assertThat(events.valuesOf(WorkflowCode.WORKFLOW_BLOCKED).get("fix"))
                .asString()
                .contains("charge:1");

        run.complete("charge:1", "by hand");

        assertThat(run.await(HOUR)).isEqualTo(List.of("receipt 0", "by hand", "receipt 2"));
        assertThat(importer.calls).containsExactly("charge 0", "charge 1", "charge 2");
    }

    @Test
    public void cancellation_startsNoFurtherItem_andCompensatesTheOthers() {
        importer.inStep = item -> {
            if (item == 2) {
                cancel();
            }
        };

        WorkflowRun run = startBody(() -> Workflows.map(range(9), 1, each -> importer.reserve(each, false)));

        assertThat(run.state()).isEqualTo(RunState.CANCELLED);
        assertThat(importer.calls)
                .containsExactly("reserve 0", "reserve 1", "reserve 2", "release 2", "release 1", "release 0");
    }

    @Test
    public void atomicItemsOnOneObject_eachCommitOnce() throws Exception {
        importer.account = new Account("a");
        script.code = () -> Workflows.map(range(40), 8, each -> importer.credit(each, false))
                .size();

        assertThat(run()).isEqualTo(40);
        assertThat(importer.account.cents()).isEqualTo((1L << 40) - 1);
    }

    // ---- Misuse and changed code

    @ParameterizedTest
    @ValueSource(strings = {"second step", "sleep", "map", "startChild", "concurrency"})
    public void misuse_blocksTheRun_andIsNamed(String kind) {
        WorkflowRun run = startBody(() -> Workflows.map(range(2), kind.equals("concurrency") ? 0 : 1, each -> {
            switch (kind) {
                case "second step" -> importer.square(importer.square(each));
                case "sleep" -> Workflows.sleep(HOUR);
                case "map" -> Workflows.map(range(2), 1, importer::square);
                default -> Workflows.startChild(() -> family.quote("child", 1));
            }
            return each;
        }));

        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(run.reason()).contains(kind);
        assertThat(importer.calls).hasSizeLessThan(2);
    }

    @Test
    public void mapOutsideOfABody_isRejected() {
        assertThatThrownBy(() -> Workflows.map(range(2), 1, importer::square)).hasMessageContaining("body");
        assertThat(importer.calls).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"more items", "other items", "other step"})
    public void replayOfAChangedMap_blocksTheRun_untilTheCodeFits(String change) {
        List<Integer> items = new ArrayList<>(range(3));
        AtomicBoolean charges = new AtomicBoolean();
        startBody(() -> {
            Object results =
                    Workflows.map(items, 2, each -> charges.get() ? importer.charge(each) : importer.square(each));
            Workflows.sleep(HOUR);
            return results;
        });
        switch (change) {
            case "more items" -> items.add(3);
            case "other items" -> items.set(2, 7);
            default -> charges.set(true);
        }
        time.advance(HOUR);
        assertThat(find("script", "k").state()).isEqualTo(RunState.BLOCKED);

        items.clear();
        items.addAll(range(3));
        charges.set(false);
        restartAll();

        assertThat(find("script", "k").await(HOUR)).isEqualTo(List.of(0, 1, 4));
        assertThat(importer.calls).hasSize(3);
    }
}
