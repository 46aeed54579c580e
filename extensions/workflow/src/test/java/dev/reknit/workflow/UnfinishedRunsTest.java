package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.testing.WorkflowHistories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code WorkflowHistories.replayUnfinished} must predict which runs of a store changed code would block, without
 * executing a step or changing the store. The tests compare its verdict with a deployment of that code.
 */
@Tag("integration")
@Timeout(1200)
class UnfinishedRunsTest {
    private static final int CHANGES = Integer.getInteger("changes", Boolean.getBoolean("reknit.slow") ? 150 : 20);
    private static final List<String> KEYS = List.of("a", "b", "c", "d");

    @TempDir
    Path root;

    private VirtualTime time;

    /** A workflow that interprets a list of instructions. */
    static class Program {
        final List<String> steps = new CopyOnWriteArrayList<>();
        final Set<String> onOldBranch = ConcurrentHashMap.newKeySet();
        private final List<String> code;

        Program(List<String> code) {
            this.code = code;
        }

        @Workflow(name = "program")
        void run(@Key String key) {
            for (String each : code) {
                switch (each) {
                    case "sleep" -> Workflows.sleep(Duration.ofHours(10));
                    case "receive" -> Workflows.receive("news", String.class, Duration.ofHours(10));
                    case "patch" -> {
                        if (Workflows.patched("extra")) {
                            step("extra");
                        } else {
                            onOldBranch.add("program " + key);
                        }
                    }
                    default -> step(each);
                }
            }
        }

        @Step
        void step(String name) {
            steps.add(name);
        }
    }

    private interface Work {
        void run() throws Exception;
    }

    /** Serves a program from a folder, as a new process would at the given hour. */
    private void deploy(Object program, Path folder, int hour, Work work) throws Exception {
        time = VirtualTime.autoAdvancing();
        time.advance(Duration.ofHours(hour));
        Environment environment = new Environment(time, time, new Random(1));
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        environment.configuration().set("reknit.store.default.segmentBytes", "65536");
        try (Environment.Binding ignored = environment.bind()) {
            try (Workflows.Serving serving = program == null ? null : Workflows.serve(program)) {
                work.run();
            } finally {
                Stores.of(environment).close();
            }
        }
    }

    /** Leaves runs at different points of the code, and returns the folder of their store. */
    private Path begin(List<String> code) throws Exception {
        Path store = Files.createTempDirectory(root, "store");
        Program old = new Program(code);
        deploy(old, store, 0, () -> {
            for (String key : KEYS) {
                Workflows.start(() -> old.run(key));
                time.advance(Duration.ZERO);
                time.advance(Duration.ofHours(9));
            }
        });
        return store;
    }

    @Test
    void replay_agreesWithADeployment() throws Exception {
        long first = Long.getLong("reknit.seed", System.nanoTime());
        Set<Boolean> verdicts = new HashSet<>();
        for (long seed = first; seed < first + CHANGES; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            List<String> code = new ArrayList<>(List.of("sleep"));
            Stream.generate(() -> instruction(random)).limit(7).forEach(code::add);
            Collections.shuffle(code, random);
            List<String> changed = change(code, random);
            verdicts.add(compare(code, changed, "-Dreknit.seed=" + seed + ": " + code + " to " + changed));
        }
        assertThat(verdicts).contains(true, false);
    }

    private static String instruction(Random random) {
        return List.of("sleep", "receive", "pay", "pack", "ship").get(random.nextInt(5));
    }

    private static List<String> change(List<String> code, Random random) {
        List<String> changed = new ArrayList<>(code);
        int at = random.nextInt(code.size());
        switch (random.nextInt(5)) {
            case 0 -> changed.add(at, instruction(random));
            case 1 -> changed.remove(at);
            case 2 -> changed.set(at, instruction(random));
            case 3 -> Collections.swap(changed, at, random.nextInt(code.size()));
            default -> changed.add(at, "patch");
        }
        return changed;
    }

    /** Asserts that the replay and a deployment agree on a change. Returns whether no run is blocked. */
    private boolean compare(List<String> code, List<String> changed, String context) throws Exception {
        Path store = begin(code);
        Map<String, byte[]> before = files(store);
        Program tested = new Program(changed);
        StringBuilder failure = new StringBuilder();
        List<String> onOldBranch = new ArrayList<>();
        deploy(tested, Files.createTempDirectory(root, "empty"), 0, () -> {
            try {
                onOldBranch.addAll(WorkflowHistories.replayUnfinished(store).getOrDefault("extra", List.of()));
            } catch (AssertionError blocked) {
                failure.append(blocked.getMessage());
            }
        });
        assertThat(tested.steps).as(context).isEmpty();
        assertThat(files(store)).as(context).containsExactlyEntriesOf(before);

        Program deployed = new Program(changed);
        deploy(deployed, store, 36, () -> {
            time.advance(Duration.ofHours(11));
            for (String key : KEYS) {
                boolean isBlocked = Workflows.find("program", key)
                        .filter(run -> run.state() == RunState.BLOCKED)
                        .isPresent();
                assertThat(failure.toString().matches("(?s).*program " + key + "[,:].*"))
                        .as("%s, run %s: %s", context, key, failure)
                        .isEqualTo(isBlocked);
            }
        });
        assertThat(onOldBranch).as(context).hasSameElementsAs(deployed.onOldBranch);
        return failure.isEmpty();
    }

    private static Map<String, byte[]> files(Path folder) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(folder)) {
            for (Path each : all.toList()) {
                files.put(each.getFileName().toString(), Files.readAllBytes(each));
            }
        }
        return files;
    }

    @Test
    void oldBranch_isNeededByTheUnfinishedRunsThatHavePassedThePatch() throws Exception {
        Path store = begin(List.of("sleep", "pay", "sleep", "sleep"));
        Program next = new Program(List.of("sleep", "patch", "pay", "sleep", "sleep"));

        deploy(
                next,
                root.resolve("empty"),
                0,
                () -> assertThat(WorkflowHistories.replayUnfinished(store))
                        .isEqualTo(Map.of("extra", List.of("program b", "program c"))));
    }

    /** The reason of a run that {@code charge} has blocked differs with {@code failOn}. */
    static class Payments {
        @Workflow(name = "pay")
        void pay(@Key String key) {
            charge();
        }

        @Step
        void charge() {
            throw new UnsupportedOperationException();
        }
    }

    static class DeclaredPayments {
        @Workflow(name = "pay", failOn = IllegalStateException.class)
        void pay(@Key String key) {
            charge();
        }

        @Step
        void charge() {}
    }

    @Test
    void runThatAStepHasBlocked_passes_althoughItsReasonIsReworded() throws Exception {
        Path store = root.resolve("store");
        Payments old = new Payments();
        deploy(old, store, 0, () -> {
            WorkflowRun run = Workflows.start(() -> old.pay("a"));
            time.advance(Duration.ZERO);
            assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        });

        deploy(
                new DeclaredPayments(),
                root.resolve("empty"),
                0,
                () -> assertThat(WorkflowHistories.replayUnfinished(store)).isEmpty());
    }

    @Test
    void workflowThatIsNotServed_fails() throws Exception {
        Path store = begin(List.of("sleep"));

        deploy(
                null,
                root.resolve("empty"),
                0,
                () -> assertThatThrownBy(() -> WorkflowHistories.replayUnfinished(store))
                        .isInstanceOf(AssertionError.class)
                        .hasMessageContaining("program d: version 1 is not served"));
    }
}
