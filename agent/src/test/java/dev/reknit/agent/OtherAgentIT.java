package dev.reknit.agent;

import static dev.reknit.agent.OtherAgentIT.Agent.JACOCO;
import static dev.reknit.agent.OtherAgentIT.Agent.OPEN_TELEMETRY;
import static dev.reknit.agent.OtherAgentIT.Agent.REKNIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Calling;
import dev.reknit.agent.Program.Result;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jacoco.core.data.ExecutionData;
import org.jacoco.core.internal.data.CRC64;
import org.jacoco.core.tools.ExecFileLoader;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs with JaCoCo's agent, which adds counters to every class, and OpenTelemetry's, which traces calls through the JDK
 * and libraries, in any order.
 */
class OtherAgentIT {
    @TempDir
    private Path folder;

    enum Agent {
        REKNIT,
        JACOCO,
        OPEN_TELEMETRY
    }

    /** By default, Reknit's and JaCoCo's agents in either order. The slow profile runs every order. */
    static Stream<List<Agent>> orders() {
        return Boolean.getBoolean("reknit.slow")
                ? every().stream()
                : Stream.of(List.of(REKNIT, JACOCO), List.of(JACOCO, REKNIT));
    }

    /** Returns every order of two or three agents that include Reknit's. */
    private static Set<List<Agent>> every() {
        Set<List<Agent>> orders = new LinkedHashSet<>();
        for (Agent first : Agent.values()) {
            for (Agent second : Agent.values()) {
                for (Agent third : Agent.values()) {
                    orders.add(Stream.of(first, second, third).distinct().toList());
                }
            }
        }
        orders.removeIf(each -> each.size() == 1 || !each.contains(REKNIT));
        return orders;
    }

    @ParameterizedTest
    @MethodSource("orders")
    void otherAgents_eachDoesItsWork(List<Agent> order) throws Exception {
        Path counts = folder.resolve("jacoco.exec");
        Path jar = Jars.pack(folder.resolve("calling.jar"), Calling.class);
        Program program = Program.java().option("-Xverify:all").classPath(jar, Jars.annotations(folder));
        for (Agent each : order) {
            switch (each) {
                case REKNIT -> program.agent();
                case JACOCO -> program.agent(Jars.of(org.jacoco.agent.rt.RT.class), "destfile=" + counts);
                case OPEN_TELEMETRY -> openTelemetry(program);
            }
        }

        Result result = program.main(Calling.class).run().ok();

        boolean traced = order.contains(Agent.OPEN_TELEMETRY);
        assertThat(result.out()).isEqualTo("answer 200 after 3\ntraced " + traced + "\n");
        assertThat(result.errors()).doesNotContain("reknit", "jacoco", "VerifyError", "ERROR");
        if (order.contains(Agent.JACOCO)) {
            assertCovered(counts);
        }
    }

    private static void openTelemetry(Program program) throws ReflectiveOperationException {
        program.agent(Jars.of(Class.forName("io.opentelemetry.javaagent.OpenTelemetryAgent")));
        for (String each : List.of("traces", "metrics", "logs")) {
            program.option("-Dotel." + each + ".exporter=none");
        }
        program.option("-Dotel.javaagent.logging=simple");
    }

    /** Checks that the counters belong to the class as it was compiled, so that a coverage report would match them. */
    private static void assertCovered(Path counts) throws IOException {
        ExecFileLoader file = new ExecFileLoader();
        file.load(counts.toFile());
        ExecutionData data = file.getExecutionDataStore().get(CRC64.classId(classFile()));
        assertThat(data).as("counts of the class as it was").isNotNull();
        int hit = 0;
        for (boolean each : data.getProbes()) {
            hit += each ? 1 : 0;
        }
        assertThat(hit).as(Arrays.toString(data.getProbes())).isGreaterThan(data.getProbes().length / 2);
    }

    private static byte[] classFile() throws IOException {
        try (InputStream in = Calling.class.getResourceAsStream("Calling.class")) {
            return in.readAllBytes();
        }
    }
}
