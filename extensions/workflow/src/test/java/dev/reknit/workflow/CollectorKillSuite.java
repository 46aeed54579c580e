package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kills a {@link CollectorNode} at random, and repeats the events that it has not acknowledged. */
@Timeout(1_800)
public abstract class CollectorKillSuite {
    /** Senders stay this close to the receivers, so that events arrive around the ends of runs. */
    private static final int WINDOW = 48;

    private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
    private final List<Node> nodes = new ArrayList<>();
    private final Set<Integer> unacknowledged = new HashSet<>();
    private final Map<Integer, String> stepKeys = new HashMap<>();

    private record Node(Process process, PrintStream input, Thread reader) {
        void kill() throws InterruptedException {
            process.toHandle().destroyForcibly();
            process.waitFor();
            reader.join();
        }
    }

    /** Returns the system properties that select the store. */
    protected abstract List<String> options();

    /** Lets the lease of a killed process expire. */
    protected void outliveLease() {}

    @AfterEach
    protected final void killAll() throws InterruptedException {
        for (Node each : nodes) {
            each.kill();
        }
    }

    @Test
    public void eventsAroundTheEndsOfRuns_areEachReceivedOnce() throws Exception {
        sendUnderKills(StoreFixture.SLOW ? 10_000 : 200, StoreFixture.SLOW ? 10 : 1, List.of());
    }

    /** For each class path, a further process executes, starts and deletes runs of the same keys. */
    protected final void sendUnderKills(int events, int kills, List<String> classPaths) throws Exception {
        long seed = Long.getLong("reknit.seed", System.nanoTime());
        System.out.println("reknit.seed=" + seed);
        List<Integer> killsAt = new Random(seed)
                .ints(WINDOW, events)
                .distinct()
                .limit(kills)
                .boxed()
                .toList();
        List<Node> others = new ArrayList<>();
        for (String each : classPaths) {
            others.add(launch(each));
        }
        Node node = launch(System.getProperty("java.class.path"));
        for (int event = 0; event < events; event++) {
            while (event - stepKeys.size() > WINDOW) {
                readLine();
            }
            unacknowledged.add(event);
            node.input.println("send " + event);
            for (Node each : event % 25 == 0 ? others : List.<Node>of()) {
                each.input.println("interfere " + event);
            }
            if (killsAt.contains(event)) {
                node.kill();
                outliveLease();
                node = launch(System.getProperty("java.class.path"));
                unacknowledged.stream().map(each -> "send " + each).forEach(node.input::println);
            }
        }
        while (!unacknowledged.isEmpty() || stepKeys.size() < events) {
            readLine();
        }
        node.input.println("drain 0");
        readUntil("> drain 0");
    }

    private Node launch(String classPath) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(options());
        arguments.add(CollectorNode.class.getName());
        Process process = ChildJvm.java()
                .classPath(classPath)
                .onClassPath(arguments)
                .redirectErrorStream(true)
                .start();
        Thread reader = new Thread(() -> process.inputReader().lines().forEach(output::add));
        Node node = new Node(process, new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8), reader);
        nodes.add(node);
        reader.start();
        readUntil("> ready");
        return node;
    }

    private void readUntil(String expected) throws InterruptedException {
        String line;
        do {
            line = readLine();
        } while (!line.equals(expected));
    }

    private String readLine() throws InterruptedException {
        String line = output.poll(StoreFixture.MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(line).as("progress after %d events", stepKeys.size()).isNotNull();
        String[] words = line.split(" ", -1);
        if (line.startsWith("> send ")) {
            unacknowledged.remove(Integer.valueOf(words[2]));
        } else if (line.startsWith("> received ")) {
            assertThat(stepKeys.computeIfAbsent(Integer.valueOf(words[2]), any -> words[3]))
                    .as("the step that has received event %s", words[2])
                    .isEqualTo(words[3]);
        } else if (!line.startsWith("> ")) {
            System.out.println(line);
        }
        return line;
    }
}
