package dev.reknit.sites;

import static dev.reknit.sites.Terminal.reknit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.LockedException;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.quorum.Quorum;
import dev.reknit.runtime.quorum.QuorumException;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.sites.woven.Jobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * A quorum keeps its values and leases while a minority of its members is lost, emptied or replaced. The members are
 * the folders {@code a}, {@code b} and {@code c}. The first argument of {@code reknit} is the expected exit code.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QuorumTest {
    @TempDir
    Path above;

    private String at(String name) {
        return above.resolve(name).toString();
    }

    private List<String> members() {
        return List.of(at("a"), at("b"), at("c"));
    }

    private void lose(String name) throws IOException {
        Files.move(above.resolve(name), Files.createTempDirectory(above, "lost").resolve(name));
    }

    @Test
    void values_areComparedAndSet() {
        try (Quorum quorum = Quorum.create(members())) {
            assertThat(quorum.get("../ä")).isNull();
            assertThat(quorum.compareAndSet("../ä", "", "x")).isFalse();
            assertThat(quorum.compareAndSet("../ä", null, "")).isTrue();
            assertThat(quorum.compareAndSet("../ä", "", "\ud800")).isTrue();
            assertThatThrownBy(() -> quorum.compareAndSet("n", null, "x".repeat(16_385)))
                    .hasMessageContaining("allowed: up to 16384");
        }
        try (Quorum again = Quorum.create(members())) {
            assertThat(again.get("../ä")).isEqualTo("\ud800");
        }
    }

    @Test
    void minHold_outlastsTheRelease() throws Exception {
        try (Quorum quorum = Quorum.create(members())) {
            LeaseStore leases = quorum.leases(Duration.ofSeconds(1));
            for (String name : List.of("lock job", "lock job[key=1]")) {
                long token = leases.take(name).token();
                assertThat(leases.renew(name, token, Duration.ofHours(1))).isTrue();
                leases.release(name, token, Duration.ofHours(1));
                assertThat(leases.take(name).token()).isZero();
            }
        }
    }

    @Test
    void keyedLocksInOneRegister_areIndependent_andExpire() throws Exception {
        String one = "lock a[key=Aa]";
        String sameHash = "lock a[key=BB]";
        try (Quorum quorum = Quorum.create(members())) {
            LeaseStore leases = quorum.leases(Duration.ofMinutes(1));
            long token = leases.take(one).token();
            long crashed = quorum.leases(Duration.ofSeconds(1)).take(sameHash).token();
            assertThat(crashed).isGreaterThan(token);
            Program.await(
                    () -> leases.renew(one, token) && leases.take(sameHash).token() > crashed);
            assertThat(leases.renew(sameHash, crashed)).isFalse();
            assertThat(leases.take(one).token()).isZero();
            leases.release(one, token);
            assertThat(quorum.holders()).singleElement().asString().contains(sameHash);
            assertThat(leases.take(one).token()).isGreaterThan(crashed);
        }
    }

    @Test
    void emptiedMember_countsOnlyOnceItIsAdmitted() throws IOException {
        String all = String.join(",", members());
        try (Quorum quorum = Quorum.create(members())) {
            quorum.compareAndSet("n", null, "kept");
        }
        lose("a");
        Files.createDirectory(above.resolve("a"));
        assertThat(reknit(1, "quorum", "status", all)).contains("no: it is missing or was emptied");
        Files.move(above.resolve("b"), above.resolve("away"));
        try (Quorum quorum = Quorum.open(members(), Duration.ofMillis(300), null)) {
            assertThatThrownBy(() -> quorum.get("n"))
                    .isInstanceOf(QuorumException.class)
                    .hasMessageContaining(at("a"));
        }
        Files.move(above.resolve("away"), above.resolve("b"));
        reknit(0, "quorum", "admit", all, at("a"));
        lose("b");
        reknit(0, "quorum", "replace", all, at("b"), at("d"));
        lose("c");
        try (Quorum quorum = Quorum.open(members())) {
            assertThat(quorum.get("n")).isEqualTo("kept");
        }
    }

    @Test
    void allMembersExchangedUnderLoad_noIncrementIsLost() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        AtomicBoolean done = new AtomicBoolean();
        Callable<Integer> counter = () -> {
            try (Quorum own = Quorum.open(members(), Duration.ofMinutes(1), null)) {
                int made = 0;
                while (!done.get() || made < 5) {
                    String seen = own.get("n");
                    made += own.compareAndSet("n", seen, "" + (Integer.parseInt(seen) + 1)) ? 1 : 0;
                }
                return made;
            }
        };
        try (Quorum quorum = Quorum.create(members())) {
            quorum.compareAndSet("n", null, "0");
            Future<Integer> one = threads.submit(counter);
            Future<Integer> other = threads.submit(counter);
            for (String each : members()) {
                quorum.changeMembers(List.of(each + "2"), List.of(each));
            }
            done.set(true);
            assertThat("" + (one.get() + other.get())).isEqualTo(quorum.get("n"));
        } finally {
            done.set(true);
            threads.shutdown();
        }
    }

    @Test
    void annotations_holdInTheQuorumWithAMemberLost() throws IOException {
        Quorum.create(members()).close();
        lose("b");
        List<String> settings = List.of("type=quorum", "members=" + String.join(", ", members()), "lease=1m");
        try (Program one = new Program("reknit.locks.", settings);
                Program other = new Program("reknit.locks.", settings)) {
            long earlier = other.get(() -> new Jobs().now());
            CompletableFuture<Void> done = new CompletableFuture<>();
            var held = one.get(() -> new Jobs().until(done));
            Program.await(() -> done.getNumberOfDependents() > 0);
            assertThatThrownBy(() -> other.get(() -> new Jobs().now()))
                    .isInstanceOf(LockedException.class)
                    .hasMessageContaining("process " + ProcessHandle.current().pid());
            assertThat(reknit(1, "quorum", "status", at("a"))).contains("lock job is held with token");
            done.complete(null);
            assertThat(held.toCompletableFuture().join()).isGreaterThan(earlier);
            List<Program> led = new ArrayList<>();
            for (Program each : List.of(one, other, one)) {
                each.get(() -> {
                    new Jobs().lead(() -> led.add(each));
                    return true;
                });
            }
            assertThat(led).containsExactly(one, one);
            Program.await(() -> one.meter("ft.quorum.member.up") == 2);
        }
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void databaseKilledAndEmptied_valuesAndLeasesSurvive() throws Exception {
        try (PostgresServer server = new PostgresServer("synchronous_commit=off")) {
            String url = server.newSchemaUrl() + "&password=unsaid";
            try (Quorum quorum = Quorum.create(List.of(at("a"), at("b"), url))) {
                assertThat(quorum.status().toString())
                        .contains("jdbc:postgresql")
                        .doesNotContain("unsaid");
                server.kill();
                assertThat(quorum.compareAndSet("n", null, "without the database"))
                        .isTrue();
                server.start();
                Program.await(() -> quorum.status().members().get(2).trouble() == null);
                try (Connection connection = DriverManager.getConnection(url);
                        Statement statement = connection.createStatement()) {
                    statement.execute("drop table reknit_quorum");
                }
                assertThat(quorum.status().members().get(2).trouble()).contains("emptied");
                quorum.changeMembers(List.of(url, server.newSchemaUrl()), List.of(at("a")));
                lose("b");
                assertThat(quorum.compareAndSet("n", "without the database", "without folders"))
                        .isTrue();
                server.kill();
                server.start();
                assertThat(quorum.get("n")).isEqualTo("without folders");
                LeaseStore leases = quorum.leases(Duration.ofSeconds(1));
                long asked = System.nanoTime();
                long token = leases.take("lock").token();
                Program.await(() -> leases.take("lock").token() > token);
                assertThat(System.nanoTime() - asked).isGreaterThan(1_000_000_000);
                assertThat(leases.renew("lock", token)).isFalse();
            }
        }
    }

    @Test
    void mistakes_areRejected() throws IOException {
        String all = String.join(",", members());
        assertThat(reknit(3, "quorum", "status", all)).contains("reknit quorum create " + all);
        assertThat(reknit(3, "quorum", "create", at("a") + "," + at("b"))).contains("three or more");
        assertThat(reknit(2, "quorum", "create", at("a"), at("b"), at("c"))).contains("MEMBER,MEMBER");
        reknit(0, "quorum", "create", all);
        reknit(0, "quorum", "create", String.join(",", at("x"), at("y"), at("z")));
        assertThat(reknit(3, "quorum", "admit", all, at("x"))).contains("another quorum");
        assertThat(reknit(3, "quorum", "status", at("a") + "," + at("x"))).contains("different quorums");
        assertThat(reknit(3, "quorum", "remove", all, at("q"))).contains("is not a member");
        Files.createSymbolicLink(above.resolve("alias"), above.resolve("a"));
        assertThat(reknit(3, "quorum", "admit", all, at("alias"))).contains("the same store");
    }
}
