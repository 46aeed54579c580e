package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.check.RecoveryCheck;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.testkit.SavedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Recovery runs the initializers of fields that a stored object lacks, and saves their values. In the source, {@code
 * [[a|b]]} is {@code a} in the first version, and {@code b} in the second.
 */
@Tag("integration")
class InitializedFieldsTest {
    private static final String SHOP = """
            class Base { [[|int rank = 3;]] }
            class Order extends Base {
                int cents = 5;
                [[|Map<String, String> labels = new HashMap<>(); UUID id = UUID.randomUUID();
                Set<Integer> sorted = new TreeSet<>((a, b) -> b - a);
                Order() { }
                Order(Map<String, String> labels) { this.labels = labels; }]]
            }
            @Checkpointed class Shop {
                @Key final String name;
                Order last;
                [[|UUID id = UUID.randomUUID();]]
                Shop(String name) { this.name = name; }
                @Journaled void place() { last = new Order(); }
                static Shop get() { return Checkpoints.get(Shop.class, "a", Shop::new); }
                static void add() { get().place(); }
                [[|@Journaled void edit() { last.labels.put("k", "v"); last.sorted.addAll(List.of(1, 2)); }
                UUID lastId() { return last.id; }
                @Checkpointed(readOnly = true) String ids() { return id + " " + last.id; }
                static void label() { get().edit(); }
                static Object byGetter() { return get().lastId(); }
                static Object byQuery() { return get().ids(); }
                static Object show() { Order o = get().last; return o.labels + " " + o.sorted + " " + o.rank; }]]
            }
            @Checkpointed @Redundant(replicas = 3, strategy = Strategy.VOTE) class Voting {
                private Order last;
                @Journaled void place() { last = new Order(); }
                static void add() { new Voting().place(); }
                [[|@Journaled String id() { return "" + last.id; }
                static Object vote() { return new Voting().id(); }]]
            }
            """;

    @TempDir
    static Path folder;

    private static Build first;
    private static Build second;

    @BeforeAll
    static void build() throws IOException {
        first = RunningBuild.version(folder, SHOP, 1);
        second = RunningBuild.version(folder, SHOP, 2);
    }

    @Test
    void initializers_runOnce(@TempDir Path store, @TempDir Path crashed) throws Exception {
        try (RunningBuild old = new RunningBuild(first, store)) {
            old.call("Shop", "add");
        }
        Object ids;
        try (RunningBuild next = new RunningBuild(second, store)) {
            assertThat(RunningBuild.failures(check(next, store))).isEmpty();
            assertThat(next.call("Shop", "show")).isEqualTo("{} [] 3");
            assertThat(next.codes).doesNotContain("RECOVERY_FIELDS_UNSET");
            ids = next.call("Shop", "byQuery");
            try (Folder from = RecoveryCheck.pin(store);
                    Folder to = DiskFolder.open(crashed)) {
                StoreCopy.make(from, to);
            }
        }
        try (RunningBuild next = new RunningBuild(second, crashed)) {
            assertThat(next.call("Shop", "byQuery")).isEqualTo(ids);
            next.call("Shop", "label");
        }
        try (RunningBuild next = new RunningBuild(second, crashed)) {
            assertThat(next.call("Shop", "show")).isEqualTo("{k=v} [2, 1] 3");
        }
    }

    @Test
    void votingReplicas_getTheSameRandomValue(@TempDir Path store) throws Exception {
        try (RunningBuild old = new RunningBuild(first, store)) {
            old.call("Voting", "add");
        }
        Set<Object> ids = new HashSet<>();
        for (int start = 0; start < 2; start++) {
            try (RunningBuild next = new RunningBuild(second, store)) {
                ids.add(next.call("Voting", "vote"));
                assertThat(next.codes).noneMatch(each -> each.contains("DISSENT"));
            }
        }
        assertThat(ids).singleElement().isNotEqualTo("null");
    }

    private static String check(RunningBuild build, Path store) throws ClassNotFoundException {
        Class<?>[] classes = build.classes("Shop");
        return RunningBuild.report(() -> SavedStore.in(store).assertRecoverableBy(classes));
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void instancesThatOnlyRead_agree_whileTheFormerVersionAddsParts() throws Exception {
        try (PostgresDatabase database = new PostgresDatabase()) {
            Map<String, String> shared = Map.of("type", "jdbc", "url", database.url(), "shared", "on");
            try (RunningBuild old = new RunningBuild(first, shared);
                    RunningBuild one = new RunningBuild(second, shared);
                    RunningBuild other = new RunningBuild(second, shared)) {
                Set<Object> seen = new HashSet<>();
                for (int i = 0; i < 10; i++) {
                    String read = i % 2 == 0 ? "byGetter" : "byQuery";
                    old.call("Shop", "add");
                    FutureTask<Object> concurrent = new FutureTask<>(() -> other.call("Shop", read));
                    new Thread(concurrent).start();
                    Object value = one.call("Shop", read);
                    assertThat(value).isNotNull().isEqualTo(concurrent.get()).isEqualTo(one.call("Shop", read));
                    assertThat(seen.add(value)).isTrue();
                }
            }
        }
    }
}
