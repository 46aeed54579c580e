package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Kills processes that have runs in progress, on any store. */
@Timeout(180)
public abstract class KillSuite {
    private final List<NodeProcess> nodes = new ArrayList<>();
    private String classPath = System.getProperty("java.class.path");

    @TempDir
    Path defective;

    /** Returns the options and the main class of a {@link WorkflowNode} on the test's store. */
    protected abstract List<String> arguments();

    /** Lets the time pass for which a dead process keeps its runs. */
    protected void outliveLease() {}

    /** Checks the rows that the atomic steps of a run have written, if the store has a database. */
    protected void assertRows(String key, List<Long> amounts) {}

    @AfterEach
    protected final void killAll() throws InterruptedException {
        for (NodeProcess each : nodes) {
            each.kill();
        }
    }

    /** Starts a process, which resumes runs only on command. */
    protected final NodeProcess launch() throws IOException {
        NodeProcess node = new NodeProcess(classPath, arguments());
        nodes.add(node);
        node.await("ready", 1);
        return node;
    }

    /** Compiles a class of this module with some of its source replaced, for all processes that start from now on. */
    protected final void seedDefect(String className, String correct, String wrong) throws IOException {
        Path original = Path.of("src/main/java", className.replace('.', '/') + ".java");
        String source = Files.readString(original);
        assertThat(source).containsOnlyOnce(correct);
        Path changed = Files.writeString(defective.resolve(original.getFileName()), source.replace(correct, wrong));
        Javac.compile(changed, classPath);
        classPath = defective + File.pathSeparator + classPath;
    }

    private NodeProcess replace(NodeProcess node) throws Exception {
        node.kill();
        outliveLease();
        return launch();
    }

    /** Returns the step key of each execution of a step, by any process. */
    protected final List<String> effects(String step, String key) {
        return nodes.stream()
                .flatMap(each -> each.lines(step + " " + key + " ").stream())
                .toList();
    }

    /** The records are: start, reserve, charge, ship and end; or after ship: undo, refund, release and end. */
    private record Order(boolean fails, int record, boolean durable) {
        static Stream<Order> atEachRecord(boolean fails) {
            return IntStream.range(0, fails ? 16 : 10).mapToObj(i -> new Order(fails, i / 2, i % 2 == 1));
        }

        String point() {
            return (durable ? "after" : "before") + record;
        }

        String key() {
            return (fails ? "fails-" : "succeeds-") + point();
        }

        String call() {
            return "call " + key() + (fails ? " 500" : " 5");
        }

        boolean hasEnded() {
            return durable && record == (fails ? 7 : 4);
        }

        int executionsOf(int step) {
            return record == step && !durable ? 2 : 1;
        }
    }

    @Test
    public void killAtEachRecordAndInReplay_atomicStepsActOnce_othersRepeatWithTheirKey() throws Exception {
        List<Order> orders = Stream.of(false, true).flatMap(Order::atEachRecord).toList();
        NodeProcess first = launch();
        orders.forEach(each -> first.send("stop " + each.key() + " " + each.point(), each.call()));
        first.send("stop open uncommitted", "start open");
        first.await("stopped", orders.size() + 1);
        assertThat(first.ask("start committed")).isEqualTo("started");

        NodeProcess second = replace(first);
        List<Order> unfinished =
                orders.stream().filter(each -> !each.hasEnded()).toList();
        unfinished.forEach(each -> second.send("stop " + each.key() + " reserved", each.call()));
        second.await("stopped", unfinished.size());

        NodeProcess third = replace(second);
        third.send("resume");
        orders.forEach(each -> assertEnds(each, third));
        assertStartsCommittedWithTheirCallers(third);
    }

