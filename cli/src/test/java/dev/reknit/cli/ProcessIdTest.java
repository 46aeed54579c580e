package dev.reknit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.launcher.ChildJvm;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands attach to any JVM of the user, and signal no other process. */
@Timeout(120)
@Tag("integration")
class ProcessIdTest {
    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @ValueSource(
            strings = {
                "status PID",
                "console PID",
                "reliability PID",
                "top PID",
                "events PID",
                "breaker PID prices open",
                "cluster PID",
                "cluster PID health",
                "runs PID",
                "checkpoint PID",
                "compact PID"
            })
    void processThatIsNotAJvm_getsNoSignal(String command) throws Exception {
        Process other = new ProcessBuilder("sleep", "300").start();
        try {
            String pid = Long.toString(other.pid());

            Shelf.Said said = Shelf.run((Object[]) command.replace("PID", pid).split(" ", -1));

            assertThat(other.isAlive()).isTrue();
            // The child of a JVM may inherit a mask that blocks SIGQUIT, which then stays pending.
            assertThat(Files.readString(Path.of("/proc", pid, "status"))).containsPattern("ShdPnd:\\s+0+\n");
            assertThat(said.code()).isEqualTo(ExitCode.CANNOT);
            assertThat(said.err()).contains("process " + pid, "is not a JVM");
        } finally {
            other.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:-UsePerfData", "-Xrs"})
    void jvmThatIsUnlistedOrHandlesNoSignals_isShown(String option, @TempDir Path folder) throws Exception {
        Process program = ChildJvm.java()
                .options(option)
                .main(Running.class, folder)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = program.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.readLine()).isEqualTo("ready");

            Shelf.Said said = Shelf.run("status", program.pid());
            while (said.err().contains("no store of durable objects")) { // The store's MBean appears later.
                said = Shelf.run("status", program.pid());
            }

            assertThat(said.out()).as(said.err()).containsPattern("OBJECT +STATE +SINCE CHECKPOINT");
        } finally {
            program.getOutputStream().close();
            program.waitFor();
        }
    }

    @Test
    void statusOfAFolder_namesTheCommandThatReadsOne() {
        Shelf.Said said = Shelf.run("status", "reknit-store");

        assertThat(said.code()).isEqualTo(ExitCode.USAGE);
        assertThat(said.err()).contains("'reknit-store' is not a process id", "reknit list FOLDER");
    }
}
