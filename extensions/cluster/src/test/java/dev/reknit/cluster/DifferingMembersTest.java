package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.reknit.cluster.internal.protocol.RecordedOutcome;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.cluster.internal.state.Trials;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import dev.reknit.runtime.store.SharedStore.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose settings or code differ, as during a rolling update. Member c has another {@code Postage}. */
@Tag("integration")
@Timeout(300)
class DifferingMembersTest {
    private static TestCluster cluster;

    private final TestMember a = cluster.member("a");
    private final TestMember b = cluster.member("b");
    private final TestMember c = cluster.member("c");
    private final String key = UUID.randomUUID().toString();

    @BeforeAll
    static void startAll(@TempDir Path folder) throws Exception {
        cluster = new TestCluster(
                        folder,
                        TestMember.members("a", "b", "c"),
                        each -> each.set("compareEvery", "1s")
                                .postage(each.toString().equals("c") ? 20 : 10))
                .startAll();
    }

    @AfterAll
    static void endAll() {
        cluster.close();
    }

    private List<Bills> withFees(boolean large, int... fees) throws Exception {
        List<Bills> all = new ArrayList<>();
        for (int i = 0; i < fees.length; i++) {
            all.add(cluster.member(TestCluster.NAMES.get(i)).bills("Billing", key, fees[i]));
        }
        if (large) {
            all.get(0).inflate();
        }
        return all;
    }

    private Member object() throws Exception {
        return new Member(a.type("Billing").getName(), key);
    }

    private long decisionsVersion() throws Exception {
        ReplicatedState state = a.store().state();
        return state.get(state.find(object()), each -> each.decisions().version());
    }

    @ParameterizedTest(name = "large: {0}")
    @ValueSource(booleans = {false, true})
    void anotherSetting_givesAllMembersTheCallersResult(boolean large) throws Exception {
        List<Bills> all = withFees(large, 2, 2, 2);
        assertThat(all.get(0).bill(1000)).isEqualTo(1020);
        Checkpoints.release(all.get(2));
        all.set(2, c.bills("Billing", key, 3));

        assertThat(all.get(2).bill(1000)).isEqualTo(2050);
        assertThat(all).extracting(Bills::billed).containsOnly(2050L);
        assertThat(all.get(1).bill(1000)).isEqualTo(3070);
        assertThat(all.get(1).bill(1000)).isEqualTo(4090);
        assertThat(all).extracting(Bills::billed).containsOnly(4090L);
        assertThatThrownBy(() -> all.get(2).bill(-1)).hasMessage("negative");
        assertThat(all).extracting(Bills::billed).containsOnly(4090L);
    }

    @Test
    void anotherMethodBody_givesAllMembersTheCallersResult() throws Exception {
        List<Bills> all =
                List.of(a.bills("FlatBilling", key, 0), b.bills("FlatBilling", key, 0), c.bills("FlatBilling", key, 0));

        assertThat(all.get(0).bill(100)).isEqualTo(110);
        assertThat(all).extracting(Bills::billed).containsOnly(110L);
        assertThat(all.get(2).bill(100)).isEqualTo(230);
        assertThat(all).extracting(Bills::billed).containsOnly(230L);
        a.awaitEvent("CLUSTER_OUTCOME_DIFFERS", "FlatBilling");
    }

    @ParameterizedTest(name = "large: {0}")
    @ValueSource(booleans = {false, true})
    void concurrentCallers_seeOneHistory(boolean large) throws Exception {
        List<Bills> all = withFees(large, 1, 2, 3);
        List<Long> totals = new CopyOnWriteArrayList<>(List.of(0L));
        List<Long> read = new CopyOnWriteArrayList<>();
        List<CompletableFuture<Void>> callers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            Bills through = all.get(i % all.size());
            callers.add(Waiting.beside(() -> {
                for (int call = 0; call < 4; call++) {
                    long total = through.bill(100);
                    totals.add(total);
                    read.add(through.billed());
                    assertThat(through.billed()).isGreaterThanOrEqualTo(total);
                }
            }));
        }
        callers.forEach(CompletableFuture::join);

