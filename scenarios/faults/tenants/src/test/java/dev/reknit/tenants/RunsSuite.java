package dev.reknit.tenants;

import static dev.reknit.tenants.Request.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.reknit.RefusedCallException;
import dev.reknit.Step;
import dev.reknit.Tenant;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.Workflow;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.RunStore;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run keeps its tenant, and each tenant gets its share, on any store. */
@Tag("integration")
abstract class RunsSuite {
    static final Duration MAX_WAIT = Duration.ofSeconds(90);
    static final int BACKLOG = Boolean.getBoolean("reknit.slow") ? 10_000 : 300;

    final Orders orders = new Orders();
    private Environment.Binding binding;

    /** Returns the settings of the default store. */
    abstract Map<String, String> settings();

    /** Returns the store as the command line names it. */
    abstract String place();

    final Environment.Binding newInstance() {
        Environment created = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        settings().forEach((name, value) -> created.configuration().set("reknit.store.default." + name, value));
        return created.bind();
    }

    @BeforeEach
    final void start() {
        binding = newInstance();
        Workflows.serve(orders);
    }

    @AfterEach
    final void stop() {
        Hooks.LISTENERS.clear();
        orders.mayEnd.release(2 * BACKLOG);
        Reknit.shutdown();
        binding.close();
    }

    final void restart() {
        stop();
        start();
    }

    @Test
    void randomRuns_seeOnlyTheirTenant_despiteCrashes() throws Exception {
        Random random = new Random(Long.getLong("reknit.seed", 1));
        Set<List<Object>> passed = ConcurrentHashMap.newKeySet();
        Hooks.LISTENERS.add((_, key, index, durable) -> {
            if (index > 0 && passed.add(List.of(key, index)) && random.nextInt(8) == 0) {
                throw new InternalError("crash");
            }
        });
        List<String> tenants = Stream.generate(() -> random.nextInt(4) == 0 ? "none" : "t" + random.nextInt(4))
                .limit(24)
                .toList();
        for (int i = 0; i < tenants.size(); i++) {
            int number = i;
            Workflows.Call call = () -> orders.order("k" + number, tenants.get(number), number % 2, number % 5 == 0);
            as(tenants.get(i), () -> number % 3 == 0 ? Workflows.sendOrStart(call, "go", true) : Workflows.start(call));
        }
        restart();

        for (int i = 0; i < tenants.size(); i++) {
            String key = "k" + i;
            await().atMost(MAX_WAIT)
                    .pollInSameThread()
                    .until(() -> Workflows.find("order", key)
                            .filter(each -> each.state().hasEnded())
                            .isPresent());
            if (i % 5 != 0) {
                assertThat(Workflows.find("order", key).orElseThrow().await(MAX_WAIT))
                        .isEqualTo(tenants.get(i));
            }
        }
        assertThat(orders.wrong).isEmpty();
        assertThat(orders.places).containsExactlyInAnyOrder("body", "step", "item", "child", "undo");
    }

    @Test
    void keyOfAnotherTenant_givesNoAccess_butACallerWithoutOneHasAccess() {
        WorkflowRun run = as("acme", () -> Workflows.start(() -> orders.approval("k")));
        List<Callable<Object>> calls = List.of(
                () -> orders.approval("k"),
                () -> Workflows.start(() -> orders.approval("k")),
                () -> Workflows.send("approval", "k", "go", false),
                () -> Workflows.sendOrStart(() -> orders.approval("k"), "go", false));

        assertThat(calls)
                .allSatisfy(each -> assertThatThrownBy(() -> as("globex", each::call))
                        .isInstanceOf(RefusedCallException.class)
                        .hasMessageContaining("another tenant")
                        .hasMessageNotContaining("acme"));
        assertThat(as("globex", () -> Workflows.find("approval", "k"))).isEmpty();
        assertThat(as("globex", () -> Workflows.runs().inState(RunState.WAITING).cancel()))
                .isZero();

        Workflows.send("approval", "k", "go", true);

        assertThat(run.await(MAX_WAIT)).isEqualTo("true acme");
        restart();
        assertThatThrownBy(() -> as("globex", () -> orders.approval("k"))).hasMessageContaining("another tenant");
        assertThat(as("acme", () -> orders.approval("k"))).isEqualTo("true acme");
    }

    @ParameterizedTest
    @ValueSource(strings = {"acme", "globex"})
    void messageBeforeTheRun_isReceivedOnlyFromItsTenant(String sender) {
        as(sender, () -> Workflows.send("approval", "k", "go", true));

        WorkflowRun run = as("acme", () -> Workflows.start(() -> orders.approval("k")));

        if (sender.equals("acme")) {
            assertThat(run.await(MAX_WAIT)).isEqualTo("true acme");
        } else {
            assertThatThrownBy(() -> run.await(MAX_WAIT)).hasMessageContaining("from another tenant");
        }
    }

    @Test
    void runWithoutATenant_goesOnWithoutOne_whoeverCallsIt() {
        Workflows.start(() -> orders.approval("old"));
        as("acme", () -> Workflows.send("approval", "old", "go", true));

        assertThat(as("acme", () -> orders.approval("old"))).isEqualTo("true none");
    }

