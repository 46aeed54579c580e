package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.LockedException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.store.ClusterMXBean;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.runtime.store.Stores;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import javax.management.JMX;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The instances of a replicated object on three members behave as one object. The tests share one cluster, and most use
 * their own name as the key of their object.
 */
@Timeout(300)
@Tag("integration")
class ThreeMembersTest {
    private static final List<TestMember> MEMBERS = new ArrayList<>();

    @TempDir
    private static Path folder;

    @BeforeAll
    static void startAll() throws Exception {
        try (TestMember before = TestMember.alone(folder.resolve("alone"))) {
            Stock saved = before.make(Stock.class, "Inventory", "old");
            saved.put("bolt", 1);
            Checkpoints.checkpoint(saved);
            before.make(Stock.class, "Inventory", "crashed").put("bolt", 5);
            try (Folder asAfterCrash = DiskFolder.open(folder.resolve("b"))) {
                StoreCopy.make(Stores.of(before.environment()).named("default").files(), asAfterCrash);
            }
        }
        String members = TestMember.members("a", "b", "c");
        for (String each : List.of("a", "b", "c")) {
            TestMember member = new TestMember(each, members, folder.resolve(each))
                    .set("compareEvery", "1s", "electionTimeout", "3s");
            member.environment().configuration().set("reknit.locks.type", "cluster");
            member.start();
            MEMBERS.add(member);
        }
    }

    @AfterAll
    static void endAll() {
        MEMBERS.parallelStream().forEach(TestMember::close);
    }

    /** Returns each member's instance of one object. */
    private static List<Stock> inventory(TestInfo test) throws Exception {
        List<Stock> all = new ArrayList<>();
        for (TestMember each : MEMBERS) {
            all.add(each.make(Stock.class, "Inventory", test.getDisplayName()));
        }
        return all;
    }