    private void assertEnds(Order order, NodeProcess node) {
        String key = order.key();
        String outcome = node.ask("await " + key);
        List<String> charges = effects("charge", key);
        assertThat(charges)
                .as("charges of %s", key)
                .hasSize(order.executionsOf(2))
                .containsOnly(charges.get(0));
        assertThat(effects("refund", key))
                .as("refunds of %s", key)
                .isEqualTo(Collections.nCopies(order.fails() ? order.executionsOf(5) : 0, charges.get(0)));
        assertThat(node.ask("balance " + key)).as("balance of %s", key).isEqualTo(order.fails() ? "1" : "5");
        assertRows(key, order.fails() ? List.of(500L, -499L) : List.of(5L));
        assertThat(outcome).isEqualTo(order.fails() ? "sold out" : charges.get(0));
    }

    private void assertStartsCommittedWithTheirCallers(NodeProcess node) {
        assertThat(node.ask("await open")).isEqualTo("none");
        assertThat(node.ask("starts open")).isEqualTo("0");
        String receipt = node.ask("await committed");
        assertThat(effects("charge", "committed")).containsExactly(receipt);
        assertThat(node.ask("starts committed")).isEqualTo("1");
    }

    /** The records are: start, two messages with their steps, timeout and end. */
    @Test
    public void killAtEachRecordOfAReceiver_losesAndRepeatsNoMessage() throws Exception {
        List<String> points = IntStream.range(0, 14)
                .mapToObj(i -> (i % 2 == 0 ? "before" : "after") + i / 2)
                .toList();
        NodeProcess first = launch();
        for (String point : points) {
            assertThat(List.of(first.ask("send " + point + " 1"), first.ask("send " + point + " 10")))
                    .containsOnly("ACCEPTED");
            first.send("stop " + point + " " + point, "collect " + point);
        }
        first.send("stop waiting after1", "collect waiting", "stop open uncommitted", "send open 100");
        first.await("stopped", points.size() + 2);
        assertThat(first.ask("send waiting 1")).isEqualTo("ACCEPTED");

        NodeProcess second = replace(first);
        second.send("resume");
        for (String key :
                Stream.concat(points.stream(), Stream.of("waiting", "open")).toList()) {
            assertThat(second.ask("send " + key + " 1")).isEqualTo(key.equals("open") ? "ACCEPTED" : "DUPLICATE");
            second.ask("send " + key + " 10");
            assertThat(second.ask("collect " + key)).as("messages of %s", key).isEqualTo("1 10 0");
            assertThat(second.ask("balance " + key)).as("balance of %s", key).isEqualTo("11");
            assertRows(key, List.of(1L, 10L));
        }
    }

    /** Each JVM has its own order for {@code Set.of}, and its own hash codes for enum constants. */
    @Test
    public void killsInLoopsOverSetsAndEnumKeyedMaps_changeNoOrder() throws Exception {
        NodeProcess node = launch();
        assertThat(node.ask("reply k")).isEqualTo("ACCEPTED");
        for (int record : List.of(12, 26)) {
            node.send("stop k after" + record, "invite k");
            NodeProcess running = node;
            StoreFixture.until(() -> !running.lines("stopped").isEmpty()
                    || !running.lines("outcome k The run").isEmpty());
            assertThat(node.lines("stopped"))
                    .as("outcomes: %s", node.lines("outcome"))
                    .hasSize(1);
            node = replace(node);
        }

        assertThat(node.ask("invite k")).isEqualTo("26");
        assertThat(effects("mail", "k")).hasSize(26);
    }

    /** Each process dies in the first run, before the others have made progress. */
    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    public void runThatEndsFiveProcesses_isBlocked_butNotTheRunsBesideIt() throws Exception {
        NodeProcess node = launch();
        for (String key : List.of("fatal", "a", "b")) {
            assertThat(node.ask("start " + key)).isEqualTo("started");
        }
        for (int death = 0; death < 5; death++) {
            node.send("stop fatal body", "stop a body", "stop b body", "resume");
            node.await("stopped fatal", 1);
            node = replace(node);
        }
        node.send("resume");
        assertThat(node.ask("await fatal")).contains("blocked", "5 times without progress");
        for (String key : List.of("a", "b")) {
            assertThat(node.ask("await " + key)).isIn(effects("charge", key));
        }
    }
}
