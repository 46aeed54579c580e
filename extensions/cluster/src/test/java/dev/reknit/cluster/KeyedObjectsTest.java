package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.internal.raft.LogFiles;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.implementation.SuperMethodCall;
import net.bytebuddy.matcher.ElementMatchers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Keyed objects of a cluster are created, passivated, removed and erased consistently, also on the members that never
 * construct them. Such a member may execute their calls on a <i>stand-in</i>, which it constructs from the key.
 *
 * <p>{@code Cart.add} adds 119 percent of an amount and returns the total, so {@code add(100)} first returns 119.
 * Another percentage on one member stands for another version of the application.
 */
@Timeout(300)
@Tag("integration")
class KeyedObjectsTest {
    private static TestCluster cluster;

    @TempDir
    private static Path folder;

    private final TestMember a = cluster.member("a");
    private final TestMember b = cluster.member("b");
    private final TestMember c = cluster.member("c");

    @BeforeAll
    static void startAll() throws Exception {
        runAlone(folder.resolve("a"), "imported-user", "imported-secret");
        runAlone(folder.resolve("a"), "neighbour", "stays");
        cluster = new TestCluster(
                        folder,
                        TestMember.members("a", "b", "c"),
                        each -> each.set("compareEvery", "1s", "electionTimeout", "3s", "cacheBytes", "100000"))
                .startAll();
    }

    private static void runAlone(Path in, String key, String text) throws Exception {
        try (TestMember alone = TestMember.alone(in)) {
            Basket cart = alone.cart(key);
            cart.write(text);
            Checkpoints.checkpoint(cart);
        }
    }