    @Test
    @Tag("smoke")
    void callsAndReads_actOnOneObject(TestInfo test) throws Exception {
        List<Stock> all = inventory(test);
        Stock here = all.get(0);
        Stock there = all.get(1);
        Stock elsewhere = all.get(2);
        assertThat(here.put("bolt", 5)).isEqualTo(5);
        assertThat(there.left("bolt")).isEqualTo(5);
        assertThat(elsewhere.put("bolt", 2)).isEqualTo(7);
        assertThat(there.take("bolt", 3)).isEqualTo(4);
        assertThat(List.of(here.left("bolt"), there.left("bolt"), elsewhere.left("bolt")))
                .containsOnly(4);
        for (Stock each : all) {
            assertThatThrownBy(() -> each.take("bolt", 9))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("only 4 left");
            assertThat(each.changes()).isEqualTo(3);
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void uncheckedCastOfAnArgument_stopsNoMember(TestInfo test) throws Exception {
        List<Stock> all = inventory(test);
        Stock here = all.get(0);
        assertThat(here.putAll("bolt", List.of(1L, 2L))).isEqualTo(3);
        assertThatThrownBy(() -> here.putAll("bolt", (List<Long>) (List<?>) List.of("one")))
                .isInstanceOf(ClassCastException.class);
        assertThat(all).extracting(each -> each.put("bolt", 1)).containsExactly(4, 5, 6);
    }

    @Test
    void callsAtTheSameTime_shareEntries_andEachHasItsOwnOutcome(TestInfo test) throws Exception {
        List<Stock> all = inventory(test);
        List<Integer> sums = new CopyOnWriteArrayList<>();
        Waiting.until(() -> {
            List<CompletableFuture<Void>> callers = new ArrayList<>();
            for (int i = 0; i < 24; i++) {
                Stock through = all.get(i % all.size());
                int amount = i + 1;
                callers.add(Waiting.beside(() -> {
                    sums.add(through.put("bolt", 1));
                    assertThatThrownBy(() -> through.take("none", amount)).hasMessage("only 0 left");
                    assertThat(through.put("of " + amount, amount) % amount).isZero();
                }));
            }
            callers.forEach(CompletableFuture::join);
            return MEMBERS.get(0).batched() > 24;
        });
        assertThat(sums).doesNotHaveDuplicates().allMatch(each -> each <= sums.size());
        assertThat(all).extracting(Stock::changes).containsOnly(2 * sums.size());
    }

    @Test
    void classWithoutClusterAnnotations_isReplicated() throws Exception {
        Total here = MEMBERS.get(0).make(Total.class, "PlainTotal", "");
        Total there = MEMBERS.get(2).make(Total.class, "PlainTotal", "");
        for (int i = 1; i <= 20; i++) {
            assertThat(here.add(2)).isEqualTo(2 * i);
            assertThat(there.sum()).isEqualTo(2 * i);
        }
        assertThat(there.addAnyway(-2)).isEqualTo(42);
        assertThat(here.calls()).isEqualTo(21);
        assertThat(here.share(7, 0.5)).isEqualTo(3.5);
        assertThatThrownBy(() -> here.share(0, 0.5)).isInstanceOf(ArithmeticException.class);
        assertThat(here.add(1)).isEqualTo(43);
    }

    @Test
    void classWithAMethodThatCouldReadStaleState_isRejected() {
        assertThatThrownBy(() -> MEMBERS.get(0).make(Object.class, "Named$Heir", ""))
                .hasRootCauseMessage("dev.reknit.cluster.woven.Named$Heir is replicated, but its method"
                        + " name could read stale state. Make sure that dev.reknit.cluster.woven.Named is @Checkpointed, and"
                        + " weave it with this version of Reknit");
    }

    @Test
    void objectOfAStandaloneStore_isImportedForAllMembers() throws Exception {
        Stock first = MEMBERS.get(0).make(Stock.class, "Inventory", "old");
        Stock other = MEMBERS.get(1).make(Stock.class, "Inventory", "old");
        assertThat(first.put("bolt", 1)).isEqualTo(2);
        assertThat(other.left("bolt")).isEqualTo(2);
        Stock early = MEMBERS.get(0).make(Stock.class, "Inventory", "crashed");
        MEMBERS.get(1).make(Stock.class, "Inventory", "crashed");
        assertThat(early.put("bolt", 1)).isEqualTo(6);
    }

    @Test
    void results_areCopies(TestInfo test) throws Exception {
        List<Stock> all = inventory(test);
        for (Stock each : all) {
            List<String> notes = each.note("x");
            notes.clear();
        }
        assertThat(all.get(0).note("y")).containsExactly("x", "x", "x", "y");
    }

    @Test
    void timeAndRandomness_comeFromTheLogEntry(TestInfo test) throws Exception {
        List<Stock> all = inventory(test);
        Map<String, Long> first = all.get(0).moment();
        Map<String, Long> second = all.get(1).moment();
        assertThat(second.get("millis")).isGreaterThanOrEqualTo(first.get("millis"));
        assertThat(second.get("chance")).isNotEqualTo(first.get("chance"));
    }

    @Test
    void methodThatIsNotJournaled_changesNothing(TestInfo test) throws Exception {
        Stock here = inventory(test).get(0);
        assertThatThrownBy(here::spoil)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Inventory.spoil() was rolled back: the object is replicated");
        assertThat(here.left("spoiled")).isZero();
    }

    @Test
    void retriedCall_isAppliedOnce(TestInfo test) throws Exception {
        for (Stock each : inventory(test)) {
            int before = each.left("bolt");
            Pace.hold();
            CompletableFuture<Void> later =
                    CompletableFuture.runAsync(Pace::go, CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS));
            assertThat(each.slowly("bolt")).isEqualTo(before + 1);
            later.join();
            assertThat(each.changes()).isEqualTo(before + 1);
        }
    }

    @Test
    void resultThatArrivesWithTheTimeout_isReturnedByTheNextAttempt(TestInfo test) throws Exception {
        int calls = 0;
        for (Stock each : inventory(test)) {
            Pace.LINGERING.set(Thread.currentThread());
            assertThat(each.late()).hasToString("Late[changes=" + ++calls + "]");
            assertThat(Pace.LINGERING).hasValue(null);
            assertThat(each.late()).hasToString("Late[changes=" + ++calls + "]");
        }
    }

    @Test
    void objectThatWasReleased_comesBackWithWhatTheOthersDid(TestInfo test) throws Exception {
        List<Stock> all = inventory(test);
        all.get(0).put("bolt", 1);
        MEMBERS.get(2).in(() -> {
            Checkpoints.release(all.get(2));
            return null;
        });
        all.get(1).put("bolt", 1);
        assertThatThrownBy(() -> all.get(2).put("bolt", 1)).hasMessageContaining("was released");
        Stock again = MEMBERS.get(2).make(Stock.class, "Inventory", test.getDisplayName());
        assertThat(again.left("bolt")).isEqualTo(2);
        assertThatThrownBy(() -> MEMBERS.get(2).make(Stock.class, "Inventory", test.getDisplayName()))
                .rootCause()
                .hasMessageContainingAll(test.getDisplayName(), "in this program already");
        assertThat(again.left("bolt")).isEqualTo(2);
    }

    @Test
    void partsThatAreHandedOut_refuseWrites(TestInfo test) throws Exception {
        Stock here = inventory(test).get(0);
        here.note("x");
        here.keep(new ArrayList<>(List.of("given")), new byte[] {1});
        for (Supplier<List<String>> each : List.<Supplier<List<String>>>of(here::keptList, here::notes)) {
            List<String> part = each.get();
            assertThatThrownBy(() -> part.add("y"))
                    .hasMessageContainingAll("was changed outside of its @Journaled methods", "or change a copy");
            List<String> copy = new ArrayList<>(each.get());
            copy.add("y");
            assertThat(copy).hasSize(2);
            assertThat(each.get()).hasSize(1);
        }
        assertThat(here.note("z")).containsExactly("x", "z");
    }

    @Test
    void readOnlyMethod_mayChangeACopyButNotTheState(TestInfo test) throws Exception {
        Stock here = inventory(test).get(0);
        here.note("y");
        here.note("x");
        here.keep(List.of(), new byte[] {1});
        List<String> copy = here.sortedNotes();
        copy.add("z");
        assertThat(copy).containsExactly("x", "y", "z");
        assertThatThrownBy(() -> here.spoilPart(false)).hasMessageContaining("was rolled back");
        assertThatThrownBy(() -> here.spoilPart(true)).hasMessageContaining("was rolled back");
        assertThat(here.keptBytes()).containsExactly(1);
    }

    @Test
    void objectThatDiverges_isRepairedFromTheOthers(TestInfo test) throws Exception {
        List<Stock> all = inventory(test);
        int leader = TestCluster.NAMES.indexOf(MEMBERS.get(0).leader());
        int follower = (leader + 1) % all.size();
        all.get(leader)
                .keep(List.of(), new byte[5_000]); // Too long for the fingerprint of a call that leaves it alone.
        all.get(follower).keptBytes()[0] = 2; // Nothing detects this write.
        all.get(leader).put("bolt", 1);

        assertThat(MEMBERS.get(follower).await(ClusterEvent.Diverged.class).object())
                .contains(test.getDisplayName());
        assertThat(all.get(follower).keptBytes()).containsOnly(0);
        assertThat(all.get(follower).put("bolt", 1)).isEqualTo(2);
        assertThat(MEMBERS.get(leader).events(ClusterEvent.Diverged.class)).isEmpty();
    }

    @Test
    void callThatNoMemberCanMake_isSkipped(TestInfo test) throws Exception {
        List<Stock> all = inventory(test);
        Cluster operator = MEMBERS.get(0).cluster();
        all.get(0).put("bolt", 1);
        assertThatThrownBy(all.get(0)::overflow)
                .isInstanceOf(OutcomeUnknownException.class)
                .hasRootCauseInstanceOf(StackOverflowError.class);
        assertThatThrownBy(all.get(1)::changes).isInstanceOf(StateRecoveryException.class);
        assertThat(MEMBERS.get(0).meter("stopped")).isEqualTo(1);
        assertThat(operator.isHealthy()).isFalse();
        for (TestMember each : MEMBERS) {
            each.awaitReady();
        }
        assertThat(operator.getProblem()).contains("update this one", "restart it", "skip");
        long index =
                Long.parseLong(operator.getMembers().get(0).problem().replaceAll(".*reknit cluster PID skip ", ""));
        assertThatThrownBy(() -> operator.skip(index - 1)).hasMessageContaining("it is not stopped by that entry");
        operator.skip(index);
        assertThat(all.get(1).put("bolt", 1)).isEqualTo(2);
        assertThat(all).extracting(Stock::changes).containsOnly(2);
        MEMBERS.get(0).awaitReady();
    }

    @Test
    void lock_excludesTheOtherMembers(TestInfo test) throws Exception {
        List<Stock> all = inventory(test);
        List<Long> tokens = new ArrayList<>();
        locked(0, () -> {
            tokens.add(Lease.token());
            all.get(0).put("bolt", 1);
            assertThatThrownBy(Waiting.beside(() -> locked(1, () -> {}))::join)
                    .rootCause()
                    .isInstanceOf(LockedException.class)
                    .hasMessageContaining("member a, process");
        });
        locked(1, () -> tokens.add(Lease.token()));
        assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
    }

    @Test
    void minHold_outlastsTheRelease() throws Exception {
        List<LeaseStore> stores = new ArrayList<>();
        for (TestMember each : MEMBERS) {
            stores.add(each.environment()
                    .call(() -> new ClusterLeaseStoreProvider().openWithStore("default", Map.of(), null)));
        }
        for (Duration hold : List.of(Duration.ofNanos(1), Duration.ofHours(1))) {
            long token = stores.get(0).take("lock hourly").token();
            assertThat(stores.get(0).renew("lock hourly", token, hold)).isTrue();
            stores.get(0).release("lock hourly", token, hold);
        }
        assertThat(stores.get(1).take("lock hourly").token()).isZero();
    }

    private static void locked(int member, Runnable job) {
        try (Environment.Binding ignored = MEMBERS.get(member).environment().bind()) {
            MEMBERS.get(member).make(Executor.class, "Jobs", "").execute(job);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void leaderOnly_runsInOneMember() throws Exception {
        List<TestMember> ran = new ArrayList<>();
        for (TestMember each : MEMBERS) {
            Consumer<Runnable> jobs = each.make(Consumer.class, "Jobs", "");
            each.in(Executors.callable(() -> jobs.accept(() -> ran.add(each))));
        }
        LeaseRegistry.of(MEMBERS.get(0).environment()).close();
        assertThat(ran).containsExactly(MEMBERS.get(0));
    }

    @Test
    void leaseThatIsNotRenewed_goesToTheNext() throws Exception {
        List<LeaseStore> stores = new ArrayList<>();
        for (TestMember each : MEMBERS) {
            stores.add(each.in(() -> new ClusterLeaseStoreProvider().open(Map.of("lease", "1s"), null)));
        }
        long token = stores.get(0).take("short").token();
        long began = System.nanoTime();
        assertThat(stores.get(0).renew("short", token)).isTrue();
        Waiting.until(() -> stores.get(1).take("short").token() > token);
        assertThat(System.nanoTime() - began).isGreaterThan(TimeUnit.SECONDS.toNanos(1));
        assertThat(stores.get(0).renew("short", token)).isFalse();
    }

    @Test
    void checkpoint_isASnapshot(TestInfo test) throws Exception {
        Stock here = inventory(test).get(0);
        here.put("bolt", 1);
        Checkpoints.checkpoint(here);
        try (Stream<Path> files = Files.walk(folder.resolve("a"))) {
            assertThat(files).anyMatch(each -> each.getFileName().toString().startsWith("snapshot."));
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void callWithinAnAtomicOne_isRefused(TestInfo test) throws Exception {
        Stock here = inventory(test).get(0);
        ToIntFunction<Stock> atomic = MEMBERS.get(0).make(ToIntFunction.class, "Jobs", "");
        assertThatThrownBy(() -> atomic.applyAsInt(here))
                .hasMessageContaining("Inventory")
                .hasMessageContaining("@Atomic");
        assertThat(here.changes()).isZero();
    }

    @Test
    void bean_showsMembersAndMeters(TestInfo test) throws Exception {
        inventory(test).get(0).put("bolt", 1);
        MBeanServer server = MBeanServerFactory.newMBeanServer();
        ObjectName name = server.registerMBean(MEMBERS.get(0).cluster(), new ObjectName("test:type=Cluster"))
                .getObjectName();
        ClusterMXBean bean = JMX.newMXBeanProxy(server, name, ClusterMXBean.class);
        assertThat(bean.getMembers()).hasSize(3).allMatch(each -> each.term() > 0 && each.lag() >= 0);
        assertThat(bean.getMeters()).hasSize(16);
        assertThat(MEMBERS.get(0).meter("calls")).isPositive();
        assertThat(MEMBERS.get(0).meter("elections")).isPositive();
        Waiting.until(() -> MEMBERS.get(0).meter("quorum") == 1);
    }

    @Test
    void oldVersion_rejectsCallsAfterOneOfTheNewVersion_untilItIsUpdated() throws Exception {
        IntUnaryOperator old = MEMBERS.get(2).make(IntUnaryOperator.class, "OldTally", "");
        IntUnaryOperator updated = MEMBERS.get(1).make(IntUnaryOperator.class, "NewTally", "");
        assertThat(old.applyAsInt(1)).isEqualTo(1);
        assertThat(updated.applyAsInt(1)).isEqualTo(11);
        Waiting.until(() -> MEMBERS.get(2).meter("stopped") == 1);
        assertThatThrownBy(() -> old.applyAsInt(1))
                .isInstanceOf(StateRecoveryException.class)
                .hasMessageContainingAll("was not called", "update this one");
        Checkpoints.release(old);
        assertThat(MEMBERS.get(2).make(IntUnaryOperator.class, "NewTally", "").applyAsInt(1))
                .isEqualTo(21);
    }

    @Test
    void oldVersion_rejectsAStateWithARenamedField() throws Exception {
        IntUnaryOperator old = MEMBERS.get(2).make(IntUnaryOperator.class, "OldTally", "new");
        MEMBERS.get(1).make(IntUnaryOperator.class, "NewTally", "new").applyAsInt(1);
        assertThatThrownBy(() -> old.applyAsInt(1)).hasMessageContaining("has renamed sum to");
        Checkpoints.release(old);
        assertThat(MEMBERS.get(2)
                        .make(IntUnaryOperator.class, "NewTally", "new")
                        .applyAsInt(1))
                .isEqualTo(20);
    }

    @Test
    void folderOfAMember_isNotOpenedAlone(TestInfo test) throws Exception {
        inventory(test).get(1).changes();
        try (TestMember alone = TestMember.alone(folder.resolve("b"))) {
            assertThatThrownBy(() -> alone.make(Stock.class, "Inventory", "old"))
                    .rootCause()
                    .hasMessageContaining("replica-b is a member; alone, this process would have stale state");
        }
    }
}