        totals.sort(null);
        for (int i = 1; i < totals.size(); i++) {
            assertThat(totals.get(i) - totals.get(i - 1)).isBetween(101L, 103L);
        }
        assertThat(totals).containsAll(read);
        assertThat(all).extracting(Bills::billed).containsOnly(totals.get(24));
    }

    @Test
    void harmlessDifferenceInALargeObject_isRecordedAsAHashOfTheChanges() throws Exception {
        List<Bills> all = withFees(true, 1000, 1001, 1002);
        assertThat(all).extracting(each -> each.bill(100)).containsExactly(102L, 204L, 306L);
        assertThat(all).extracting(Bills::billed).containsOnly(306L);
        List<RecordedOutcome> proposed = new ArrayList<>();
        ReplicatedState state = a.store().state();
        Replica inA = a.store().replica(object());
        List<TimedCall> calls = new ArrayList<>();
        inA.exclusively(
                () -> { // The instance cannot fold the next call into its state meanwhile.
                    Waiting.beside(() -> all.get(1).bill(100)).join();
                    assertDoesNotThrow(() ->
                            Waiting.until(() -> state.view(state.find(object())).lastIndex() >= lastIndex(b)));
                    List<TimedCall> later =
                            state.view(state.find(inA.member())).saved().later();
                    calls.add(later.get(later.size() - 1));
                });
        assertThat(all).extracting(Bills::billed).containsOnly(408L);
        for (TestMember each : List.of(a, b, c)) {
            proposed.add(Trials.propose(each.store().replica(object()), calls, 0, false)
                    .outcome());
        }

        assertThat(proposed).noneMatch(each -> each.hasState() || each.ofState());
        assertThat(proposed)
                .extracting(RecordedOutcome::hash)
                .containsOnly(proposed.get(0).hash());
        assertThat(proposed).extracting(RecordedOutcome::variant).doesNotHaveDuplicates();
        assertThat(all).extracting(Bills::billed).containsOnly(408L);
    }

    private long lastIndex(TestMember member) throws Exception {
        ReplicatedState state = member.store().state();
        return state.view(state.find(object())).lastIndex();
    }

    @Test
    void membersThatAreAlike_recordNoOutcome() throws Exception {
        List<Bills> all = withFees(false, 2, 2, 2);
        all.get(0).bill(100);
        assertThat(all).extracting(Bills::billed).containsOnly(102L);
        long version = decisionsVersion();

        assertThat(all).extracting(each -> each.bill(100)).containsExactly(204L, 306L, 408L);
        assertThat(all).extracting(Bills::billed).containsOnly(408L);
        assertThat(decisionsVersion()).isEqualTo(version);
    }

    @ParameterizedTest(name = "large: {0}")
    @ValueSource(booleans = {false, true})
    void instanceThatIsConstructedLater_doesNotReplayWithItsOwnSetting(boolean large) throws Exception {
        Bills first = withFees(large, 2).get(0);
        first.bill(1000);
        Bills second = b.bills("Billing", key, 3);
        assertThat(second.bill(1000)).isEqualTo(2050);

        assertThat(c.bills("Billing", key, 9).billed()).isEqualTo(2050);
        assertThat(first.billed()).isEqualTo(2050);
    }

    @Test
    void differenceInAMutableStaticField_isRepairedFromTheMemberThatAnswered() throws Exception {
        TestMember leader = cluster.member(a.leader());
        List<Basket> all = List.of(a.cart(key), b.cart(key), c.cart(key));
        leader.type("Cart").getField("percent").set(null, 121);
        try {
            assertThat(leader.cart(key).add(1000)).isEqualTo(1210);
        } finally {
            leader.type("Cart").getField("percent").set(null, 119);
        }

        for (TestMember each : List.of(a, b, c)) {
            if (each != leader) {
                each.awaitEvent("CLUSTER_OBJECT_REPAIRED", key);
            }
        }
        assertThat(all).extracting(Basket::total).containsOnly(1210L);
    }

    @Test
    void poolThread_keepsNeitherTheObjectNorAResultFromItsState() throws Exception {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            pool.submit(() -> a.make(Stock.class, "Inventory", key).note("x").size())
                    .get();

            assertThat(a.make(Stock.class, "Inventory", key).note("y")).containsExactly("x", "y");
        } finally {
            pool.shutdown();
        }
    }
}