    @Tenant
    private static final ThreadLocal<String> OF_THREAD = new ThreadLocal<>();

    @Workflow
    String readThreadLocal() {
        clear();
        return read();
    }

    @Step
    void clear() {
        OF_THREAD.remove();
    }

    @Step
    @Timeout(value = 60_000, mode = TimeoutMode.ABANDON)
    String read() {
        return OF_THREAD.get();
    }

    @Test
    void tenantInAThreadLocal_isKept_andIsNotLeftOnAThread() {
        Workflows.serve(this);
        OF_THREAD.set("acme");
        WorkflowRun run = Workflows.start(this::readThreadLocal);
        OF_THREAD.remove();

        assertThat(run.await(MAX_WAIT)).isEqualTo("acme");
        assertThat(Workflows.start(this::readThreadLocal).await(MAX_WAIT)).isNull();
    }

    @Test
    void tenantThatCannotBeStored_startsNothing() {
        assertThatThrownBy(() -> as("a\nb", () -> Workflows.start(() -> orders.approval("k"))))
                .hasMessageContaining("control character");
        assertThatThrownBy(() -> as("", () -> orders.approval("k"))).hasMessageContaining("empty");
        assertThatThrownBy(() -> as("", Workflows::runs)).hasMessageContaining("empty");
        assertThat(Workflows.runs().list(1)).isEmpty();
    }

    @Test
    void operators_selectOneTenant() {
        for (String each : List.of("acme", "globex", "none")) {
            as(each, () -> Workflows.start(() -> orders.approval("of-" + each)));
        }

        assertThat(Workflows.runs().list(9)).hasSize(3);
        assertThat(Workflows.runs().ofTenant("acme").list(9))
                .extracting(WorkflowRun::key)
                .containsExactly("of-acme");
        assertThat(as("globex", () -> Workflows.runs().list(9)))
                .extracting(WorkflowRun::key)
                .containsExactly("of-globex");
        Reknit.shutdown();
        assertThat(command("runs", place(), "list", "--tenant", "acme"))
                .contains("of-acme")
                .doesNotContain("of-globex", "of-none");
        assertThat(command("runs", place(), "show", "approval", "of-globex")).contains("Tenant: globex");
    }

    static String command(String... arguments) {
        StringWriter output = new StringWriter();
        int exitCode = dev.reknit.cli.Reknit.run(new PrintWriter(output), new PrintWriter(output), arguments);
        assertThat(exitCode).as("%s", output).isZero();
        return output.toString();
    }

    @Test
    void newProcess_bindsTheTenant_beforeItHasUsedTheDeclaringClass() throws Exception {
        as("acme", () -> Workflows.start(() -> orders.approval("k")));
        Reknit.shutdown();
        String[] options = settings().entrySet().stream()
                .map(each -> "-Dreknit.store.default." + each)
                .toArray(String[]::new);

        Process process = ChildJvm.java()
                .options(options)
                .main(Approver.class)
                .redirectErrorStream(true)
                .start();

        assertThat(process.inputReader().lines().toList()).contains("true acme");
    }

    static final class Approver {
        private Approver() {}

        public static void main(String[] arguments) {
            Workflows.serve(new Orders());
            Workflows.send("approval", "k", "go", true);
            System.out.println(Workflows.find("approval", "k").orElseThrow().await(Duration.ofMinutes(1)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"alpha", "zulu", "none"})
    void singleRun_getsTheNextFreePlace(String tenant) {
        checkNextFreePlace(tenant, 4);
    }

    final void checkNextFreePlace(String tenant, int places) {
        for (int i = 0; i < BACKLOG; i++) {
            as("noisy", () -> Workflows.start(orders::job));
        }
        await().atMost(MAX_WAIT).until(() -> orders.begun.size() == places);
        as(tenant, () -> Workflows.start(orders::job));

        orders.mayEnd.release();

        await().atMost(MAX_WAIT).until(() -> orders.begun.size() == places + 1);
        assertThat(orders.begun).endsWith(tenant);
    }

    @Test
    void tenantsWithBacklogs_takeTurns() {
        RunStore store = Engines.stores().get("default");
        store.setPaused(true);
        List<String> tenants = List.of("a", "b", "c", "d", "e", "f");
        tenants.forEach(each -> IntStream.range(0, 30).forEach(_ -> as(each, () -> Workflows.start(orders::job))));
        restart();
        orders.mayEnd.drainPermits();
        Engines.stores().get("default").setPaused(false);

        for (int begun = 4; begun < 60; begun++) {
            int expected = begun;
            await().atMost(MAX_WAIT).pollInterval(Duration.ofMillis(2)).until(() -> orders.begun.size() == expected);
            orders.mayEnd.release();
        }

        assertThat(tenants)
                .allSatisfy(each ->
                        assertThat(orders.begun.stream().filter(each::equals)).hasSizeBetween(8, 12));
    }
}
