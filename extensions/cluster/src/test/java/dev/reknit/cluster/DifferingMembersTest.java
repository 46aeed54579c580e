package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.durable.Checkpoints;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All members take the same outcome of a call, although their settings or code differ, as during a rolling update.
 *
 * <p>The setting is a fee, which {@code Billing} adds as a percentage: with a fee of 2, a bill of 1000 adds 1020.
 * {@code FlatBilling} adds the fee and a {@code Postage}, which is 20 on member c and 10 on the others. The state of a
 * <i>large</i> object does not fit into the log.
 */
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

    /** Constructs the object on the members a, b and c in turn, each with its own fee, as far as fees are given. */
    private List<Bills> withFees(boolean large, int... fees) throws Exception {
        return withFees("Billing", large, fees);
    }

    private List<Bills> withFees(String type, boolean large, int... fees) throws Exception {
        List<Bills> all = new ArrayList<>();
        for (int i = 0; i < fees.length; i++) {
            all.add(cluster.member(TestCluster.NAMES.get(i)).bills(type, key, fees[i]));
        }
        if (large) {
            all.get(0).inflate();
        }
        return all;
    }

    /** Makes a member the leader before it calls, so that its own version decides the outcome. */
    private static long billAsLeader(TestMember member, Bills through, long cents) throws Exception {
        member.lead();
        return through.bill(cents);
    }

    @ParameterizedTest(name = "large: {0}")
    @ValueSource(booleans = {false, true})
    void callOnAFollower_hasTheLeadersOutcome_onAllMembers(boolean large) throws Exception {
        a.lead();
        List<Bills> all = withFees(large, 2, 3, 4);
        List<Long> charged = new ArrayList<>();

        for (int call = 0; call < 8; call++) {
            long before = all.get(2).billed();
            long total = all.get(1).bill(1000);
            charged.add(total - before);
            assertThat(all).extracting(Bills::billed).containsOnly(total);
        }

        // The caller's member decides if the leader is slow.
        assertThat(charged).contains(1020L).isSubsetOf(1020L, 1030L);
    }

    @Test
    void callThatThrowsOnlyOnTheLeader_hasTheOutcomeOfItsOwnMember() throws Exception {
        a.lead();
        List<Bills> all = withFees(false, -200, 3);

        assertThatThrownBy(() -> all.get(0).bill(1000)).hasMessage("negative");
        assertThat(all.get(1).bill(1000)).isEqualTo(1030);

        assertThat(all).extracting(Bills::billed).containsOnly(1030L);
    }

    @ParameterizedTest(name = "large: {0}")
    @ValueSource(booleans = {false, true})
    void anotherSetting_givesAllMembersTheCallersResult(boolean large) throws Exception {
        List<Bills> all = withFees(large, 2, 2, 2);
        assertThat(all.get(0).bill(1000)).isEqualTo(1020);
        Checkpoints.release(all.get(2));
        all.set(2, c.bills("Billing", key, 3));

        assertThat(billAsLeader(c, all.get(2), 1000)).isEqualTo(2050);
        assertThat(all).extracting(Bills::billed).containsOnly(2050L);
        assertThat(billAsLeader(b, all.get(1), 1000)).isEqualTo(3070);
        assertThat(all.get(1).bill(1000)).isEqualTo(4090);
        assertThat(all).extracting(Bills::billed).containsOnly(4090L);
        assertThatThrownBy(() -> all.get(2).bill(-1)).hasMessage("negative");
        assertThat(all).extracting(Bills::billed).containsOnly(4090L);
    }

    @Test
    void anotherMethodBody_givesAllMembersTheCallersResult() throws Exception {
        List<Bills> all =
                List.of(a.bills("FlatBilling", key, 0), b.bills("FlatBilling", key, 0), c.bills("FlatBilling", key, 0));

        assertThat(billAsLeader(a, all.get(0), 100)).isEqualTo(110);
        assertThat(all).extracting(Bills::billed).containsOnly(110L);
        assertThat(billAsLeader(c, all.get(2), 100)).isEqualTo(230);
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

    @ParameterizedTest(name = "{0}, large: {1}")
    @CsvSource({
        "InStaticArray,false",
        "InStaticArray,true",
        "InOtherClass,false",
        "InOtherClass,true",
        "InUnsavedField,false",
        "InUnsavedField,true"
    })
    void settingOutsideOfTheState_givesAllMembersTheCallersResult(String place, boolean large) throws Exception {
        List<Bills> all = withFees("Tariffs$" + place, large, 2, 2, 3);

        for (int i = 0; i < all.size(); i++) {
            long total = billAsLeader(cluster.member(TestCluster.NAMES.get(i)), all.get(i), 1000);
            assertThat(all).extracting(Bills::billed).containsOnly(total);
        }
        assertThat(all.get(0).billed()).isEqualTo(3070);
    }

    @Test
    void harmlessDifferenceInALargeObject_overrulesNoMember() throws Exception {
        List<Bills> all = withFees("Billing$Harmless", true, 1000, 1001, 1002);

        assertThat(all).extracting(each -> each.bill(100)).containsExactly(102L, 204L, 306L);

        assertThat(all).extracting(Bills::billed).containsOnly(306L);
        assertThat(overruled("Harmless")).isEmpty();
    }

    /** Returns the events by which members have reported a differing outcome for a class. */
    private List<String> overruled(String type) {
        return Stream.of(a, b, c)
                .flatMap(each -> each.events(ClusterCode.CLUSTER_OUTCOME_DIFFERS).stream())
                .map(Object::toString)
                .filter(each -> each.contains(type))
                .toList();
    }

    /** Member b loads the state before some calls, and so has other collections and object numbers than member a. */
    @Test
    void effectsOnALargeObject_differExactlyIfTheSettingDoes() throws Exception {
        long seed = Long.getLong("reknit.seed", 1);
        Random random = new Random(seed);
        c.lead(); // It has no instance, so a and b propose the outcomes of their own calls.
        Entries evolved = a.make(Entries.class, "Ledger", key);
        Entries loaded = b.make(Entries.class, "Ledger", key);
        evolved.fill();
        for (int call = 0; call < Entries.OPERATIONS * (Boolean.getBoolean("reknit.slow") ? 20 : 3); call++) {
            if (random.nextInt(3) == 0) {
                Checkpoints.release(loaded);
                loaded = b.make(Entries.class, "Ledger", key);
            }
            try {
                (random.nextBoolean() ? evolved : loaded).change(call % Entries.OPERATIONS, random.nextInt(1_000));
            } catch (IllegalArgumentException expected) {
                assertThat(expected).hasMessage("rolled back");
            }
            assertThat(loaded.dump()).isEqualTo(evolved.dump());
            assertThat(overruled("Ledger"))
                    .as("operation %d in call %d of seed %d", call % Entries.OPERATIONS, call, seed)
                    .isEmpty();
        }

        ((int[]) b.type("Ledger").getField("SETTING").get(null))[0] = 1;
        for (int operation = 0; operation < Entries.OPERATIONS; operation++) {
            evolved.change(operation, 1_001 + 2 * operation);
            assertThat(loaded.dump()).as("operation %d", operation).isEqualTo(evolved.dump());
        }
    }

    @ParameterizedTest(name = "large: {0}")
    @ValueSource(booleans = {false, true})
    void instanceThatIsConstructedLater_doesNotReplayWithItsOwnSetting(boolean large) throws Exception {
        c.lead();
        Bills first = withFees(large, 2).get(0);
        first.bill(1000);
        Bills second = b.bills("Billing", key, 3);
        assertThat(second.bill(1000)).isEqualTo(2050);

        assertThat(c.bills("Billing", key, 9).billed()).isEqualTo(2050);
        assertThat(first.billed()).isEqualTo(2050);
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
