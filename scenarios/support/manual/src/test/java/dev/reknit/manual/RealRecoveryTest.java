package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.Reknit;
import dev.reknit.runtime.durable.check.RecoveryCheck;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.testkit.SavedStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@link SavedStore#assertRecovers} runs a real recovery without side effects, and reports lost values, also those that
 * recovery itself does not report. In the sources, {@code [[a|b]]} is {@code a} in the first version, and {@code b} in
 * the second.
 */
@Tag("integration")
class RealRecoveryTest {
    /**
     * Classes whose constructors put other objects into their final fields in the second version, and some that stay.
     */
    private static final String CONSTRUCTED = """
            enum Status { OPEN, DONE[[|, LOST]] }
            @Checkpointed class Names { final Map<String, Integer> n = new [[HashMap<>(|TreeMap<>(String.CASE_INSENSITIVE_ORDER]]); }
            @Checkpointed class Counts { final int[] n = new int[Status.values().length]; }
            @Checkpointed(recoverFinals = true) class Tally { final int[] n = new int[Status.values().length]; }
            @Checkpointed class Wrapped { final List<String> n = [[|Collections.synchronizedList]](new ArrayList<String>()); }
            @Checkpointed class Keys { final Set<String> n = [[new HashSet<>|ConcurrentHashMap.newKeySet]](); }
            @Checkpointed class Fixed { final List<String> n = List.of("[[a|b]]"); final int fee = Math.abs([[1|2]]); }
            @Checkpointed class Person { @Key final long id; String name; Person(long id) { this.id = id; } }
            @Checkpointed(recover = Recover.MANUAL) class Team {
                @Ephemeral final java.text.Collator collator = java.text.Collator.getInstance();
                final Set<Person> members = new TreeSet<>(Comparator.comparing(each -> each.name));
                final Set<String> words = new TreeSet<>((a, b) -> collator.compare(a, b));
            }
            @Checkpointed(journal = JournalMode.CALLS) class Mailer {
                static final List<String> SEEN = new CopyOnWriteArrayList<>();
                @Key final String id;
                final Outbox<String> mails;
                Mailer(String id, Outbox.Handler<String> server) { this.id = id; mails = new Outbox<>(server); }
                @Journaled void send() { mails.add("hello"); }
                @AfterRecovery void note() { SEEN.add(id + " has " + mails.size()); }
                static java.util.function.Function<String, Mailer> factory() { return id -> new Mailer(id, SEEN::add); }
                static Object seen() { return SEEN; }
            }
            class Main {
                static final Semaphore SERVER = new Semaphore(0);
                static <T> T save(T object, java.util.function.Consumer<T> change) {
                    change.accept(object);
                    Checkpoints.checkpoint(object);
                    return object;
                }
                static void create() {
                    save(new Names(), it -> it.n.putAll(Map.of("Ann", 1, "ann", 2)));
                    save(new Counts(), it -> it.n[0]++); save(new Tally(), it -> it.n[0]++);
                    save(new Wrapped(), it -> it.n.add("a")); save(new Keys(), it -> it.n.add("a"));
                    save(new Fixed(), it -> { });
                    save(new Team(), it -> {
                        Checkpoints.recover(it);
                        it.words.addAll(List.of("b", "a"));
                        for (long id : List.of(1, 2)) it.members.add(save(new Person(id), p -> p.name = "n" + id));
                    });
                    new Mailer("ann", mail -> SERVER.acquire()).send();
                }
                static void deliver() { SERVER.release(); }
            }
            """;

    /** Changes that recovery accepts without an exception. */
    private static final String SILENT = """
            class Rate { static final Rate STANDARD = new Rate(n -> n * [[19|21]]); final java.util.function.IntUnaryOperator tax; Rate(java.util.function.IntUnaryOperator t) { tax = t; } }
            record OrderId(long value) { }
            class Repository<K, V> { final Map<K, V> all = new HashMap<>(); }
            class Price {
                final int cents;
                [[|final String currency; final Set<String> index = new HashSet<>(); Price(int c) { this(c, "EUR"); }]]
                Price(int cents[[|, String currency]]) { this.cents = cents; [[|this.currency = currency;]] }
            }
            @Checkpointed(every = 2, keep = 1) class Books {
                final Repository<[[Long|OrderId]], Price> orders = new Repository<>();
                [[|final Set<Price> all = new HashSet<>();]]
                Rate rate = Rate.STANDARD;
                [[@Journaled void add() { orders.all.put(orders.all.size() + 1L, new Price(1)); }
                static Books only;
                static void create() { only = only == null ? new Books() : only; only.add(); Checkpoints.checkpoint(only); }|]]
            }
            """;

    @TempDir
    Path folder;

    @Test
    void changedConstructors_fail_andUnchangedOnesPass_withoutSideEffects() throws Exception {
        Path store = folder.resolve("store");
        Path saved = folder.resolve("saved");
        Build first = RunningBuild.version(folder, CONSTRUCTED, 1);
        try (RunningBuild old = new RunningBuild(first, store)) {
            old.call("Main", "create");
            try (Folder from = RecoveryCheck.pin(store);
                    Folder to = DiskFolder.open(saved)) {
                StoreCopy.make(from, to);
            } finally {
                old.call("Main", "deliver");
            }
        }
        Map<Path, byte[]> before = files(saved);

        assertThat(recover(first, saved)).contains("10 objects checked. Every stored value arrives.");
        String report = recover(RunningBuild.version(folder, CONSTRUCTED, 2), saved);

        assertThat(RunningBuild.failures(report))
                .as(report)
                .containsExactly("rejected:Counts", "rejected:Fixed", "rejected:Names", "unset:Tally.n");
        assertThat(files(saved)).containsExactlyEntriesOf(before);
    }

