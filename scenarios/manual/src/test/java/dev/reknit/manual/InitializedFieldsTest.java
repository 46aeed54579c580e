package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.durable.check.RecoveryCheck;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.samples.postgres.PostgresServer;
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
 * With {@code @Checkpointed(initializeAddedFields = true)}, recovery runs the initializers of fields that a stored
 * object lacks, and saves their values. In the source, {@code [[a|b]]} is {@code a} in the first version, and {@code b}
 * in the second.
 */
@Tag("integration")
class InitializedFieldsTest {
    private static final String SHOP = """
            class Base { [[|int rank = 3;]] }
            class Order extends Base {
                int cents = 5;
                [[|Map<String, String> labels = new HashMap<>(); UUID id = UUID.randomUUID(); int twice = 2 * cents;
                Set<Integer> sorted = new TreeSet<>((a, b) -> b - a);
                Order() { }
                Order(Map<String, String> labels) { this.labels = labels; }]]
            }
            @Checkpointed[[|(initializeAddedFields = true)]] class Shop {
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
                static Object show() { Order o = get().last; return o.labels + " " + o.sorted + " " + o.rank + " " + o.twice; }]]
            }
            @Checkpointed(initializeAddedFields = true) @Redundant(replicas = 2) class Twice {
                private int count;
                @Journaled void add() { count++; }
                static void create() { new Twice(); }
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
    void initializers_runOnce_andOnlyWithTheSetting(@TempDir Path store, @TempDir Path crashed) throws Exception {
        try (RunningBuild old = new RunningBuild(first, store)) {
            old.call("Shop", "add");
        }
        try (RunningBuild without =
                new RunningBuild(RunningBuild.version(folder, SHOP.replace("= true)]]", "= false)]]"), 2), store)) {
            assertThat(check(without, store))
                    .contains("FAIL  unset:Order.labels", "initializeAddedFields = true", "make the field final");
            assertThat(without.call("Shop", "show")).isEqualTo("null null 0 0");
        }
        Object ids;
        try (RunningBuild next = new RunningBuild(second, store)) {
            assertThat(RunningBuild.failures(check(next, store))).containsExactly("unset:Order.twice");
            assertThat(next.call("Shop", "show")).isEqualTo("{} [] 3 0");
            assertThat(next.codes).contains("RECOVERY_FIELDS_UNSET");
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
            assertThat(next.call("Shop", "show")).isEqualTo("{k=v} [2, 1] 3 0");
            assertThatThrownBy(() -> next.call("Twice", "create")).hasMessageContaining("remove initializeAddedFields");
        }
    }

    private static String check(RunningBuild build, Path store) throws ClassNotFoundException {
        Class<?>[] classes = build.classes("Shop");
        return RunningBuild.report(() -> SavedStore.in(store).assertRecoverableBy(classes));
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void instancesThatOnlyRead_agree_whileTheFormerVersionAddsParts() throws Exception {
        try (PostgresServer database = new PostgresServer("fsync=off")) {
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