    @AfterAll
    static void endAll() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Cart", "Cart$Wired"})
    void snapshotOfAMemberWithoutTheObject_hasItsStateAndNoCall(String type) throws Exception {
        Basket cart = a.make(Basket.class, type, "taxed");
        assertThat(cart.add(1000)).isEqualTo(1190);
        Checkpoints.release(cart);
        for (String name : TestCluster.NAMES) {
            TestMember member = cluster.member(name);
            Waiting.until(
                    () -> { // A member that another test has restarted may still count as unreachable.
                        Checkpoints.checkpoint(cluster.object(name));
                        return snapshot(name)
                                .get(new Member(cart.getClass().getName(), "taxed"))
                                .later()
                                .isEmpty();
                    });
            assertThat(withPercent(
                            member,
                            121,
                            () -> member.make(Basket.class, type, "taxed").total()))
                    .isEqualTo(1190);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void callThatASnapshotHasRetained_keepsItsResultInNewCode() throws Exception {
        Basket held = b.cart("retained");
        held.write("x".repeat(20_000)); // A small state would be in the call's outcome, and replace the call.
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> consumed = new CompletableFuture<>();
        Waiting.beside(() -> held.browse(() -> {
            entered.complete(null);
            consumed.join();
        }));
        entered.join();
        assertThat(a.cart("retained").add(1000)).isEqualTo(1190);
        cluster.awaitAll().end("b");
        consumed.complete(null);
        assertThat(snapshot("b")
                        .get(new Member(held.getClass().getName(), "retained"))
                        .later())
                .isNotEmpty();
        cluster.start("b");
        TestMember updated = cluster.member("b");
        assertThat(withPercent(updated, 121, () -> updated.cart("retained").total()))
                .isEqualTo(1190);
    }

    @Test
    void timeoutOfAnEnclosingMethod_doesNotRetryAnUnknownOutcome() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        Executor service = a.make(Executor.class, "Impatient", "");
        assertThatThrownBy(() -> service.execute(() -> {
                    attempts.incrementAndGet();
                    while (!Thread.currentThread().isInterrupted()) {
                        LockSupport.park();
                    }
                    throw new OutcomeUnknownException("as from a replicated call", null);
                }))
                .isInstanceOf(OutcomeUnknownException.class);
        assertThat(attempts).hasValue(1);
    }

    private static Map<Member, Saved> snapshot(String name) throws IOException {
        Path latest = LogFiles.in(cluster.folder(name)).snapshots().entrySet().stream()
                .filter(each -> !each.getKey().toString().contains(".md5"))
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
        ReplicatedState state = new ReplicatedState((call, outcome, replica) -> false, Set.of());
        state.read(new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(latest))));
        return state.saved();
    }

    private static <T> T withPercent(TestMember member, int percent, Callable<T> task) throws Exception {
        member.type("Cart").getField("percent").set(null, percent);
        try {
            return task.call();
        } finally {
            member.type("Cart").getField("percent").set(null, 119);
        }
    }

    @Test
    void releasedObjectThatDiffers_getsTheStateThatItsCallerSaw() throws Exception {
        Checkpoints.checkpoint(cluster.object("c")); // No call of another test is left to run with this rate.
        Basket cart = c.make(Basket.class, "Cart", "disputed");
        assertThat(withPercent(c, 107, () -> cart.add(1000))).isEqualTo(1070);
        Checkpoints.release(cart);
        for (TestMember each : List.of(a, b)) {
            assertThat(each.cart("disputed").total()).isEqualTo(1070);
        }
    }

    @Test
    void reading_createsNothing_andSeesALaterCreation() throws Exception {
        Basket unknown = b.cart("unknown");
        assertThat(unknown.total()).isZero();
        assertThat(b.in(() -> Checkpoints.find(b.type("Cart"), "unknown"))).isEmpty();
        assertThat(a.in(() -> Checkpoints.keys(a.type("Cart")))).doesNotContain("unknown");
        a.cart("unknown").add(100);
        assertThat(unknown.total()).isEqualTo(119);
        assertThat(b.in(() -> Checkpoints.find(b.type("Cart"), "unknown")).orElseThrow())
                .isSameAs(unknown);
    }

    @Test
    void firstCallOnFinalCollections_isNotReportedAsALostWrite() throws Exception {
        a.cart("quiet").write("x");
        assertThat(b.cart("quiet").add(100)).isEqualTo(119);
        assertThat(TestMember.LOST_WRITES).isEmpty();
    }

    @Test
    void keys_arePaged() throws Exception {
        a.cart("~1").add(1);
        a.cart("~2").add(1);
        assertThat(b.in(() -> Checkpoints.keys(b.type("Cart"), "~", 1))).containsExactly("~1");
        a.cart("~3").add(1);
        c.remove("~2");
        assertThat(b.in(() -> Checkpoints.keys(b.type("Cart"), "~1", 5))).containsExactly("~3");
    }

    @Test
    void idleObjects_arePassivated_andComeBackWhole() throws Exception {
        List<WeakReference<Basket>> carts = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            a.cart("idle" + i).add(100);
            carts.add(new WeakReference<>(a.cart("idle" + i)));
        }
        Checkpoints.checkpoint(cluster.object("a"));
        Waiting.until(() -> {
            System.gc();
            return carts.stream().filter(each -> each.get() != null).count() < 15;
        });
        for (int i = 0; i < 30; i++) {
            assertThat(a.cart("idle" + i).total()).isEqualTo(119);
        }
    }

    @Test
    void removal_reachesAllMembers() throws Exception {
        Basket own = a.cart("removed");
        Basket obtained = b.cart("removed");
        Basket constructed = c.make(Basket.class, "Cart", "removed");
        assertThat(List.of(own, obtained, constructed))
                .extracting(each -> each.add(100))
                .endsWith(357L);
        assertThat(a.remove("removed")).isTrue();
        for (Basket stale : List.of(constructed, own)) {
            assertThatThrownBy(() -> stale.add(1))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("was removed");
        }
        assertThat(obtained.total()).isZero();
        assertThat(a.remove("removed")).isFalse();
        assertThat(c.make(Basket.class, "Cart", "removed").add(100)).isEqualTo(119);
        assertThat(a.cart("removed").total()).isEqualTo(119);
    }

    @Test
    void objectRemovedElsewhere_isConstructedAgain() throws Exception {
        Callable<Basket> get = () -> (Basket) Checkpoints.get(b.type("Cart$Guest"), "guest");
        Basket first = b.in(get);
        first.add(100);
        String revoked = first.text();

        a.in(() -> Checkpoints.remove(a.type("Cart$Guest"), "guest"));

        String token = b.in(get).text();
        assertThat(token).isNotEqualTo(revoked);
        assertThat(b.in(get).add(100)).isEqualTo(119);
        assertThat(c.make(Basket.class, "Cart$Guest", "guest").text()).isEqualTo(token);
    }

    @Test
    void objectRemovedElsewhere_comesFromTheLatestFactory() throws Exception {
        Class<? extends Basket> type = b.type("Cart$Guest").asSubclass(Basket.class);
        Basket first = guest(type, "old");
        first.add(100);

        a.in(() -> Checkpoints.remove(a.type("Cart$Guest"), "invited"));

        assertThat(guest(type, "new").add(100)).isEqualTo(119);
        assertThat(first.text()).isEqualTo("new");
    }

    private <T> T guest(Class<T> type, String token) throws Exception {
        Constructor<T> constructor = type.getConstructor(String.class, String.class);
        return b.in(() ->
                Checkpoints.get(type, "invited", key -> assertDoesNotThrow(() -> constructor.newInstance(key, token))));
    }

    @Test
    void recoveredFinals_haveTheValuesOfTheFirstCallerOnAllMembers() throws Exception {
        setNumbers(a, 100);
        setNumbers(b, 200);
        setNumbers(c, 300);
        Basket early = numbered(b);
        assertThat(numbered(a).add(100)).isEqualTo(101 * 119);
        assertThat(early.add(100)).isEqualTo(2 * 101 * 119);
        Checkpoints.checkpoint(cluster.object("c")); // A stand-in executes the calls.
        assertThat(numbered(c).add(100)).isEqualTo(3 * 101 * 119);
        Checkpoints.release(early);
        assertThat(List.of(numbered(a), numbered(b), numbered(c))).allSatisfy(each -> {
            assertThat(each.text()).isEqualTo("101 [C-101]");
            assertThat(each.total()).isEqualTo(3 * 101 * 119);
        });

        Basket held = numbered(b);
        a.in(() -> Checkpoints.remove(a.type("Cart$Numbered"), "numbered"));
        long number = numbered(a).add(100) / 119;
        assertThat(number).isGreaterThan(101);
        assertThat(List.of(held, numbered(c))).extracting(Basket::text).containsOnly(number + " [C-" + number + "]");
    }

    private static void setNumbers(TestMember member, int last) throws Exception {
        ((AtomicInteger) member.type("Cart$Numbered").getField("NUMBERS").get(null)).set(last);
    }

    private static Basket numbered(TestMember member) throws Exception {
        return (Basket) member.in(() -> Checkpoints.get(member.type("Cart$Numbered"), "numbered"));
    }

    @Test
    void callRightAfterARemovalElsewhere_startsAfresh() throws Exception {
        for (int i = 0; i < 6; i++) {
            TestMember caller = cluster.member(TestCluster.NAMES.get(i % 3));
            assertThat(caller.cart("again").add(100)).isEqualTo(119);
            caller.remove("again");
        }
    }

    @Test
    void erasure_leavesNothingInAnyFile_alsoOfAMemberThatWasAbsent() throws Exception {
        assertThat(b.cart("imported-user").text()).isEqualTo("imported-secret");
        b.cart("imported-user").write("imported-and-changed");
        TestCluster.NAMES.forEach(each -> Checkpoints.checkpoint(cluster.object(each)));
        cluster.end("a");
        assertThat(TestCluster.NAMES).allMatch(KeyedObjectsTest::hasErasedData);
        b.in(() -> {
            Checkpoints.delete(b.type("Cart"), "imported-user");
            return null;
        });
        assertThat(List.of("b", "c")).noneMatch(KeyedObjectsTest::hasErasedData);
        cluster.start("a");
        assertThat(cluster.member("a").cart("imported-user").text()).isEmpty();
        Waiting.until(() -> !hasErasedData("a"));
        assertThat(cluster.member("a").cart("neighbour").text()).isEqualTo("stays");
        assertThat(cluster.member("a").events(Event.class))
                .noneMatch(each -> each.toString().contains("IMPORT"));
    }

    private static boolean hasErasedData(String member) {
        while (true) {
            try (Stream<Path> files = Files.walk(folder.resolve(member))) {
                boolean found = false;
                for (Path each : files.filter(Files::isRegularFile).toList()) {
                    found |= Files.readString(each, StandardCharsets.ISO_8859_1).contains("imported-");
                }
                return found;
            } catch (IOException | UncheckedIOException deletedMeanwhile) {
                // List the files again.
            }
        }
    }

    @Test
    void storesThatDiffer_keepTheClusterFromStarting(@TempDir Path other) throws Exception {
        runAlone(other.resolve("a"), "ledger", "a test entry");
        runAlone(other.resolve("b"), "ledger", "twenty orders");
        try (TestCluster conflicting = new TestCluster(other, TestMember.members("a", "b"), each -> {})) {
            conflicting.start("a");
            conflicting.start("b");
            conflicting.member("a").awaitEvent("CLUSTER_STORES_CONFLICT", "[a, b]");
            assertThat(conflicting.member("a").events(ClusterEvent.Elected.class))
                    .isEmpty();
        }
    }

    @Test
    void storeThatAppearsInAMembersFolder_isReported(@TempDir Path other) throws Exception {
        runAlone(other, "neighbour", "written alone");
        cluster.end("c");
        try (Stream<Path> files = Files.list(other)) {
            for (Path each : files.toList()) {
                Files.move(each, folder.resolve("c").resolve(each.getFileName()));
            }
        }
        cluster.start("c");
        cluster.member("c").awaitEvent("CLUSTER_DATA_NOT_IMPORTED", "neighbour");
        assertThat(cluster.member("c").cart("neighbour").text()).isEqualTo("stays");
    }

    @Test
    void subclassOfAContainer_isReplicated_andASecondOneAcknowledgesNothing() throws Exception {
        Class<?> type = a.type("Cart");
        Constructor<?> enhanced = new ByteBuddy()
                .subclass(type)
                .name(type.getName() + "$$EnhancerByGuice$$1")
                .method(ElementMatchers.named("add"))
                .intercept(SuperMethodCall.INSTANCE)
                .make()
                .load(type.getClassLoader())
                .getLoaded()
                .getConstructor(String.class);
        Basket bean = (Basket) a.in(() -> enhanced.newInstance("bean"));
        assertThat(bean.add(100)).isEqualTo(119);
        assertThat(b.cart("bean").add(100)).isEqualTo(238);
        Basket second = (Basket) a.in(() -> enhanced.newInstance("bean"));
        assertThatThrownBy(() -> second.add(1)).hasMessageContaining("is not replicated");
        assertThat(bean.total()).isEqualTo(238);

        Basket proxy = (Basket) a.in(() -> enhanced.newInstance("proxied"));
        assertThat(a.make(Basket.class, "Cart", "proxied").add(100)).isEqualTo(119);
        assertThatThrownBy(() -> proxy.add(1)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void secureRandom_givesAllMembersTheCallersValues() throws Exception {
        List<Basket> all = List.of(a.cart("tokens"), b.cart("tokens"), c.cart("tokens"));
        List<String> values = new ArrayList<>();
        for (Basket each : all) {
            String tokens = each.issueTokens();
            assertThat(all).extracting(Basket::text).containsOnly(tokens);
            values.addAll(List.of(tokens.split(" ")));
        }
        assertThat(values).hasSize(15).doesNotHaveDuplicates();
    }

    @Test
    void wrongClockOfTheLeader_doesNotMoveTheTime() throws Exception {
        TestMember wrong = cluster.member(a.leader());
        wrong.skew(Duration.ofDays(1));
        try {
            assertThat(wrong.cart("clock").stamp()).isLessThan(System.currentTimeMillis() + 60_000);
            wrong.awaitEvent("CLUSTER_CLOCK_SKEWED", "aheadMillis=86");
        } finally {
            wrong.skew(Duration.ZERO);
        }
    }

    @Test
    void slowReaderInTheLeader_delaysOnlyItsObject() throws Exception {
        String name = a.leader();
        TestMember leader = cluster.member(name);
        TestMember other = leader == a ? b : a;
        Basket shelf = leader.cart("shelf");
        shelf.add(100);
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> consumed = new CompletableFuture<>();
        CompletableFuture<Void> reader = Waiting.beside(() -> shelf.browse(() -> {
            entered.complete(null);
            consumed.join();
            assertThat(shelf.total()).isEqualTo(119);
        }));
        entered.join();
        assertThat(other.cart("shelf").add(100)).isEqualTo(238);
        CompletableFuture<Void> writer =
                Waiting.beside(() -> assertThat(shelf.add(100)).isEqualTo(357));
        try {
            Waiting.until(() -> other.cart("shelf").total() == 357);
            assertThat(other.cart("beside").add(100)).isEqualTo(119);
            assertThat(leader.cart("beside").add(100)).isEqualTo(238);
            Checkpoints.checkpoint(cluster.object(name));
        } finally {
            consumed.complete(null);
        }
        assertThat(shelf.total()).isEqualTo(357);
        reader.join();
        writer.join();
    }
}