    @SuppressWarnings("unchecked")
    private String recover(Build build, Path store) throws Exception {
        Path configured = folder.resolve("configured");
        Files.writeString(
                build.woven().resolve("reknit.properties"),
                "reknit.store.default.folder=%1$s\nreknit.store.default.backup.to=%1$s\nreknit.store.default.backup.every=1h"
                        .formatted(configured.toString().replace('\\', '/')));
        try (RunningBuild test = new RunningBuild(build, Map.of())) {
            Class<Object> mailer = (Class<Object>) test.classes("Mailer")[0];
            Class<?>[] others = test.classes("Names", "Counts", "Tally", "Wrapped", "Keys", "Fixed", "Person", "Team");
            assertThatThrownBy(() -> SavedStore.in(store).assertRecovers(mailer))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("SavedStore.constructing");
            SavedStore saved = SavedStore.in(store)
                    .constructing(mailer, (Function<String, Object>) test.call("Mailer", "factory"));
            String report = RunningBuild.report(() -> saved.assertRecovers(others));
            assertThat(test.call("Mailer", "seen")).isEqualTo(List.of("ann has 1"));
            assertThat(configured).doesNotExist();
            return report;
        }
    }

    private static Map<Path, byte[]> files(Path folder) throws IOException {
        Map<Path, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(folder)) {
            for (Path each : all.toList()) {
                files.put(each, Files.readAllBytes(each));
            }
        }
        return files;
    }

    @Test
    void silentChanges_areListed_andOnlyLostValuesFailTheCheck() throws Exception {
        Path store = folder.resolve("store");
        try (RunningBuild old = new RunningBuild(RunningBuild.version(folder, SILENT, 1), store)) {
            old.call("Books", "create");
        }
        try (RunningBuild next = new RunningBuild(RunningBuild.version(folder, SILENT, 2), store)) {
            Class<?>[] classes = next.classes("Books");
            String report = RunningBuild.report(() -> SavedStore.in(store).assertRecoverableBy(classes));

            assertThat(report)
                    .contains(
                            "unchecked:Rate.STANDARD",
                            "unset:Price.currency",
                            "added:Price.index",
                            "added:Books.all",
                            "SavedStore.assertRecovers");
            assertThat(RunningBuild.failures(report)).containsExactly("unread:Books.orders", "unset:Price.currency");
            assertThat(RunningBuild.failures(
                            RunningBuild.report(() -> SavedStore.in(store).assertRecovers(classes))))
                    .containsExactly("unread:Books.orders", "unset:Price.currency");
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void factoryThatServesWorkflows_findsNoStoredRun() throws Exception {
        Build build = Build.of(folder, """
                @Checkpointed class Till { int n; @Journaled void add() { n++; } }
                class Orders {
                    static int steps;
                    @Workflow int place(@Key String id) { return step(); }
                    @Step int step() { return ++steps; }
                    static Object start() {
                        Orders orders = new Orders();
                        try (var serving = dev.reknit.workflow.Workflows.serve(orders)) { orders.place("a"); }
                        Till till = new Till();
                        till.add();
                        return till;
                    }
                    static java.util.function.Supplier<Object> factory() { return Orders::start; }
                    static int steps() { return steps; }
                }
                """);
        try (RunningBuild live = new RunningBuild(build, folder.resolve("store"))) {
            live.call("Orders", "start");

            String report = SavedStore.in(folder.resolve("store"))
                    .constructing(
                            (Class<Object>) live.classes("Till")[0], (Supplier<Object>) live.call("Orders", "factory"))
                    .assertRecovers();

            assertThat(report).contains("unchecked:reknit.runs");
            assertThat(live.call("Orders", "steps"))
                    .as("the key has started a new run")
                    .isEqualTo(2);
        }
    }

    /** The check initializes the class after it has listed the files, and before it reads the state. */
    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void database_isChecked_whileItsCheckpointsAreReplaced() throws Exception {
        Build build = RunningBuild.version(folder, SILENT.replace("static Books only;", """
                static Books only;
                static { if (System.getProperties().remove("duringCheck") instanceof Runnable task) task.run(); }
                """), 1);
        try (PostgresServer database = new PostgresServer();
                RunningBuild live = new RunningBuild(build, Map.of("type", "jdbc", "url", database.url()))) {
            live.call("Books", "create");
            FutureTask<Object> calls = new FutureTask<>(() -> {
                for (int i = 0; i < 40; i++) {
                    live.call("Books", "create");
                }
                return "done";
            });
            System.getProperties().put("duringCheck", (Runnable)
                    () -> CompletableFuture.runAsync(calls).join());
            StringWriter text = new StringWriter();

            int code = Reknit.run(
                    new PrintWriter(text),
                    new PrintWriter(text),
                    "check",
                    database.url(),
                    "-cp",
                    build.woven().toString());

            assertThat(code).as(text.toString()).isZero();
            assertThat(calls.get(0, TimeUnit.SECONDS)).isEqualTo("done");
            try (PostgresServer standby = database.startStandby()) {
                PrintWriter out = new PrintWriter(text);
                code = Reknit.run(
                        out, out, "check", standby.url(), "-cp", build.woven().toString());
                assertThat(code).as(text.toString()).isZero();
            }
        }
    }
}
