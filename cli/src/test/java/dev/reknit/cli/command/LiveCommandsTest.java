package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Calling;
import dev.reknit.cli.Shelf;
import dev.reknit.launcher.ChildJvm;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands that inspect and control a running application. */
@Timeout(120)
@Tag("integration")
class LiveCommandsTest {

    @Test
    void breakerOfARunningApplication_isForced_andEventsReportIt() throws Exception {
        Process program = ChildJvm.java()
                .main(Calling.class)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = program.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.readLine()).isEqualTo("ready");
            long pid = program.pid();
            while (Shelf.run("breaker", pid, "Calling.prices", "reset").code() != 0) {
                assertThat(program.isAlive()).isTrue();
            }
            assertThat(Shelf.run("events", pid).out()).isEmpty();

            assertThat(Shelf.run("breaker", pid, "Calling.prices", "open").out())
                    .isEqualTo("Calling.prices FORCED_OPEN\n");
            assertThat(Shelf.run("events", pid).out())
                    .contains(" WARN circuitbreaker - ", "code=CIRCUIT_BREAKER_FORCED", "Calling.prices");
            assertThat(Shelf.run("breaker", pid, "Other.prices", "open").err())
                    .contains("has no CircuitBreaker Other.prices. It has: Calling.prices.");
            assertThat(Shelf.run("top", pid, "--times", 1).out())
                    .startsWith("METHOD")
                    .contains("Calling.prices");
        } finally {
            program.getOutputStream().close();
            program.waitFor();
        }
    }
}
